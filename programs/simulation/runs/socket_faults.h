// Chooses the faults of a run with sockets. `cluster/trouble.h` lists them, and the cluster keeps
// them within the user's bounds.
#pragma once

#include "programs/simulation/runs/knowledge.h"
#include "programs/simulation/runs/lease_driver.h"

namespace scrutineer::simulation {

/// These work like their namesakes in `lease_driver.h`.
void cause_socket_faults(Cluster& cluster, Time election, std::uint64_t seed,
                         const Avoided& avoided);
ServerId cause_socket_outage(Cluster& cluster, Time election, std::uint64_t seed, Outage outage);

}  // namespace scrutineer::simulation
