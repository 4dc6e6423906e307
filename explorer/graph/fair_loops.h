// Loops of a graph in which nobody waits for ever.
//
// A step may do a *task*, and a task is ready in some states. A loop is fair (weakly) if each task
// is done in it, or is not ready in one of its states.
//
// Idea: the more a loop passes, the less is left to ask of it. So states that all lead to each
// other have a fair loop exactly if the loop through all of them is one, and nobody has to look at
// single loops (Emerson and Lei, 1985).
#pragma once

#include <cstdint>
#include <vector>

#include "explorer/graph/step_graph.h"

namespace scrutineer {

/// Tasks by number: bit k is task k.
using TaskSet = std::uint64_t;
inline constexpr unsigned tasks_max = 62;

/// What loops are asked of. All by state; it refers to what it is made of.
struct LoopQuestion {
  const StepGraph& graph;
  const std::vector<TaskSet>& ready;
  const std::vector<bool>& inside;  // no loop leaves these states
  const std::vector<bool>& sought;  // a loop passes one of these, or a marked step
};

/// Of each state, the number of the component with a fair loop that it is in, from 1 on; 0 if it is
/// on none.
[[nodiscard]] std::vector<StepGraph::Node> fair_loops(const LoopQuestion& asked);

/// A way from a state back to it; `inside` all lead to each other. It meets all that any loop there
/// can meet: it is the shortest one if that is up to ten things, and else a short one. Empty if no
/// step leads on. The last step leads to `begin`.
[[nodiscard]] std::vector<StepGraph::Step> fair_round(const LoopQuestion& asked,
                                                      StepGraph::Node begin);

}  // namespace scrutineer
