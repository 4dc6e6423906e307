// `scrutineer suite`: runs a file of checks with expectations, and writes the reports.
#include <chrono>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <ostream>
#include <string>
#include <vector>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "checks/report/hunt.h"
#include "checks/subject/exit_status.h"
#include "checks/suite/reports/suite_report.h"
#include "checks/suite/suite_search.h"
#include "cli/commands/commands.h"
#include "cli/files/input.h"
#include "cli/files/node_programs.h"
#include "cli/files/output.h"
#include "cli/files/result_cache.h"
#include "cli/options/quantities.h"
#include "cli/suite/file.h"
#include "cli/system/errors.h"
#include "cli/system/running_program.h"
#include "cli/system/signals.h"
#include "cli/system/streams.h"
#include "cli/terminal/progress_report.h"

namespace scrutineer::cli {
namespace {

// Names of files as they were given; empty or absent for none.
struct SuiteOutputs {
  std::map<std::string, std::string> files;  // by the name of a form of suite_report_formats()
  std::string html;                          // a folder
  std::string baseline;                      // a file that may be missing
  bool updates_baseline = false;
  bool is_github = false;  // annotations, and the job's summary where there is one
};

namespace fs = std::filesystem;

// GitHub takes a summary of at most 1 MiB for a step.
constexpr std::size_t summary_bytes_max = std::size_t{1} << 20U;

std::string step_summary() {
  const char* const path = std::getenv("GITHUB_STEP_SUMMARY");
  return path == nullptr ? "" : path;
}

void append_summary(const std::string& path, const SuiteReport& report) {
  std::error_code error;  // an unreadable size is that of a new file
  const auto size = fs::file_size(path, error);
  const std::size_t used = error ? 0 : std::min<std::size_t>(size, summary_bytes_max);
  const std::size_t room = summary_bytes_max - used;
  std::ofstream file(path, std::ios::app | std::ios::binary);
  file << suite_markdown_within(report, room) << std::flush;
  if (!file) throw OutputError(fmt::format("{} was not written", path));
}

void write_pages(const std::string& folder, const SuiteReport& report) {
  for (const auto& [name, text] : suite_html(report)) {
    write_file((fs::path(folder) / name).string(), text);
  }
}

void write_annotations(const SuiteReport& report, const Streams& streams) {
  InertStream::behind(streams.out) << suite_annotations(report) << std::flush;
}

// Standard output has the summary.
void refuse_as_file(const std::string& option, const std::string& value) {
  if (value == "-") {
    throw UsageError(fmt::format("{} is '-'; accepted: a file, such as /dev/stdout", option));
  }
  refuse_option_as_file(option, value);
}

// Throws OutputError or UsageError if an output cannot be written, or two of them, or one
// and a file that is read, are the same.
void require_outputs(const SuiteOutputs& outputs, const std::string& suite_file) {
  std::vector<std::pair<std::string, std::string>> files = {{"the suite's file", suite_file}};
  for (const auto& [name, path] : outputs.files) refuse_as_file("--" + name, path);
  refuse_as_file("--html", outputs.html);
  refuse_as_file("--baseline", outputs.baseline);
  for (const auto& [name, path] : outputs.files) {
    if (path.empty()) continue;
    require_writable(path);
    files.emplace_back("--" + name, path);
  }
  if (!outputs.baseline.empty()) {
    if (outputs.updates_baseline) require_writable(outputs.baseline);
    files.emplace_back("--baseline", outputs.baseline);
  }
  require_different_files(files);
  if (outputs.updates_baseline && outputs.baseline.empty()) {
    throw UsageError("--update-baseline goes with --baseline");
  }
  if (outputs.html.empty()) return;
  std::error_code error;  // what is wrong is said next
  fs::create_directories(outputs.html, error);
  require_writable_folder(outputs.html);
}

// The folder from which code hosts name files: $GITHUB_WORKSPACE where the suite's file is in it,
// else the checkout around that file; empty if there is none.
std::string repository_around(const std::string& suite_file) {
  const fs::path folder = place_of(suite_file).parent_path();
  const char* const workspace = std::getenv("GITHUB_WORKSPACE");
  if (workspace != nullptr && *workspace != '\0') {
    const fs::path way = folder.lexically_relative(place_of(workspace));
    if (!way.empty() && *way.begin() != "..") return workspace;
  }
  std::error_code error;  // what cannot be looked at is no checkout
  for (fs::path one = folder;; one = one.parent_path()) {
    if (fs::exists(one / ".git", error)) return one.string();
    if (one == one.root_path()) return "";
  }
}

// The baseline; empty if its file is missing. Throws ConfigurationError.
Baseline read_baseline(const SuiteOutputs& outputs) {
  if (outputs.baseline.empty()) return {};
  constexpr std::uint64_t bytes_max = std::uint64_t{16} << 20U;
  const auto text = read_input_if_there(outputs.baseline, "a file of known bugs", bytes_max);
  if (!text) return {};  // it is made by --update-baseline
  try {
    return Baseline(*text);
  } catch (const NotABaseline& reason) {
    throw ConfigurationError(fmt::format("{}: {}", outputs.baseline, reason.what()));
  }
}

// Writes everything that was asked for, even if a part cannot be written. Throws OutputError then.
void write_outputs(const SuiteOutputs& outputs, const SuiteReport& report, const Baseline& baseline,
                   const Streams& streams) {
  std::string failures;
  const auto attempt = [&](const std::function<void()>& write) {
    try {
      write();
    } catch (const OutputError& error) {
      failures += (failures.empty() ? "" : "; ") + std::string(error.what());
    }
  };
  for (const SuiteReportFormat& format : suite_report_formats()) {
    const auto file = outputs.files.find(std::string(format.name));
    if (file == outputs.files.end() || file->second.empty()) continue;
    attempt([&] { write_file(file->second, format.render(report)); });
  }
  if (!outputs.html.empty()) attempt([&] { write_pages(outputs.html, report); });
  if (outputs.updates_baseline) {
    attempt([&] { write_file(outputs.baseline, baseline.updated(report.suite, report.results)); });
  }
  if (outputs.is_github) {
    write_annotations(report, streams);
    const std::string summary = step_summary();
    if (!summary.empty()) attempt([&] { append_summary(summary, report); });
  }
  if (!failures.empty()) throw OutputError(failures);
}

constexpr CommandHelp suite_help = {.name = "suite",
                                    .summary = "Run a file of checks with expectations",
                                    .examples = R"(
  {0} suite gate.toml --deadline 10m --strict --junit junit.xml
  {0} suite gate.toml --html report)",
                                    .ending = R"(
Exit status:
  0 every expectation is met (or the baseline knows every bug that was found)
  2 a budget or the deadline left a run undecided   3 some expectation is not met
  64 usage, no run matches   65 bad configuration   70 internal error   74 report not written
  130, 143 after SIGINT, SIGTERM; the reports are written first)"};

class SuiteCommand : public Command {
 public:
  SuiteCommand() : Command(suite_help) {
    add(option::suite_file, &file_);
    add(option::only, &only_);
    add(option::jobs, &options_.threads);
    add(option::deadline, &options_.deadline);
    add(option::strict, &options_.is_strict);
    for (const SuiteReportFormat& format : suite_report_formats()) {
      const std::string name(format.name);
      add(option::report_file, &outputs_.files[name], std::string(format.sentence)).name =
          "--" + name;
    }
    add(option::html, &outputs_.html);
    add(option::baseline, &outputs_.baseline);
    add(option::update_baseline, &outputs_.updates_baseline);
    add(option::github, &outputs_.is_github);
    add(option::node_timeout, &node_options().timeout);
    add(option::cache, &cache_);
    add(option::no_cache, &is_without_cache_);
    add(option::list_runs, &is_list_);
    add(option::quiet, &is_quiet_, "print no progress, and only the runs that did not pass");
  }

