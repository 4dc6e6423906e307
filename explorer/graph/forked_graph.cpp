#include "explorer/graph/forked_graph.h"

#include <algorithm>

namespace scrutineer {

ForkedGraph::ForkedGraph(const StepGraph& graph, Forks forks)
    : graph_(graph), forks_(std::move(forks)) {
  if (forks_.empty()) return;
  auto fork = forks_.begin();
  for (Node k = 0; k < graph.size(); ++k) {
    std::vector<StepGraph::Step> steps(graph.steps(k).begin(), graph.steps(k).end());
    for (; fork != forks_.end() && fork->first.first == k; ++fork) {
      for (const Node end : fork->second) steps.emplace_back(fork->first.second).to = end;
    }
    all_.add(std::move(steps), {graph.ready(k).begin(), graph.ready(k).end()});
  }
  all_.close();
}

std::vector<bool> ForkedGraph::surely_leading_to(std::vector<bool> marked) const {
  if (forks_.empty()) return graph_.leading_to(marked);
  const auto has_sure_step = [&](Node from) {
    return std::ranges::any_of(graph_.steps(from), [&](const StepGraph::Step& step) {
      if (!marked[step.to]) return false;
      const auto fork = forks_.find({from, step});
      return fork == forks_.end() ||
             std::ranges::all_of(fork->second, [&](Node end) -> bool { return marked[end]; });
    });
  };
  std::vector<Node> rest;
  for (Node k = 0; k < graph_.size(); ++k) {
    if (marked[k]) rest.push_back(k);
  }
  while (!rest.empty()) {
    const Node to = rest.back();
    rest.pop_back();
    for (const Node from : all_.sources(to)) {
      if (marked[from] || !has_sure_step(from)) continue;
      marked[from] = true;
      rest.push_back(from);
    }
  }
  return marked;
}

}  // namespace scrutineer
