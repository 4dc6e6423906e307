#include "checks/recovery/sample_answer.h"

#include <string>

#include <fmt/format.h>

#include "traces/text/amounts.h"

namespace scrutineer::recovery {
namespace {

// The JSON of a result has this one name for every answer about progress that a bound leaves open.
constexpr StopReason left_open = StopReason::max_term;

// In a LivenessResult, `violation` means that another property has ended the search.
StopReason stop_reason_of(const Sample& sample) {
  switch (sample.result) {
    case SampleResult::stopped: return sample.limit.value();
    case SampleResult::watched_violated: return StopReason::violation;
    case SampleResult::inconclusive: return left_open;
    case SampleResult::recovered:
    case SampleResult::not_recovered:
    case SampleResult::vacuous: break;
  }
  return StopReason::exhausted;
}

void add_remarks(const Sample& sample, const Tally& tally, LivenessResult& answer) {
  const std::string name(recovers_name);
  if (tally.is_vacuous()) {
    answer.remarks.push_back(
        {name, "recovers says nothing, since its short runs without faults elect no leader"});
    return;
  }
  for (const std::string& note : tally.demands.value_or(Demands()).notes) {
    answer.remarks.push_back(notice(name, note));
  }
  if (tally.undecided == 0) return;
  const std::string text = fmt::format(
      "the cluster may not recover from {}, but that is not confirmed: {}",
      count_text(tally.undecided, "situation", "situations"), tally.inconclusive_reason);
  answer.remarks.push_back({name, text});
  if (tally.is_inconclusive() && !sample.finding && !sample.limit) answer.open_reason = text;
}

}  // namespace

LivenessResult answer_of(const Sample& sample, const Tally& tally, const LivenessQuestion& question,
                         const Settings& settings) {
  LivenessResult answer;
  answer.question = question;
  answer.settings = settings;
  answer.verdict = sample.finding ? Verdict::violated : Verdict::sampled;
  answer.stop = stop_reason_of(sample);
  answer.failing = sample.finding ? 1 : 0;
  answer.situations = tally.situations + answer.failing;
  answer.at_bound = tally.undecided;
  answer.is_vacuous = tally.is_vacuous();
  if (sample.finding) answer.sequel = sample.finding->sequel;
  add_remarks(sample, tally, answer);
  return answer;
}

LivenessResult answer_of(const CheckOutcome& simulated, const LivenessQuestion& question,
                         const Settings& settings) {
  const simulation::Tally& runs = *simulated.simulated;
  const CheckedProperty& found = simulated.properties.back();
  const std::uint64_t undecided = runs.undecided.count + runs.void_runs.count;
  Sample sample;
  if (found.liveness) sample.finding = {{}, found.liveness->sequel};
  LivenessResult answer =
      answer_of(sample,
                {runs.recovered + undecided, undecided,
                 (runs.undecided.count > 0 ? runs.undecided : runs.void_runs).first_reason},
                question, settings);
  answer.simulated = simulated.simulated;
  answer.trace = found.trace;
  answer.simulated_model = found.simulated_model;
  answer.is_vacuous = !runs.obstacle.empty();
  if (answer.is_vacuous) answer.remarks.push_back({found.name, runs.obstacle});
  for (const Remark& one : runs.remarks) {
    if (one.subject == found.name) answer.remarks.push_back(one);
  }
  if (answer.trace || answer.is_vacuous) return answer;
  answer.stop = simulated.stop;
  if (answer.stop != StopReason::exhausted) return answer;
  if (answer.open_reason.empty()) answer.open_reason = runs.shortcoming();
  if (!answer.open_reason.empty()) answer.stop = left_open;
  return answer;
}

bool is_inconclusive(const LivenessResult& answer) { return answer.stop == left_open; }

}  // namespace scrutineer::recovery