  [[nodiscard]] bool is_search() const override { return true; }

  int run(const Streams& streams) override {
    if (is_without_cache_ && !cache_.empty()) {
      throw UsageError("--cache and --no-cache cannot go together");
    }
    SuiteOptions options = options_;
    SuiteReport report;
    const auto begun = std::chrono::steady_clock::now();
    report.suite = chosen_runs();
    limit_programs({{}, {}, options.deadline}, begun);
    options.deadline = left_of(options.deadline, begun);
    if (is_list_) return list(report.suite, streams);
    require_outputs(outputs_, file_);
    const Baseline baseline = read_baseline(outputs_);
    report.has_baseline = !outputs_.baseline.empty();
    report.is_strict = options.is_strict;
    report.repository = repository_around(file_);
    const char* const github = std::getenv("GITHUB_ACTIONS");
    outputs_.is_github |= github != nullptr && std::string_view(github) == "true";

    const SignalWatch signals;
    options.stop_requested = &signals.stop_requested();
    options.baseline = report.has_baseline ? &baseline : nullptr;
    report.begin = fmt::format("{:%Y-%m-%dT%H:%M:%S}", fmt::gmtime(std::time(nullptr)));
    const auto begin = std::chrono::steady_clock::now();
    report.results = results_of(report, options, streams);
    report.seconds =
        std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
    if (report.has_baseline) report.fixed = baseline.fixed(report.suite, report.results);

    const Terminal& terminal = streams.out_terminal;
    streams.out << fitted(suite_summary_text(report), terminal.is_terminal ? terminal.columns : 0,
                          terminal.may_color)
                << std::flush;
    write_outputs(outputs_, report, baseline, streams);
    if (signals.signal_number() != 0) return exit_signal_base + signals.signal_number();
    return exit_status(report);
  }

