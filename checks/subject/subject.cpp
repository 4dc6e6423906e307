#include "checks/subject/subject.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/evidence.h"
#include "checks/subject/liveness.h"
#include "explorer/work_clock.h"
#include "model/kit/bounds.h"
#include "traces/replay/trace_file.h"
#include "traces/text/amounts.h"

namespace scrutineer {

TraceFile Subject::open(const nlohmann::json& document, std::string_view property) const {
  return read_trace(document, property, *this, [this](const Settings& values, std::string_view of) {
    return model(values, of);
  });
}

// A closure without marks has tried every function on everything. Otherwise only a search can tell
// whether a failure is reached, and a short one must do.
CheckOutcome Subject::rehearse(Check trial, CheckOptions options,
                               FunctionRef<void(const std::string&)>) const {
  constexpr std::uint64_t states_max = 50'000;
  Settings& values = trial.settings;
  if (kit::has_relative_terms(values)) assign_text(values, "terms", "bounded");
  const auto begin = WorkClock::now();
  options.search.limits.states_max = 1;
  CheckOutcome outcome = check(values, {}, options, {});
  if (!outcome.tables || outcome.tables->is_whole()) return outcome;
  if (outcome.stop != StopReason::state_limit) return outcome;
  options = options.left_since(begin);
  options.search.limits.states_max = states_max;
  return check(values, {}, options, plan(values, {}, all_reductions()).in_force);
}

CheckOutcome Subject::sample_recovery(const Settings& values, const PropertyChoice&,
                                      const SearchOptions&, recovery::Tally&) const {
  throw kit::RuleFault(obstacle_to_recovery(values));
}

TraceFile Subject::first_trace(std::string variant, std::string description,
                               const Settings& values) const {
  TraceFile trace{
      std::move(variant), std::move(description), model(values), std::string(no_property), {}};
  trace.path = replayed(*trace.model, no_property, start_);
  return trace;
}

TraceFile trace_file_of(const Check& check, const CheckedProperty& one, const Trace& trace) {
  // The trace of a question about liveness has settings of its own, and its last state alone
  // decides nothing.
  const Settings& values = one.liveness ? one.liveness->settings : check.settings;
  return {check.variant,
          check.description,
          one.simulated_model ? one.simulated_model : check.protocol->model(values, one.of_trace()),
          std::string(one.of_trace()),
          trace,
          one.liveness ? std::optional(one.liveness->sequel) : std::nullopt};
}

std::string open_text(const CheckOutcome& outcome) {
  std::vector<std::string_view> undecided;
  for (const CheckedProperty& one : outcome.properties) {
    if (one.verdict == PropertyVerdict::undecided) undecided.push_back(one.name);
    if (!one.liveness || one.liveness->open_reason.empty()) continue;
    const LivenessResult& future = *one.liveness;
    if (future.failing > 0 || future.at_bound == 0 || future.question.is_sampled())
      return future.open_reason;
    return fmt::format("no {} was found, {} situation{} undecided: {}",
                       future.question.is_of_end() ? "loop" : "trap", count_text(future.at_bound),
                       future.at_bound == 1 ? "" : "s", future.open_reason);
  }
  return fmt::format("only terms beyond max_term decide {}; a higher one shows how",
                     fmt::join(undecided, ", "));
}

void add_answer(CheckOutcome& outcome, std::shared_ptr<const LivenessResult> answer) {
  if (!outcome.stop_before_answers) outcome.stop_before_answers = outcome.stop;
  // A limit that a user has set says more than a bound that was met.
  const bool is_told = is_limit(outcome.stop) && outcome.stop != StopReason::max_term;
  if (is_limit(answer->stop) && !is_told) outcome.stop = answer->stop;
  CheckedProperty& one = outcome.properties.emplace_back();
  one.name = answer->question.name();
  one.sentence = answer->question.sentence();
  one.verdict = earned_verdict(*answer);
  one.trace = answer->trace;
  one.failing_shapes = answer->failing_shapes;
  one.simulated_model = answer->simulated_model;
  one.liveness = std::move(answer);
  outcome.verdict = earned_verdict(outcome);
}

std::vector<std::shared_ptr<const LivenessResult>> take_answers(CheckOutcome& outcome) {
  std::vector<std::shared_ptr<const LivenessResult>> answers;
  for (const CheckedProperty& one : outcome.properties) {
    if (one.liveness) answers.push_back(one.liveness);
  }
  outcome.properties.resize(outcome.properties.size() - answers.size());
  outcome.stop = std::exchange(outcome.stop_before_answers, {}).value_or(outcome.stop);
  outcome.verdict = earned_verdict(outcome);
  return answers;
}

}  // namespace scrutineer
