// The outcome of one run in which the cluster tries to recover.
#pragma once

#include <string>
#include <vector>

#include "checks/subject/recovery.h"
#include "model/kit/actions.h"

namespace scrutineer::recovery {

struct RunOutcome {
  Goal best = Goal::nothing;  // the highest goal that the run has met
  /// The highest goal in the second half of the run, when stale leaders have stepped down.
  Goal late = Goal::nothing;
  std::string inconclusive_reason = {};  // why a missed goal does not show a bug; usually empty
  bool has_heartbeats = false;

  // ---- the explanation, which only a plan with `explains` fills in

  std::string span = {};                     // the length of the run: "40 rounds", "16 s"
  std::vector<std::string> sentences = {};   // they describe the run, and how each node ends
  std::vector<kit::Action> last_round = {};  // steps of `Nodes::fault_free`

  [[nodiscard]] bool meets(const Demand& demand) const { return best >= demand.goal; }
};

/// Returns "n1 ends as candidate t7: node.go:31 waits for its timer."
[[nodiscard]] std::string node_sentence(ServerId i, const std::string& view,
                                        const std::vector<std::string>& waits);

}  // namespace scrutineer::recovery
