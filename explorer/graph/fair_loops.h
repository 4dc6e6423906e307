// Loops of a graph in which nobody waits for ever.
//
// A step may do a *task*, and a task is ready in some states. A loop is fair (weakly) if each task
// is done in it, or is not ready in one of its states.
//
// Where states are taken up to a shift of terms, the number of a task may say how old a message is.
// Such a task *ages*: after a step that is a shift it has become another one, which is demanded in
// its place.
//
// Idea: the more a loop passes, the less is left to ask of it. So states that all lead to each
// other have a fair loop exactly if the loop through all of them is one, and nobody has to look at
// single loops (Emerson and Lei, 1985).
#pragma once

#include <functional>
#include <vector>

#include "explorer/graph/step_graph.h"

namespace scrutineer {

/// What loops are asked of. It refers to what it is made of.
struct LoopQuestion {
  const StepGraph& graph;
  const std::vector<StepGraph::Node>& components;  // see components.h; no loop leaves its own
  const std::vector<bool>& sought;                 // a loop passes one of these, or a marked step
  std::function<bool(StepGraph::Task)> ages = nullptr;
  StepGraph::Task first_demanded = 0;  // tasks before it may wait for ever
  bool demands_withheld = true;        // else a task that a bound withholds is not ready
};

/// Of each state, whether it is on a fair loop that passes what is sought.
[[nodiscard]] std::vector<bool> fair_loops(const LoopQuestion& asked);

struct FairRound {
  std::vector<StepGraph::Step> steps;  // the last one leads to where the first begins
  bool is_shortest = true;             // of those through that state
};
/// A way from a state back to it that meets all that any loop of its component can meet. It is the
/// shortest one if that is up to ten things, and else a short one. Empty if there is no loop.
[[nodiscard]] FairRound fair_round(const LoopQuestion& asked, StepGraph::Node begin);

}  // namespace scrutineer
