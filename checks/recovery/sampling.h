// The property `recovers`: cause faults, stop them, and see whether a steady leader comes. Begin
// here to read this folder.
//
//   1. A random walk causes faults (`walks.h`). One of its states, with all messages lost, is a
//      *situation*.
//   2. The examiner (`examiner.h`) tries each *scenario* from there: all nodes up, or a minority
//      down. It lets calm runs (`fault_free_runs.h`) and runs with real timers (`real_runs.h`) seek
//      a goal.
//   3. If they all fail, the walk becomes a short trace (`finding.h`).
//
// This samples, so it finds bugs and proves nothing. `checks/liveness/` has the proofs, but they
// need a search that has ended, which real code seldom allows.
//
// Rejected: situations from a breadth-first search, which stay too near to the first state; a set
// of states that are known to recover, since the rules already remember their turns.
#pragma once

#include <optional>
#include <vector>

#include "checks/recovery/nodes.h"
#include "checks/subject/liveness.h"
#include "explorer/options.h"

namespace scrutineer::recovery {

struct Sample {
  LivenessResult answer;                    // without its trace
  std::optional<Path<served::Model>> path;  // of a violation of `recovers`
  /// By watched property. A trace in it begins at the end of the way.
  std::vector<PropertyOutcome<kit::ReadableModel>> watched;
};

/// Walks from the end of `way` until the tally has the question's situations, or the walks bring no
/// new ones. The first walk that violates `recovers` or a watched property ends it. The answer is
/// the same for any number of threads. Throws what the rules throw.
[[nodiscard]] Sample take_sample(const Nodes& nodes, const Path<served::Model>& prefix,
                                 const LivenessQuestion& question,
                                 const std::vector<Property<World>>& watched,
                                 const SearchOptions& options, Tally& tally);

}  // namespace scrutineer::recovery
