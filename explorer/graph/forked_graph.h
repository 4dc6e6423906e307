// A graph in which a step may lead to one of several states, and nobody knows to which.
//
// Idea: such a *fork* can do harm by each of its ends, so whatever has to be ruled out is asked of
// the graph with all of them. But it helps only if each of its ends does.
//
// A real run takes forks only finitely often, unless it takes *setbacks* between them. So a fork
// also helps if its other ends lead back to such a fork without a setback.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "explorer/graph/step_graph.h"

namespace scrutineer {

/// Immutable; any thread.
class ForkedGraph {
 public:
  using Node = StepGraph::Node;
  /// By a state and one of its steps: where else that step may lead.
  using Forks = std::map<std::pair<Node, StepGraph::Step>, std::vector<Node>>;
  /// By a state and a task: its steps that may make room for more forks.
  using Setbacks = std::vector<std::pair<Node, StepGraph::Task>>;

  /// `graph` is closed, and must outlive it.
  ForkedGraph(const StepGraph& graph, Forks forks, Setbacks setbacks);

  [[nodiscard]] bool has_forks() const { return !forks_.empty(); }
  /// With a step to each end of each fork.
  [[nodiscard]] const StepGraph& all() const { return has_forks() ? all_ : graph_; }
  /// The states from which steps can be chosen that reach a marked one, wherever forks lead.
  [[nodiscard]] std::vector<bool> surely_leading_to(std::vector<bool> marked) const;

 private:
  [[nodiscard]] bool ends_within(Node from, const StepGraph::Step& step,
                                 const std::vector<bool>& states) const;
  [[nodiscard]] bool is_setback(Node from, const StepGraph::Step& step) const;
  void spread_back(std::vector<bool>& marked, bool takes_setbacks) const;
  [[nodiscard]] std::vector<bool> leading_by_repetition(const std::vector<bool>& marked) const;

  const StepGraph& graph_;
  Forks forks_;
  Setbacks setbacks_;  // sorted
  StepGraph all_;
};

}  // namespace scrutineer
