// From the outcome of a run's search to its result.
#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/check.h"
#include "checks/report/partitions.h"
#include "checks/report/text.h"
#include "checks/subject/liveness.h"
#include "checks/subject/subject.h"
#include "checks/suite/baseline.h"
#include "checks/suite/suite.h"
#include "checks/suite/suite_search.h"
#include "traces/text/amounts.h"
#include "traces/trace.h"

namespace scrutineer {

namespace {

std::string limit_reason(const SuiteRun& run, const RunResult& result, bool is_deadline) {
  const StopReason stop = result.outcome->stop;
  if (stop == StopReason::interrupted) return "interrupted before it finished";
  if (stop == StopReason::time_limit && is_deadline)
    return "the deadline passed before it finished";
  // Where the run has no budget of memory, the limit is that of the machine.
  const bool is_budget = stop != StopReason::memory_limit || run.budget.memory_bytes_max;
  return stop_text(*result.outcome, is_budget ? run.budget : result.limits, is_budget);
}

bool is_in_baseline(const Bug& bug, const SuiteRun& run, const Baseline& baseline) {
  if (baseline.has(bug.fingerprint)) return true;
  if (find_setting(run.settings.table(), "mitigations.leases") == nullptr) return false;
  return std::ranges::any_of(baseline.entries(), [&](const BaselineEntry& entry) {
    return entry.run == run.name && entry.fingerprint.starts_with(bug.property + "-") &&
           is_first_form_of(entry.slice, bug.property, bug.slice);
  });
}

// A simulated cluster often gets stuck without any step, so only the blamed source tells two such
// bugs apart. The line's number would change with each edit above it.
std::string stuck_source(const TraceFile& trace, const Story& story) {
  const std::optional<Site>& site = story.explanation.site;
  if (!trace.model->is_simulated() || !trace.sequel || !site) return "";
  return site->function + (site->excerpt.contains(site->line) ? site->excerpt.at(site->line) : "");
}

std::vector<Bug> bugs_of(const SuiteRun& run, const CheckOutcome& outcome,
                         const Baseline* baseline) {
  std::vector<Bug> bugs;
  for (std::size_t p = 0; p < outcome.properties.size(); ++p) {
    const CheckedProperty& one = outcome.properties[p];
    if (one.verdict != PropertyVerdict::violated) continue;
    Bug bug;
    bug.property = one.name;
    bug.outcome = p;
    const TraceFile trace = trace_file_of(run.check(), one, *one.trace);
    bug.story = trace.model->story(trace);
    bug.story.failing_shapes = blamed_shapes(one);
    add_shown_values(bug.story, trace, run.shown);
    bug.slice = trace.model->canonical_slice(trace.path, bug.story.explanation.is_needed);
    bug.fingerprint = fingerprint(one.name, bug.slice + stuck_source(trace, bug.story));
    if (is_expected_violation(run.expectation, one)) {
      bug.standing = BugStanding::expected;
    } else if (baseline != nullptr && is_in_baseline(bug, run, *baseline)) {
      bug.standing = BugStanding::known;
    }
    bugs.push_back(std::move(bug));
  }
  return bugs;
}

bool is_standing(const std::vector<Bug>& bugs, const std::string& property, BugStanding standing) {
  return std::any_of(bugs.begin(), bugs.end(), [&](const Bug& bug) {
    return bug.property == property && bug.standing == standing;
  });
}

// What fails for known bugs alone is known.
void forgive_known(RunResult& result) {
  const auto any = [&](BugStanding standing) {
    return std::any_of(result.bugs.begin(), result.bugs.end(),
                       [&](const Bug& bug) { return bug.standing == standing; });
  };
  const bool is_all_known = any(BugStanding::known) && !any(BugStanding::fresh);
  for (Comparison& one : result.comparisons) {
    if (one.status != RunStatus::failed) continue;
    const bool is_violation_verdict =
        one.what == "verdict" && result.outcome->verdict == Verdict::violated;
    if ((is_violation_verdict && is_all_known) ||
        (one.is_property && is_standing(result.bugs, one.what, BugStanding::known))) {
      one.status = RunStatus::known;
    }
  }
}

bool is_without_question(const SuiteRun& run) {
  const Expectation& expected = run.expectation;
  return run.properties.asked().empty() && !expected.distinct && !expected.generated &&
         !expected.depth;
}

// What the run allows: by name, or because it expects just that.
std::set<std::string> allowed_in(const SuiteRun& run) {
  std::set<std::string> allowed = run.allowed;
  for (const PropertyExpectation& one : run.expectation.properties) {
    if (one.verdict == PropertyVerdict::expectation_not_met ||
        one.verdict == PropertyVerdict::vacuous) {
      allowed.insert(one.property);
    }
  }
  return allowed;
}

void conclude(const SuiteRun& run, RunResult& result, bool is_deadline, bool is_strict) {
  result.status = RunStatus::passed;
  for (const Comparison& one : result.comparisons) {
    if (one.status <= result.status) continue;
    result.status = one.status;
    result.reason = one.reason;
  }
  // A suite may expect that its budget is too small, but neither the deadline nor an interruption.
  const StopReason stop = result.outcome->stop;
  const bool is_own_limit = !is_deadline && stop != StopReason::interrupted &&
                            expected_verdict(run.expectation) == Verdict::incomplete;
  const bool is_cut = is_limit(stop) && !is_own_limit;
  if (is_cut && result.status <= RunStatus::undecided) {
    result.status = RunStatus::undecided;
    result.reason = limit_reason(run, result, is_deadline);
  }
  if (!is_strict || result.status >= RunStatus::failed) return;
  if (is_without_question(run)) {
    result.status = RunStatus::failed;
    result.reason = "strict: no property is checked and no count is expected";
    return;
  }
  for (const Remark& remark : result.remarks) {
    if (!remark.fails_strict_suite()) continue;
    result.status = RunStatus::failed;
    result.reason = "strict: " + remark.text;
    return;
  }
}

}  // namespace

std::string length_text(const PropertyExpectation& expected) {
  if (!expected.length) return "";
  return (expected.is_length_bound ? " in at most " : " in ") + steps_text(*expected.length);
}

std::string_view status_name(RunStatus status) {
  switch (status) {
    case RunStatus::passed: return "passed";
    case RunStatus::known: return "known";
    case RunStatus::undecided: return "not decided";
    case RunStatus::failed: return "failed";
    case RunStatus::error: break;
  }
  return "error";
}

RunResult judged_result(const SuiteRun& run, CheckOutcome outcome, const ReductionPlan& reductions,
                        const Limits& limits, bool is_deadline, const SuiteOptions& options) {
  Check check = run.check(reductions);
  check.allowed = allowed_in(run);
  CheckOptions judging;
  judging.seeks_actions = true;
  judging.search.limits.time_max = limits.time_max;
  judging.search.threads = options.threads;
  judging.search.stop_requested = options.stop_requested;
  if (can_prove(run.method)) judge_outcome(check, judging, outcome);
  return compared_result(run, std::move(outcome), reductions, limits, is_deadline, options);
}

RunResult compared_result(const SuiteRun& run, CheckOutcome outcome,
                          const ReductionPlan& reductions, const Limits& limits, bool is_deadline,
                          const SuiteOptions& options) {
  RunResult result;
  result.reductions = reductions;
  result.limits = limits;
  result.outcome = std::move(outcome);
  result.comparisons = compare(run.expectation, *result.outcome);
  result.remarks = result.outcome->remarks;
  if (run.expectation.verdict == Verdict::expectation_not_met) {
    for (Remark& remark : result.remarks) remark.is_allowed |= remark.is_decisive;
  }
  // The bounds of a trace are as small as its bug allows, so they always leave something out.
  for (Remark& remark : result.remarks) remark.is_allowed |= run.schedule && !remark.is_decisive;
  result.bugs = bugs_of(run, *result.outcome, options.baseline);
  forgive_known(result);
  conclude(run, result, is_deadline, options.is_strict);
  return result;
}

namespace {

using One = CheckedProperty;

const One* find(const CheckOutcome& outcome, const std::string& property) {
  const auto one = std::find_if(outcome.properties.begin(), outcome.properties.end(),
                                [&](const One& other) { return other.name == property; });
  return one == outcome.properties.end() ? nullptr : &*one;
}

std::string violations_text(const CheckOutcome& outcome) {
  std::vector<std::string> parts;
  for (const One& one : outcome.properties) {
    if (one.verdict != PropertyVerdict::violated) continue;
    parts.push_back(violation_text(one));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

// A violation that nobody expects: the derived verdict "violated" stands for the properties that
// were named, not for any other one that ends the search.
std::vector<std::string> unexpected_violations(const Expectation& expectation,
                                               const CheckOutcome& outcome) {
  std::vector<std::string> names;
  for (const One& one : outcome.properties) {
    const bool is_violation = one.verdict == PropertyVerdict::violated && one.stops_search;
    if (is_violation && !is_expected_violation(expectation, one)) names.push_back(one.name);
  }
  return names;
}

Comparison compare_verdict(const Expectation& expectation, const CheckOutcome& outcome) {
  const Verdict expected = expected_verdict(expectation);
  Comparison result;
  result.what = "verdict";
  result.expected = verdict_name(expected);
  result.found = verdict_name(outcome.verdict);
  if (outcome.verdict == Verdict::violated) {
    result.found += fmt::format(": {}", violations_text(outcome));
  } else if (outcome.verdict == Verdict::expectation_not_met) {
    result.found += fmt::format(": {}", unmet_text(outcome));
  }
  if (outcome.verdict != expected) {
    const bool is_open = outcome.verdict == Verdict::incomplete;
    result.status = is_open ? RunStatus::undecided : RunStatus::failed;
    result.reason = fmt::format("the verdict is {}, expected {}", result.found, result.expected);
  } else if (expected == Verdict::violated) {
    const auto names = unexpected_violations(expectation, outcome);
    if (names.empty()) return result;
    result.status = RunStatus::failed;
    const bool is_any_open =
        std::any_of(outcome.properties.begin(), outcome.properties.end(), [&](const One& one) {
          return one.verdict == PropertyVerdict::undecided &&
                 is_expected_violation(expectation, one);
        });
    result.reason = fmt::format(
        "{} violated {}", fmt::join(names, ", "),
        is_any_open ? "first, which is not expected; with `continue` the search goes on after it"
                    : "too, which is not expected");
  }
  return result;
}

Comparison compare_property(const PropertyExpectation& expected, const One* one) {
  Comparison result;
  result.what = expected.property;
  result.is_property = true;
  const std::string_view verdict = verdict_name(expected.verdict);
  result.expected = std::string(verdict) + length_text(expected);
  const PropertyVerdict found = one == nullptr ? PropertyVerdict::undecided : one->verdict;
  result.found = verdict_name(found);
  bool is_length_met = !expected.length;
  if (one != nullptr && one->trace) {
    result.found += fmt::format(" in {}", length_text(*one));
    is_length_met = is_length_met || one->length() == *expected.length ||
                    (expected.is_length_bound && one->length() < *expected.length);
  }
  if (found == expected.verdict && is_length_met) return result;
  const bool is_open = found == PropertyVerdict::undecided && found != expected.verdict;
  result.status = is_open ? RunStatus::undecided : RunStatus::failed;
  result.reason =
      fmt::format("{} is {}, expected {}", expected.property, result.found, result.expected);
  return result;
}

// Counts only grow, so too many are a refutation even of a search that is not at its end.
void compare_count(std::vector<Comparison>& comparisons, std::string what,
                   const std::optional<std::uint64_t>& expected, std::uint64_t found,
                   StopReason stop) {
  if (!expected) return;
  Comparison result;
  result.expected = count_text(*expected);
  result.found = count_text(found);
  if (found != *expected) {
    const bool is_open = is_limit(stop) && found < *expected;
    result.status = is_open ? RunStatus::undecided : RunStatus::failed;
    result.reason = fmt::format("{} is {}, expected {}", what, result.found, result.expected);
  } else if (is_limit(stop)) {
    result.status = RunStatus::undecided;
    result.reason = fmt::format("{} may still grow", what);
  }
  result.what = std::move(what);
  comparisons.push_back(std::move(result));
}

}  // namespace

bool is_expected_violation(const Expectation& expectation, const One& property) {
  for (const PropertyExpectation& one : expectation.properties) {
    if (one.property == property.name) return one.verdict == PropertyVerdict::violated;
  }
  if (expectation.verdict == Verdict::violated) return true;
  return !property.stops_search && expected_verdict(expectation) == Verdict::violated;
}

std::vector<Comparison> compare(const Expectation& expectation, const CheckOutcome& outcome) {
  std::vector<Comparison> comparisons = {compare_verdict(expectation, outcome)};
  for (const PropertyExpectation& expected : expectation.properties) {
    comparisons.push_back(compare_property(expected, find(outcome, expected.property)));
  }
  compare_count(comparisons, "distinct", expectation.distinct, outcome.distinct, outcome.stop);
  compare_count(comparisons, "generated", expectation.generated, outcome.generated, outcome.stop);
  compare_count(comparisons, "depth", expectation.depth, outcome.depth, outcome.stop);
  return comparisons;
}

}  // namespace scrutineer
