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

}  // namespace scrutineer
