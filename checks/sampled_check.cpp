#include "checks/sampled_check.h"

#include "checks/recovery/sample_answer.h"
#include "checks/simulated_check.h"
#include "checks/subject/recovery.h"

namespace scrutineer {
namespace {

// Takes one simulated run for each situation that the question asks for.
CheckOutcome simulated_sample(Check check, const SearchOptions& options) {
  const LivenessQuestion question = *check.properties.recovery();
  check.simulation.seed = question.seed;
  check.simulation.runs = question.situations;
  CheckOutcome outcome = run_simulation(check, options).outcome;
  auto answer = std::make_shared<const LivenessResult>(
      recovery::answer_of(outcome, question, check.settings));
  outcome.properties.pop_back();
  outcome.distinct = answer->situations;
  outcome.remarks = answer->remarks;
  add_answer(outcome, std::move(answer));
  return outcome;
}

// The answer about `recovers` is the last property of the outcome.
CheckOutcome sample(const Check& check, const SearchOptions& options, recovery::Tally* tally) {
  if (check.protocol->has_simulator()) return simulated_sample(check, options);
  recovery::Tally own;
  return check.protocol->sample_recovery(check.settings, check.properties, options,
                                         tally != nullptr ? *tally : own);
}

}  // namespace

void require_recovery(const Check& check) {
  if (check.properties.recovery() == nullptr) return;
  const std::string why = check.protocol->obstacle_to_recovery(check.settings);
  if (why.empty()) return;
  throw UnavailableProperty("recovers cannot be asked: " + why + "; accepted: another property");
}

LivenessResult sample_alone(const Check& check, const LivenessQuestion& question,
                            const SearchOptions& options) {
  Check alone = check;
  alone.properties = {};
  alone.properties.liveness = {question};
  return *sample(alone, options, nullptr).properties.back().liveness;
}

HuntOutcome run_hunt(const Check& check, const SearchOptions& options, recovery::Tally* tally) {
  if (check.properties.recovery() == nullptr)
    return check.protocol->hunt(check.settings, check.properties, options);
  HuntOutcome outcome{sample(check, options, tally), {}, {}};
  if (outcome.verdict != Verdict::violated) outcome.verdict = Verdict::incomplete;
  return outcome;
}

}  // namespace scrutineer
