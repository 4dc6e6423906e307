// JUnit XML: one test suite per run, one test case per thing that was expected of it.
//
// One cause is one failure. What else goes wrong with it (the verdict, a property whose violation
// is a part of the same counterexample) is skipped, and says which case has the failure: a number
// of failures that grows with the number of names for one bug tells nobody how many bugs there are.
//
// The search decides all cases of a run at once, so the first one has the whole of its time, and
// the times of the cases add up to that of the run.
#include <algorithm>

#include <fmt/format.h>

#include "checks/suite/reports/source_place.h"
#include "checks/suite/reports/suite_report.h"
#include "traces/text/junit.h"

namespace scrutineer {
namespace {

struct Case {
  std::string name;
  RunStatus status = RunStatus::passed;
  std::string message;
  std::string body;
  std::string told_by;  // the case that has the failure for the same cause; empty for none
};

const Bug* find_bug(const RunResult& result, const std::string& property) {
  const auto found = std::find_if(result.bugs.begin(), result.bugs.end(),
                                  [&](const Bug& bug) { return bug.property == property; });
  return found == result.bugs.end() ? nullptr : &*found;
}

// The property whose counterexample has the violation of `bug` in it.
std::string teller_of(const RunResult& result, const Bug& bug) {
  const auto found = std::find_if(result.bugs.begin(), result.bugs.end(), [&](const Bug& other) {
    return is_reported(result, other) && other.standing <= bug.standing;
  });
  return found == result.bugs.end() ? "" : found->property;
}

Case property_case(const SuiteReport& report, const SuiteRun& run, const RunResult& result,
                   const PropertyStatus& one) {
  Case result_case{one.name, one.status, one.reason, "", ""};
  const Bug* const bug = find_bug(result, one.name);
  if (bug == nullptr || bug->standing == BugStanding::expected) return result_case;
  if (is_reported(result, *bug)) {
    result_case.body = fmt::format("{}\nfingerprint {}\n\n{}", bounds_line(run, result),
                                   bug->fingerprint, bug_trace(*bug));
    if (bug->story.explanation.site) {  // the schema has no attribute for a place
      const SourcePlace place = place_of(report, run, *bug);
      result_case.message = fmt::format("{}:{}: {}", place.file, place.line, one.reason);
    }
  } else if (one.status == RunStatus::failed) {
    result_case.told_by = teller_of(result, *bug);
  }
  return result_case;
}

std::vector<Case> cases_of(const SuiteReport& report, const SuiteRun& run,
                           const RunResult& result) {
  if (!result.outcome) return {{"verdict", result.status, result.reason, "", ""}};
  std::vector<Case> cases;
  for (const Comparison& one : result.comparisons) {
    if (!one.is_property) cases.push_back({one.what, one.status, one.reason, "", ""});
  }
  // A limit keeps a run from passing even where every comparison is as expected.
  if (result.status == RunStatus::undecided && cases[0].status == RunStatus::passed) {
    cases[0].status = RunStatus::undecided;
    cases[0].message = result.reason;
  }
  for (const PropertyStatus& one : property_statuses(result)) {
    cases.push_back(property_case(report, run, result, one));
    const bool has_failure = one.status == RunStatus::failed && cases.back().told_by.empty();
    const bool is_first = cases[0].status == RunStatus::failed && cases[0].told_by.empty();
    if (has_failure && is_first) cases[0].told_by = one.name;
  }
  for (const Remark& remark : result.remarks) {
    const bool is_failure = report.is_strict && !remark.is_allowed;
    const auto told = std::find_if(cases.begin(), cases.end(), [&](const Case& one) {
      return one.status == RunStatus::failed && one.told_by.empty() &&
             one.message.find(remark.text) != std::string::npos;
    });
    cases.push_back({fmt::format("remark: {}", remark.subject),
                     is_failure ? RunStatus::failed : RunStatus::passed, remark.text, "",
                     is_failure && told != cases.end() ? told->name : ""});
  }
  // Whatever a run fails for, some case of it fails.
  const bool is_shown = std::any_of(cases.begin(), cases.end(), [](const Case& one) {
    return one.status == RunStatus::failed && one.told_by.empty();
  });
  if (result.status == RunStatus::failed && !is_shown) {
    cases[0] = {cases[0].name, RunStatus::failed, result.reason, "", ""};
  }
  return cases;
}

// Not decided is skipped, but a failure in a strict gate: dashboards show skipped cases in green.
// The element that tells the status of a case; empty where there is nothing to tell. A limit is one
// cause, and the verdict tells of it.
std::string_view element_of(const Case& one, const RunResult& result, bool is_strict) {
  if (!one.told_by.empty()) return "skipped";
  const bool is_strict_failure = is_strict && one.status == RunStatus::undecided &&
                                 one.name == "verdict" &&
                                 (!result.outcome || is_limit(result.outcome->stop));
  if (one.status == RunStatus::error) return "error";
  if (one.status == RunStatus::failed || is_strict_failure) return "failure";
  if (one.status == RunStatus::undecided) return "skipped";
  return one.message.empty() ? "" : "system-out";
}

JunitSuite suite_of(const SuiteReport& report, const SuiteRun& run, const RunResult& result) {
  const bool was_searched = result.outcome && !result.is_cached;
  JunitSuite suite{run.name, was_searched ? result.outcome->seconds : 0, report.begin};
  auto& properties = suite.properties;
  properties.emplace_back("variant", run.variant);
  for (const Setting& setting : run.settings.table()) {
    properties.emplace_back(setting.stored_key(), value_text(setting, run.settings));
  }
  properties.emplace_back("found", found_line(result));
  if (result.outcome) {
    properties.emplace_back("distinct", std::to_string(result.outcome->distinct));
  }
  if (run.method != Method::check) properties.emplace_back("search", name_of(run.method));
  if (result.outcome && can_prove(run.method)) {
    properties.emplace_back("generated", std::to_string(result.outcome->generated));
    properties.emplace_back("depth", std::to_string(result.outcome->depth));
  }
  for (const Bug& bug : result.bugs) properties.emplace_back("fingerprint", bug.fingerprint);
  for (const Case& one : cases_of(report, run, result)) {
    const std::string cause =
        one.told_by.empty() ? "" : "; the failure is reported under " + one.told_by;
    suite.cases.push_back({one.name, element_of(one, result, report.is_strict),
                           status_name(one.status), one.message + cause, one.body});
  }
  return suite;
}

}  // namespace

std::string suite_junit(const SuiteReport& report) {
  std::vector<JunitSuite> suites;
  for (std::size_t k = 0; k < report.results.size(); ++k) {
    suites.push_back(suite_of(report, report.suite.runs[k], report.results[k]));
  }
  return junit_document(report.suite.file, report.seconds, suites);
}

}  // namespace scrutineer
