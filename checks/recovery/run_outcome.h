// How a run after the faults has ended.
#pragma once

#include <string>
#include <vector>

#include "checks/subject/recovery.h"
#include "model/kit/actions.h"

namespace scrutineer::recovery {

struct RunOutcome {
  Goal best = Goal::nothing;  // that the run has met
  Goal late = Goal::nothing;  // the same in its second half, when stale leaders have gone
  std::string inconclusive_reason = {};  // why a missed goal shows nothing; usually empty
  bool has_heartbeats = false;

  // ---- only if the run was asked to tell

  std::string span = {};                     // "40 rounds", "16 s"
  std::vector<std::string> sentences = {};   // on each node in the end, and on what has gone on
  std::vector<kit::Action> last_round = {};  // of the calm stage

  [[nodiscard]] bool meets(const Demand& demand) const { return best >= demand.goal; }
};

/// Returns "n1 ends as candidate t7: node.go:31 waits for its timer."
[[nodiscard]] std::string node_sentence(ServerId i, const std::string& view,
                                        const std::vector<std::string>& waits);

}  // namespace scrutineer::recovery
