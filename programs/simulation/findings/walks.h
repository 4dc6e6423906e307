// Turns a stored walk that violates `recovers` into a script, so that real timers can judge it.
//
// A walk has the steps of a search, and the two kinds of step differ: one `timeout` fires timers
// until the node reacts, and `fail` ends all its calls. So we take each step in a cluster, and
// compare what the node shows afterwards.
#pragma once

#include <string>

#include "programs/checked_program.h"
#include "traces/story/sequel.h"

namespace scrutineer::simulation {

struct WalkScript {
  std::string script;
  bool is_exact;  // The cluster has taken each step of the walk, with the same effect on the view.
};

/// `walk` has the program's present answers. Throws what a cluster throws.
/// REQUIRES: the program is live, has a simulation, and is not a lease.
[[nodiscard]] WalkScript script_of_walk(const node::Run& walk, const Setback& setback,
                                        node::CheckedProgram& program, const Settings& values);

}  // namespace scrutineer::simulation