 private:
  static int exit_status(const SuiteReport& report) {
    switch (worst_status(report)) {
      case RunStatus::passed:
      case RunStatus::known: return exit_holds;
      case RunStatus::undecided: return exit_incomplete;
      case RunStatus::failed: return exit_expectation_not_met;
      case RunStatus::error: break;
    }
    const bool is_of_rules =
        std::all_of(report.results.begin(), report.results.end(), [](const RunResult& one) {
          return one.status != RunStatus::error || one.is_fault_of_rules;
        });
    return is_of_rules ? exit_bad_configuration : exit_internal_error;
  }

  // A gate that runs nothing must not be green.
  [[nodiscard]] Suite chosen_runs() const {
    Suite suite = read_suite_file(file_, options_.deadline);
    if (only_.empty()) return suite;
    Suite chosen = only(suite, only_);
    if (chosen.runs.empty()) {
      throw UsageError(
          fmt::format("0 runs matched: --only is '{}'; accepted: a part of a name, such as "
                      "'{}' (--list names them)",
                      only_, suite.runs.front().name));
    }
    return chosen;
  }

  static int list(const Suite& suite, const Streams& streams) {
    for (const SuiteRun& run : suite.runs) streams.out << run.name << "\n";
    return exit_holds;
  }

  [[nodiscard]] std::vector<RunResult> results_of(const SuiteReport& report, SuiteOptions options,
                                                  const Streams& streams) const {
    ResultCache cache(cache_folder(), streams.err);
    ProgressLine progress(streams.err, streams.is_err_terminal);
    options.memory_bytes_max = default_memory_limit(options.threads);
    options.level_folder = default_level_folder();
    options.recall = [&](const auto& run, const auto& plan) { return cache.recall(run, plan); };
    options.keep = [&](const auto& run, const auto& plan, const auto& outcome) {
      cache.keep(run, plan, outcome);
    };
    options.on_result = [&](const SuiteRun& run, const RunResult& result) {
      if (is_quiet_ && result.status == RunStatus::passed) return;
      progress.clear();
      streams.out << suite_run_text(run, result, report.has_baseline) << std::flush;
    };
    if (!is_quiet_) {
      options.on_progress = [&](const SuiteRun& run, const Progress& one) {
        if (run.is_hunt()) return progress.show_text(run.name + "  " + hunt_progress_text(one));
        progress.show(one, run.name);
      };
      options.progress_interval = progress.interval();
    }
    return run_suite(report.suite, options);
  }

  [[nodiscard]] std::string cache_folder() const {
    if (is_without_cache_) return "";
    return cache_.empty() ? default_cache_folder() : cache_;
  }

  std::string file_;
  std::string only_;
  std::string cache_;
  SuiteOptions options_;
  bool is_without_cache_ = false;
  bool is_list_ = false;
  bool is_quiet_ = false;
  SuiteOutputs outputs_;
};

}  // namespace

std::unique_ptr<Command> make_suite_command() { return std::make_unique<SuiteCommand>(); }

}  // namespace scrutineer::cli
