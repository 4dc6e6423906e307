// The outcome of one run in which the cluster tries to recover.
#pragma once

#include <string>
#include <vector>

#include "checks/subject/recovery.h"
#include "model/kit/actions.h"

namespace scrutineer::recovery {

struct RunOutcome {
  Goal best = Goal::nothing;  // The run has met no higher goal.
  /// The highest goal in the second half of the run, when stale leaders have stepped down.
  Goal late = Goal::nothing;
  std::string inconclusive_reason = {};  // If set, this says why a missed goal does not show a bug.
  bool has_heartbeats = false;

  // ---- the explanation, which only a plan with `explains` fills in

  std::string span = {};  // The span gives the run's length, as in "40 rounds" or "16 s".
  // The sentences describe the run, and how each node ends.
  std::vector<std::string> sentences = {};
  std::vector<kit::Action> last_round = {};  // These steps belong to `Nodes::fault_free`.

  [[nodiscard]] bool meets(const Demand& demand) const { return best >= demand.goal; }
};

/// Returns "n1 ends as candidate t7: node.go:31 waits for its timer."
[[nodiscard]] std::string node_sentence(ServerId i, const std::string& view,
                                        const std::vector<std::string>& waits);

}  // namespace scrutineer::recovery
