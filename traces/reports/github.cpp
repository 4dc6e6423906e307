// Annotations of GitHub Actions: workflow commands on standard output, one a line, which CI shows
// at the line that is to blame: of a settings file, or of the run in the suite's file.
#include <fmt/format.h>

#include "traces/reports/markup.h"
#include "traces/reports/source_place.h"
#include "traces/reports/suite_report.h"
#include "traces/text/report.h"

namespace scrutineer {
namespace {

std::string command(std::string_view level, const SourcePlace& place, const std::string& title,
                    const std::string& text) {
  return fmt::format("::{} file={},line={},title={}::{}\n", level, workflow_property(place.file),
                     place.line, workflow_property(title), workflow_text(text));
}

std::string run_commands(const SuiteReport& report, const SuiteRun& run, const RunResult& result) {
  std::string text;
  for (const Bug& bug : result.bugs) {
    if (!is_reported(result, bug)) continue;
    const bool is_known = bug.standing == BugStanding::known;
    text +=
        command(is_known ? "notice" : "error", place_of(report, run, bug),
                fmt::format("{}: {}", run.name, bug.property),
                fmt::format("{} bug {}, {}\n{}", standing_name(bug.standing, report.has_baseline),
                            bug.fingerprint, bounds_line(run, result), bug_trace(bug)));
  }
  const bool is_wrong = result.status == RunStatus::failed || result.status == RunStatus::error;
  const SourcePlace place = place_of(report, run);
  if (is_wrong && text.empty()) text = command("error", place, run.name, result.reason);
  if (result.status == RunStatus::undecided) {
    text += command("warning", place, run.name, "not decided: " + result.reason);
  }
  return text;
}

}  // namespace

std::string suite_annotations(const SuiteReport& report) {
  std::string text;
  for (std::size_t k = 0; k < report.results.size(); ++k) {
    text += run_commands(report, report.suite.runs[k], report.results[k]);
  }
  for (const BaselineEntry& entry : report.fixed) {
    text += command("notice", place_of(report, {}), entry.run,
                    fmt::format("fixed: {}; --update-baseline takes it out", entry.fingerprint));
  }
  return text;
}

}  // namespace scrutineer
