// Holds the lines of logs against the model, one by one: see `run.h`.
#pragma once

#include "audit/model/run.h"

namespace scrutineer::audit {

/// Stops behind `unexplained_max` lines that the model does not allow. REQUIRES: each line of
/// `order` is one step, and `cluster` has at most `servers_max` nodes.
[[nodiscard]] ModelRun replay_run(const Logs& logs, const Cluster& cluster, const ModelRules& rules,
                                  const std::vector<const Fact*>& order,
                                  std::size_t unexplained_max);

}  // namespace scrutineer::audit
