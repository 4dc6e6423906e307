#include "checks/suite/reports/suite_report.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/report/text.h"
#include "checks/subject/subject.h"
#include "traces/formats/format_list.h"

namespace scrutineer {
namespace {

using One = CheckedProperty;

std::string verdict_text(const One& one) {
  std::string text(verdict_name(one.verdict));
  if (one.trace) text += fmt::format(" in {}", length_text(one));
  return text;
}

// Of a property that the suite does not name.
PropertyStatus unnamed_status(const One& one, const RunResult& result) {
  PropertyStatus status{one.name, RunStatus::passed, verdict_text(one), ""};
  for (const Bug& bug : result.bugs) {
    if (bug.property != one.name || bug.standing == BugStanding::expected) continue;
    status.status = bug.standing == BugStanding::known ? RunStatus::known : RunStatus::failed;
    status.reason = fmt::format("{} is {}, which is not expected", one.name, status.text);
  }
  const bool is_judged =
      one.verdict == PropertyVerdict::holds || one.verdict == PropertyVerdict::sampled ||
      one.verdict == PropertyVerdict::violated || one.verdict == PropertyVerdict::undecided;
  if (!is_judged) {  // what it is about never happened; a remark says so, which may be allowed
    const auto remark = std::find_if(result.remarks.begin(), result.remarks.end(),
                                     [&](const Remark& r) { return r.subject == one.name; });
    const bool has_remark = remark != result.remarks.end();
    if (!has_remark || !remark->is_allowed) status.status = RunStatus::failed;
    status.reason = has_remark ? remark->text : fmt::format("{} is {}", one.name, status.text);
  }
  if (one.verdict == PropertyVerdict::undecided) {
    status.status = RunStatus::undecided;
    status.reason = result.outcome->stop == StopReason::violation
                        ? "the search ended early at a violation"
                        : result.reason;
  }
  return status;
}

}  // namespace

std::span<const SuiteReportFormat> suite_report_formats() {
  static constexpr std::array<SuiteReportFormat, 4> formats = {{
      {"junit", "JUnit XML: a test suite per run, a test case per property", suite_junit},
      {"sarif", "SARIF 2.1.0: one result per bug, with its fingerprint", suite_sarif},
      {"json", "everything, with traces", suite_json},
      {"markdown", "a table and the counterexamples", suite_markdown},
  }};
  return formats;
}

std::size_t count_of(const SuiteReport& report, RunStatus status) {
  return static_cast<std::size_t>(
      std::count_if(report.results.begin(), report.results.end(),
                    [&](const RunResult& result) { return result.status == status; }));
}

RunStatus worst_status(const SuiteReport& report) {
  RunStatus worst = RunStatus::passed;
  for (const RunResult& result : report.results) worst = std::max(worst, result.status);
  return worst;
}

std::string_view status_headline(RunStatus status) {
  switch (status) {
    case RunStatus::passed: return "PASSED";
    case RunStatus::known: return "KNOWN BUGS ONLY";
    case RunStatus::undecided: return "NOT DECIDED";
    case RunStatus::failed: return "FAILED";
    case RunStatus::error: break;
  }
  return "ERROR";
}

std::string title_of(const Suite& suite) { return suite.title.empty() ? suite.file : suite.title; }

std::string counts_line(const SuiteReport& report) {
  std::vector<std::string> parts;
  for (const RunStatus status : {RunStatus::passed, RunStatus::known, RunStatus::failed,
                                 RunStatus::undecided, RunStatus::error}) {
    const std::size_t count = count_of(report, status);
    if (count > 0) parts.push_back(fmt::format("{} {}", count, status_name(status)));
  }
  return fmt::format("{} {}: {}", report.results.size(),
                     report.results.size() == 1 ? "run" : "runs", fmt::join(parts, ", "));
}

std::string found_line(const RunResult& result) {
  if (!result.outcome) return result.reason;
  std::vector<std::string> parts;
  for (const One& one : result.outcome->properties) {
    if (one.verdict != PropertyVerdict::violated) continue;
    parts.push_back(violation_text(one));
  }
  const std::string_view verdict = verdict_name(result.outcome->verdict);
  return parts.empty() ? std::string(verdict)
                       : fmt::format("{}: {}", verdict, fmt::join(parts, ", "));
}

std::string expected_line(const SuiteRun& run) {
  std::vector<std::string> parts;
  for (const PropertyExpectation& one : run.expectation.properties) {
    if (one.verdict == PropertyVerdict::holds) continue;
    std::string text = one.property;
    if (one.verdict != PropertyVerdict::violated) {
      text += fmt::format(" {}", verdict_name(one.verdict));
    }
    parts.push_back(text + length_text(one));
  }
  const std::string_view verdict = verdict_name(expected_verdict(run.expectation));
  return parts.empty() ? std::string(verdict)
                       : fmt::format("{}: {}", verdict, fmt::join(parts, ", "));
}

bool is_reported(const RunResult& result, const Bug& bug) {
  const auto ends_search = [&](const Bug& one) {
    return result.outcome->properties.at(one.outcome).stops_search;
  };
  if (bug.standing == BugStanding::expected) return false;
  return ends_search(bug) ||
         std::none_of(result.bugs.begin(), result.bugs.end(), [&](const Bug& other) {
           // What is new is never hidden behind what is known.
           const bool covers =
               other.standing == BugStanding::fresh || other.standing == bug.standing;
           return ends_search(other) && other.standing != BugStanding::expected && covers;
         });
}

std::string_view standing_name(BugStanding standing, bool has_baseline) {
  switch (standing) {
    case BugStanding::expected: return "expected";
    case BugStanding::known: return "known";
    case BugStanding::fresh: break;
  }
  return has_baseline ? "new" : "unexpected";
}

std::string bounds_line(const SuiteRun& run, const RunResult& result) {
  if (run.method == Method::simulate)
    return fmt::format("servers {}; a simulation with seed {}, which proves nothing",
                       run.settings["servers"], run.simulation.seed);
  const ReductionNames& names = result.reductions.in_force;
  return fmt::format("{}; reductions {}{}", run.protocol->bounds_text(run.settings),
                     names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", ")),
                     run.is_hunt()                 ? "; a hunt, so no trace is proved shortest"
                     : run.method == Method::cover ? "; search cover"
                                                   : "");
}

std::string bug_trace(const Bug& bug) {
  RenderOptions options;
  options.use_unicode = false;  // nobody knows what shows a log
  return text_of_trace(bug.story, options);
}

std::vector<PropertyStatus> property_statuses(const RunResult& result) {
  std::vector<PropertyStatus> statuses;
  if (!result.outcome) return statuses;
  for (const One& one : result.outcome->properties) {
    const auto named =
        std::find_if(result.comparisons.begin(), result.comparisons.end(),
                     [&](const Comparison& c) { return c.is_property && c.what == one.name; });
    statuses.push_back(
        named == result.comparisons.end()
            ? unnamed_status(one, result)
            : PropertyStatus{one.name, named->status, verdict_text(one), named->reason});
  }
  return statuses;
}

}  // namespace scrutineer
