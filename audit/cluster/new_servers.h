// A server that was removed, emptied and added again under its old name, as a new volume of a
// container is. It is another server by Raft, which owes nothing to the votes of the old one.
//
// The others tell: between its last line and its new start some list of members lacked it. Without
// that, a server that begins with nothing has lost its store, which is no excuse.
#pragma once

#include "audit/cluster/cluster.h"

namespace scrutineer::audit {

/// Sets `Fact::is_new_server`. REQUIRES: clocks are compared.
void find_new_servers(const Logs& logs, Cluster& cluster);

/// The lines with which all servers start in one earlier term after all of them had stopped, as
/// after a restore from a snapshot; usually empty. REQUIRES: clocks are compared.
[[nodiscard]] std::vector<Place> common_fresh_start(const Cluster& cluster);

}  // namespace scrutineer::audit
