#include "cli/commands/suite.h"

#include <chrono>
#include <cstdlib>
#include <ctime>
#include <ostream>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include "checks/subject/outcome.h"
#include "checks/suite/suite_search.h"
#include "cli/files/result_cache.h"
#include "cli/options/quantities.h"
#include "cli/options/search.h"
#include "cli/suite/file.h"
#include "cli/suite/output.h"
#include "cli/system/errors.h"
#include "cli/system/memory.h"
#include "cli/system/signals.h"
#include "cli/system/streams.h"
#include "cli/terminal/progress_report.h"

namespace scrutineer::cli {
namespace {

constexpr const char* suite_examples = R"(
Examples:
  scrutineer suite gate.toml --deadline 10m --strict --junit junit.xml
  scrutineer suite gate.toml --html report

Exit status:
  0 every expectation is met (or only bugs are found that the baseline knows)
  2 some run was not decided: a budget, the deadline   3 some expectation is not met
  64 usage, no run matches   65 bad configuration   70 internal error   74 report not written
  130, 143 after SIGINT, SIGTERM; the reports are written first)";

class SuiteCommand : public Command {
 public:
  CLI::App* declare(CLI::App& program) override {
    CLI::App* command = program.add_subcommand("suite", "Run a file of checks with expectations");
    command
        ->add_option("FILE", file_, "a suite's file *.toml, or a protocol file *.lua with variants")
        ->required();
    command->add_option("--only", only_, "the runs whose name matches: a part of it; * and ?");
    command->add_option("--jobs", jobs_,
                        "threads in all: small runs side by side, large ones with all of them; "
                        "default: one a processor");
    command->add_option("--deadline", deadline_,
                        "for all runs together: 30s, 10m; what is not done by then is not decided");
    command->add_flag("--strict", is_strict_, "remarks that no 'allow' declares fail their run");
    for (const SuiteReportFormat& format : suite_report_formats()) {
      const std::string name(format.name);
      command->add_option("--" + name, outputs_.files[name],
                          fmt::format("FILE: {}", format.sentence));
    }
    command->add_option("--html", outputs_.html, "DIR: an index and a page for each run");
    command->add_option("--baseline", outputs_.baseline,
                        "a file of known bugs, by fingerprint: they do not fail their run");
    command->add_flag("--update-baseline", outputs_.updates_baseline,
                      "write the bugs of this run to the baseline");
    command->add_flag("--github", outputs_.is_github,
                      "annotations for GitHub Actions, and the job's summary; on where "
                      "GITHUB_ACTIONS is set");
    command->add_option("--cache", cache_,
                        "folder of results; default: $XDG_CACHE_HOME/scrutineer");
    command->add_flag("--no-cache", is_without_cache_, "search everything again, keep nothing");
    command->add_flag("--list", is_list_, "name the runs, and run nothing");
    command->add_flag("--quiet", is_quiet_, "no progress, and of the runs only those not passed");
    command->footer(suite_examples);
    return command;
  }

  [[nodiscard]] bool is_search() const override { return true; }

  int run(const Streams& streams) override {
    SuiteOptions options = options_from_words();
    SuiteReport report;
    report.suite = chosen_runs();
    if (is_list_) return list(report.suite, streams);
    require_outputs(outputs_, file_);
    const Baseline baseline = read_baseline(outputs_);
    report.has_baseline = !outputs_.baseline.empty();
    report.is_strict = is_strict_;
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

  [[nodiscard]] SuiteOptions options_from_words() const {
    SuiteOptions options;
    if (!jobs_.empty()) options.threads = parse_threads("--jobs", jobs_);
    if (!deadline_.empty()) options.deadline = parse_duration("--deadline", deadline_);
    if (is_without_cache_ && !cache_.empty()) {
      throw UsageError("--cache and --no-cache cannot go together");
    }
    options.is_strict = is_strict_;
    return options;
  }

  // A gate that runs nothing must not be green.
  [[nodiscard]] Suite chosen_runs() const {
    Suite suite = read_suite_file(file_);
    if (only_.empty()) return suite;
    Suite chosen = only(suite, only_);
    if (chosen.runs.empty()) {
      throw UsageError(
          fmt::format("0 runs matched: --only is '{}'; accepted: a part of a name, as "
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
  std::string jobs_;
  std::string deadline_;
  std::string cache_;
  bool is_strict_ = false;
  bool is_without_cache_ = false;
  bool is_list_ = false;
  bool is_quiet_ = false;
  SuiteOutputs outputs_;
};

}  // namespace

std::unique_ptr<Command> make_suite_command() { return std::make_unique<SuiteCommand>(); }

}  // namespace scrutineer::cli
