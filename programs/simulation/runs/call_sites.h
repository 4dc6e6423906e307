// Tries each place of the code with each fault, once. Random runs need long for a fault that
// matters at only one of many calls, such as the write of a vote (Meiklejohn et al., "Service-level
// fault injection testing", SoCC 2021).
//
// A tour without faults shows the places. It is the same each time, so its steps can name them.
#pragma once

#include <string>
#include <vector>

#include "programs/simulation/runs/driver.h"

namespace scrutineer::simulation {

/// It has one trouble, input or failed write.
struct SiteFault {
  std::size_t steps = 0;  // The fault comes after this many steps of the tour.
  ServerId node = no_server;
  Trouble trouble = {};
  std::string input = {};
  std::uint32_t failing_write = 0;  // This write of the last of those steps fails.
  bool crashes = false;             // The node crashes soon after that write.
};

/// Both REQUIRE a cluster without steps, and throw what it throws.
[[nodiscard]] std::vector<SiteFault> list_site_faults(Cluster& cluster, Time election);
void cause_site_fault(Cluster& cluster, Time election, const SiteFault& fault);

}  // namespace scrutineer::simulation
