// Converts a sample of recovery into a LivenessResult, which reports, JSON and suites read for all
// questions about progress.
#pragma once

#include "checks/recovery/sampling.h"
#include "checks/subject/liveness.h"
#include "checks/subject/simulator.h"

namespace scrutineer::recovery {

/// Returns the verdict, the counts and the remarks. The caller adds the trace of a finding.
[[nodiscard]] LivenessResult answer_of(const Sample& sample, const Tally& tally,
                                       const LivenessQuestion& question, const Settings& settings);

/// Returns the answer of a simulation whose last property is `recovers`, with its trace.
[[nodiscard]] LivenessResult answer_of(const CheckOutcome& simulated,
                                       const LivenessQuestion& question, const Settings& settings);

/// Returns whether the answer came from a sample whose result was `inconclusive`.
[[nodiscard]] bool is_inconclusive(const LivenessResult& answer);

}  // namespace scrutineer::recovery
