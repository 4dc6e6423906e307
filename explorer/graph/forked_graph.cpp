#include "explorer/graph/forked_graph.h"

#include <algorithm>

namespace scrutineer {
namespace {

// Marks each state that `joins` once one of its successors is marked.
template <class Joins>
void spread_back(const StepGraph& graph, std::vector<bool>& marked, const Joins& joins) {
  std::vector<StepGraph::Node> rest;
  for (StepGraph::Node k = 0; k < graph.size(); ++k) {
    if (marked[k]) rest.push_back(k);
  }
  while (!rest.empty()) {
    const StepGraph::Node to = rest.back();
    rest.pop_back();
    for (const StepGraph::Node from : graph.sources(to)) {
      if (marked[from] || !joins(from)) continue;
      marked[from] = true;
      rest.push_back(from);
    }
  }
}

}  // namespace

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

// The greatest set of states from which, without a setback, a marked state is reached, or a fork
// with all ends in the set.
std::vector<bool> ForkedGraph::leading_by_repetition(const std::vector<bool>& marked) const {
  const auto is_setback = [&](Node from, const StepGraph::Step& step) {
    return std::ranges::binary_search(setbacks_, Setbacks::value_type(from, step.task));
  };
  std::vector<bool> kept = all_.leading_to(marked);
  for (;;) {
    std::vector<bool> found = marked;
    for (const auto& entry : forks_) {
      const auto& [from, step] = entry.first;
      if (!is_setback(from, step) && ends_within(from, step, kept)) found[from] = true;
    }
    spread_back(all_, found, [&](Node from) {
      return std::ranges::any_of(graph_.steps(from), [&](const StepGraph::Step& step) {
        return ends_within(from, step, found) && !is_setback(from, step);
      });
    });
    if (found == kept) return kept;
    kept = std::move(found);
  }
}

std::vector<bool> ForkedGraph::surely_leading_to(std::vector<bool> marked) const {
  if (forks_.empty()) return graph_.leading_to(marked);
  for (;;) {
    spread_back(all_, marked, [&](Node from) {
      return std::ranges::any_of(graph_.steps(from), [&](const StepGraph::Step& step) {
        return ends_within(from, step, marked);
      });
    });
    std::vector<bool> more = leading_by_repetition(marked);
    if (more == marked) return marked;
    marked = std::move(more);
  }
}

}  // namespace scrutineer
