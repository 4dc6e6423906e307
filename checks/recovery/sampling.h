// The property `recovers`: cause faults, stop them, and see whether a steady leader comes. Begin
// here to read this folder. It serves models, and programs that cannot be simulated.
//
//   1. A random walk causes faults (`walks.h`). One of its states, with all messages lost, is a
//      *situation*.
//   2. The examiner (`examiner.h`) tries each *scenario* from there: all nodes up, or a minority
//      down. It looks for a run that elects a leader, in rounds (`fault_free_runs.h`).
//   3. If all runs fail, the walk becomes a short trace (`finding.h`).
//
// A sample finds bugs, but proves nothing. `checks/liveness/` can prove liveness, but it needs a
// finished search, which real code seldom allows.
//
// Situations do not come from a breadth-first search, because its states stay too near to the
// initial state. A cache of states that recover would gain little, since the rules cache their
// steps.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checks/recovery/finding.h"
#include "checks/subject/outcome.h"
#include "explorer/options.h"
#include "properties/liveness.h"

namespace scrutineer::recovery {

enum class SampleResult : std::uint8_t {
  recovered,         // The sample has ended without a finding.
  not_recovered,     // The property `recovers` is violated.
  watched_violated,  // A walk has violated a watched property.
  inconclusive,      // The sample has ended, but `Tally::is_inconclusive` is true.
  vacuous,           // No node leads even without faults.
  stopped,           // A limit or a signal has ended the sample early.
};

/// How a sample has ended. Its counts are in the Tally.
struct Sample {
  SampleResult result = SampleResult::recovered;
  std::optional<Finding> finding;   // Only the result `not_recovered` has a finding.
  std::optional<StopReason> limit;  // Only the result `stopped` has a limit.
  /// One outcome for each watched property. Its trace begins at the end of the prefix.
  std::vector<PropertyOutcome<kit::ReadableModel>> watched;
};

/// Takes walks from the end of `prefix` until the tally has as many situations as the question asks
/// for, or the walks find no new ones. Stops at the first walk that violates `recovers` or a
/// watched property. The result is the same for any number of threads. Passes on exceptions from
/// the rules.
[[nodiscard]] Sample take_sample(const Nodes& nodes, const Path<served::Model>& prefix,
                                 const LivenessQuestion& question,
                                 const std::vector<Property<World>>& watched,
                                 const SearchOptions& options, Tally& tally);

}  // namespace scrutineer::recovery
