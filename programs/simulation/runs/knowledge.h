// What earlier runs have shown. Later runs use it to look elsewhere.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "programs/simulation/cluster/setup.h"

namespace scrutineer::simulation {

struct Knowledge {
  /// A run avoids a known cause by leaving out a fault that it needs, or else its last delivery.
  struct KnownCause {
    std::vector<Fault> needed;
    std::uint64_t delivery = 0;  // See Violation.
  };

  std::vector<KnownCause> causes;
  std::set<std::uint64_t> stuck_states;  // These have a finding; see `Recovery::stuck_state`.
  /// A *shape* says how the roles, terms and logs of two nodes compare. This counts the runs that
  /// have met each shape.
  std::map<std::uint64_t, std::uint64_t> shapes;
  std::uint64_t runs = 0;
  bool has_lasting_overlap = false;  // See `Recovery::has_lasting_overlap`.
};

/// What one run leaves out.
struct Avoided {
  FaultCounts faults_max;
  Lengths longest;  // No fault of time in a lease's run is longer.
  std::set<std::uint64_t> deliveries = {};
};

}  // namespace scrutineer::simulation
