// Symmetry for the search for loops under `chance`, which has readable states and no tables.
//
// If the servers are alike and no link can fail any more, a renaming of a state has the same future
// under other names. So a step may lead to any renaming of its end, and the graph still tells which
// states may settle. It no longer tells whose turn it is, which fairness and a trace need.
//
// Few states have nothing in flight, and all others follow from these. So each of them gets the
// least of all its renamings. The others only get their servers sorted, which is far cheaper.
#pragma once

#include <mutex>
#include <vector>

#include "explorer/base/state_index.h"
#include "model/kit/orderly.h"

namespace scrutineer::served {

/// Any thread. It serves the states of one machine.
class Renamer {
 public:
  void rename(const kit::Machine& machine, kit::World& state, kit::Weather weather);

 private:
  std::mutex mutex_;
  StateIndex<kit::World> idle_;
  std::vector<kit::Cluster> least_;  // Each state of `idle_` has one.
};

}  // namespace scrutineer::served
