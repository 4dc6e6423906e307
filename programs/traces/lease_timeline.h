// Picks the events of a lease's finding that a reader needs: the faults, the grants, who leads, and
// where the old leader is.
#pragma once

#include "programs/traces/old_leader.h"

namespace scrutineer::node {

/// `why` has the sentences that go with the events.
[[nodiscard]] LeaseTimeline timeline_of(const LeaseRun& run, const Grants& grants,
                                        const std::optional<OldLeader>& old, const Sentences& why);

}  // namespace scrutineer::node
