#include "checks/sampled_check.h"

#include "checks/subject/recovery.h"

namespace scrutineer {

void require_recovery(const Check& check) {
  if (check.properties.recovery() == nullptr) return;
  const std::string why = check.protocol->obstacle_to_recovery(check.settings);
  if (why.empty()) return;
  throw UnavailableProperty("recovers cannot be asked: " + why + "; accepted: another property");
}

LivenessResult sample_alone(const Check& check, const LivenessQuestion& question,
                            const SearchOptions& options) {
  PropertyChoice alone;
  alone.liveness = {question};
  recovery::Tally tally;
  const CheckOutcome outcome =
      check.protocol->sample_recovery(check.settings, alone, options, tally);
  return *outcome.properties.back().liveness;
}

HuntOutcome run_hunt(const Check& check, const SearchOptions& options, recovery::Tally* tally) {
  const Subject& subject = *check.protocol;
  if (check.properties.recovery() == nullptr)
    return subject.hunt(check.settings, check.properties, options);
  recovery::Tally own;
  HuntOutcome outcome{subject.sample_recovery(check.settings, check.properties, options,
                                              tally != nullptr ? *tally : own),
                      {},
                      {}};
  if (outcome.verdict != Verdict::violated) outcome.verdict = Verdict::incomplete;
  return outcome;
}

}  // namespace scrutineer
