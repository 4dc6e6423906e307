// Annotations of GitHub Actions: workflow commands on standard output, one a line, which CI shows
// at the line that is to blame (`source_place.h`).
#include <fmt/format.h>

#include "checks/report/text.h"
#include "checks/suite/reports/source_place.h"
#include "checks/suite/reports/suite_report.h"
#include "traces/text/escaping.h"

namespace scrutineer {
namespace {

std::string command(std::string_view level, const SourcePlace& place, const std::string& title,
                    const std::string& text) {
  const std::string where =
      place.file.empty()
          ? ""
          : fmt::format("file={},line={},", workflow_property(place.file), place.line);
  return fmt::format("::{} {}title={}::{}\n", level, where, workflow_property(title),
                     workflow_text(text));
}

std::vector<std::string> run_commands(const SuiteReport& report, const SuiteRun& run,
                                      const RunResult& result) {
  std::vector<std::string> all;
  for (const Bug& bug : result.bugs) {
    if (!is_reported(result, bug)) continue;
    const bool is_known = bug.standing == BugStanding::known;
    all.push_back(
        command(is_known ? "notice" : "error", place_of(report, run, bug),
                fmt::format("{}: {}", run.name, bug.property),
                fmt::format("{} bug {}, {}\n{}", standing_name(bug.standing, report.has_baseline),
                            bug.fingerprint, bounds_line(run, result), bug_trace(bug))));
  }
  const bool is_wrong = result.status == RunStatus::failed || result.status == RunStatus::error;
  const SourcePlace place = place_of(report, run);
  if (is_wrong && all.empty()) all.push_back(command("error", place, run.name, result.reason));
  if (result.status == RunStatus::undecided) {
    all.push_back(command("warning", place, run.name, "not decided: " + result.reason));
  }
  return all;
}

}  // namespace

std::string suite_annotations(const SuiteReport& report) {
  constexpr std::size_t errors_max = 10;  // GitHub drops further errors of a step without a word
  std::string text;
  std::size_t errors = 0;
  for (std::size_t k = 0; k < report.results.size(); ++k) {
    for (const std::string& one : run_commands(report, report.suite.runs[k], report.results[k])) {
      if (!one.starts_with("::error") || ++errors <= errors_max) text += one;
    }
  }
  if (errors > errors_max) {
    text += command("warning", place_of(report, {}), "more errors",
                    fmt::format("{} more of the {} errors are in the log and in the job's summary",
                                errors - errors_max, errors));
  }
  for (const BaselineEntry& entry : report.fixed) {
    text += command("notice", place_of(report, {}), entry.run,
                    fmt::format("fixed: {}; --update-baseline takes it out", entry.fingerprint));
  }
  return text;
}

}  // namespace scrutineer
