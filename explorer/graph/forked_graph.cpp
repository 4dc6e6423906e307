#include "explorer/graph/forked_graph.h"

#include <algorithm>

namespace scrutineer {

ForkedGraph::ForkedGraph(const StepGraph& graph, Forks forks, Setbacks setbacks)
    : graph_(graph), forks_(std::move(forks)), setbacks_(std::move(setbacks)) {
  if (forks_.empty()) return;
  std::sort(setbacks_.begin(), setbacks_.end());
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

bool ForkedGraph::ends_within(Node from, const StepGraph::Step& step,
                              const std::vector<bool>& states) const {
  if (!states[step.to]) return false;
  const auto fork = forks_.find({from, step});
  return fork == forks_.end() ||
         std::ranges::all_of(fork->second, [&](Node end) -> bool { return states[end]; });
}

bool ForkedGraph::is_setback(Node from, const StepGraph::Step& step) const {
  return std::ranges::binary_search(setbacks_, Setbacks::value_type(from, step.task));
}

// Marks each state with a step whose ends are all marked, until none is left.
void ForkedGraph::spread_back(std::vector<bool>& marked, bool takes_setbacks) const {
  const auto has_sure_step = [&](Node from) {
    return std::ranges::any_of(graph_.steps(from), [&](const StepGraph::Step& step) {
      return ends_within(from, step, marked) && (takes_setbacks || !is_setback(from, step));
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
}

// The greatest set of states from which, without a setback, a marked state is reached, or a fork
// with all ends in the set.
std::vector<bool> ForkedGraph::leading_by_repetition(const std::vector<bool>& marked) const {
  std::vector<bool> kept = all_.leading_to(marked);
  for (;;) {
    std::vector<bool> found = marked;
    for (const auto& entry : forks_) {
      const auto& [from, step] = entry.first;
      if (!is_setback(from, step) && ends_within(from, step, kept)) found[from] = true;
    }
    spread_back(found, /*takes_setbacks=*/false);
    if (found == kept) return kept;
    kept = std::move(found);
  }
}

std::vector<bool> ForkedGraph::surely_leading_to(std::vector<bool> marked) const {
  if (forks_.empty()) return graph_.leading_to(marked);
  for (;;) {
    spread_back(marked, /*takes_setbacks=*/true);
    std::vector<bool> more = leading_by_repetition(marked);
    if (more == marked) return marked;
    marked = std::move(more);
  }
}

}  // namespace scrutineer
