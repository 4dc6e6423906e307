#include "checks/subject/evidence.h"

#include <algorithm>

namespace scrutineer {

Verdict earned_verdict(const CheckOutcome& outcome) {
  const auto any_property = [&](const auto& is_so) {
    return std::ranges::any_of(outcome.properties, is_so);
  };
  const auto any_remark = [&](bool Remark::* is_so) {
    return std::ranges::any_of(outcome.remarks,
                               [&](const Remark& one) { return one.*is_so && !one.is_allowed; });
  };
  using One = const CheckedProperty&;
  if (any_property([](One one) { return one.verdict == PropertyVerdict::violated; })) {
    return Verdict::violated;
  }
  if (any_remark(&Remark::is_final)) return Verdict::expectation_not_met;
  // A search for witnesses alone ends with the last one that the user has asked for.
  const auto is_open = [&](One one) {
    return one.verdict == PropertyVerdict::undecided &&
           (one.kind != PropertyKind::reachable || outcome.stop != StopReason::witnessed);
  };
  if (is_limit(outcome.stop) || any_property(is_open) || any_remark(&Remark::is_cut_short)) {
    return Verdict::incomplete;
  }
  // A vacuous invariant has a remark, which the user may allow.
  const auto is_unmet = [](One one) {
    return one.verdict == PropertyVerdict::expectation_not_met ||
           (one.verdict == PropertyVerdict::vacuous && one.liveness != nullptr);
  };
  const bool was_asked = !any_property(is_unmet) && !any_remark(&Remark::is_decisive);
  if (!was_asked) return Verdict::expectation_not_met;
  const auto is_sampled = [](One one) { return one.verdict == PropertyVerdict::sampled; };
  const bool is_only_sample =
      outcome.simulated || (any_property(is_sampled) && outcome.properties.size() == 1);
  return is_only_sample ? Verdict::sampled : Verdict::holds;
}

PropertyVerdict earned_verdict(const LivenessResult& answer) {
  if (answer.verdict == Verdict::violated) return PropertyVerdict::violated;
  if (answer.question.is_sampled()) {
    if (answer.is_vacuous) return PropertyVerdict::vacuous;
    const bool has_ended = answer.stop == StopReason::exhausted && answer.situations > 0;
    return has_ended ? PropertyVerdict::sampled : PropertyVerdict::undecided;
  }
  const bool is_decided = answer.verdict != Verdict::incomplete && !is_limit(answer.stop) &&
                          answer.failing == 0 && answer.at_bound == 0;
  if (!is_decided) return PropertyVerdict::undecided;
  return answer.is_vacuous ? PropertyVerdict::vacuous : PropertyVerdict::holds;
}

Verdict earned_verdict(const SweepEvidence& evidence) {
  if (!evidence.can_ask) return Verdict::expectation_not_met;
  if (evidence.has_proof && !evidence.is_inconclusive) return Verdict::holds;
  if (!evidence.has_work_left) return Verdict::expectation_not_met;
  return evidence.has_sample ? Verdict::sampled : Verdict::incomplete;
}

Verdict earned_verdict(std::span<const SweepEvidence> choices, bool has_finding) {
  const auto has_any = [&](Verdict verdict) {
    return std::ranges::any_of(
        choices, [&](const SweepEvidence& one) { return earned_verdict(one) == verdict; });
  };
  if (has_finding) return Verdict::violated;
  if (has_any(Verdict::expectation_not_met)) return Verdict::expectation_not_met;
  if (choices.empty() || has_any(Verdict::incomplete)) return Verdict::incomplete;
  return has_any(Verdict::sampled) ? Verdict::sampled : Verdict::holds;
}

}  // namespace scrutineer
