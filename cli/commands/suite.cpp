// `scrutineer suite`: runs a file of checks with expectations, and writes the reports.
#include <chrono>
#include <ctime>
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
#include "cli/files/coverage_file.h"
#include "cli/files/node_programs.h"
#include "cli/files/output.h"
#include "cli/files/result_cache.h"
#include "cli/options/quantities.h"
#include "cli/suite/file.h"
#include "cli/suite/outputs.h"
#include "cli/system/errors.h"
#include "cli/system/running_program.h"
#include "cli/system/signals.h"
#include "cli/system/streams.h"
#include "cli/terminal/progress_report.h"

namespace scrutineer::cli {
namespace {

constexpr CommandHelp suite_help = {.name = "suite",
                                    .summary = "Run a file of checks, as a gate in CI",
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
    add_report_options(*this, outputs_, true);
    add(option::coverage, &coverage_);
    add(option::node_timeout, &node_options().timeout);
    add(option::cache, &cache_);
    add(option::no_cache, &is_without_cache_);
    add(option::list_runs, &is_list_);
    add(option::full, &is_full_, "also print allowed remarks, and what the bounds leave out");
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
    const Deadline deadline = Deadline::after(options.deadline, begun);
    limit_builds(deadline);
    report.suite = chosen_runs();
    limit_programs(deadline);
    options.deadline = deadline.time_max();
    if (is_list_) return list(report.suite, streams);
    require_places(report.suite);
    const Baseline baseline = read_baseline(outputs_);
    report.has_baseline = !outputs_.baseline.empty();
    report.is_strict = options.is_strict;
    report.repository = repository_around(file_);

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
    const SharedCoverage coverage = coverage_of_runs(report);
    const bool is_green = exit_status(report) == exit_holds && !is_quiet_;
    streams.out << fitted((is_green ? coverage_text(coverage, 11) : "") +
                              suite_summary_text(report, is_full_),
                          terminal.is_terminal ? terminal.columns : 0, terminal.may_color,
                          terminal.is_terminal)
                << std::flush;
    write_coverage(coverage_, coverage, streams);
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

  void require_places(const Suite& suite) const {
    std::vector<const Subject*> subjects;
    for (const SuiteRun& run : suite.runs) subjects.push_back(run.protocol);
    refuse_option_as_file("--coverage", coverage_);
    require_coverage(coverage_, subjects);
    NamedFiles files = {{"the suite's file", file_}};
    if (!coverage_.empty()) {
      require_writable(coverage_);
      files.emplace_back("--coverage", coverage_);
    }
    require_outputs(outputs_, files);
  }

  static SharedCoverage coverage_of_runs(const SuiteReport& report) {
    std::vector<const CheckOutcome*> outcomes;
    for (const RunResult& one : report.results) {
      if (one.outcome) outcomes.push_back(&*one.outcome);
    }
    return coverage_in(outcomes);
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
        if (!can_prove(run.method))
          return progress.show_text(run.name + "  " + hunt_progress_text(one));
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
  std::string coverage_;
  SuiteOptions options_;
  bool is_without_cache_ = false;
  bool is_list_ = false;
  bool is_quiet_ = false;
  bool is_full_ = false;
  SuiteOutputs outputs_;
};

}  // namespace

std::unique_ptr<Command> make_suite_command() { return std::make_unique<SuiteCommand>(); }

}  // namespace scrutineer::cli
