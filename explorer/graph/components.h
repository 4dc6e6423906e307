// The states of a graph that all lead to each other: its strongly connected components.
//
// Idea: most states of a protocol are on no loop, or all on one. The first kind is *trimmed* away:
// what has no step from a state that is left, or none to one. For the second kind one state is
// picked; what it reaches both forwards and backwards is its component, and both walks go level by
// level on all threads (Fleischer, Hendrickson and Pinar, 2000; with trimming, McLendon and others,
// 2005). What remains is small and in many pieces. Boost.Graph has Tarjan's algorithm for that.
//
// Rejected: Tarjan's for all of it. It has one thread, and wants a second copy of every step.
#pragma once

#include <functional>
#include <vector>

#include "explorer/base/workers.h"
#include "explorer/graph/reached_graph.h"
#include "explorer/graph/step_graph.h"

namespace scrutineer {

/// Of each state, the least one of its component. Steps count only between states that are
/// `inside`; each other state is a component by itself. The same for any number of threads.
/// REQUIRES: a closed graph.
[[nodiscard]] std::vector<StepGraph::Node> strong_components(const StepGraph& graph,
                                                             const std::vector<bool>& inside,
                                                             Workers& workers);

struct GraphAnalysis {
  std::size_t strong_components = 0;
  std::size_t terminal_states = 0;  // no transition to another state
};

/// Of a graph that is small enough to be drawn. Any thread.
[[nodiscard]] GraphAnalysis analyse(const ReachedGraph& reached);

// -------------------------------------------------------------------------------------------------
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
