#include "explorer/graph/step_graph.h"

#include <numeric>

namespace scrutineer {

void StepGraph::add(std::vector<Step> steps, std::vector<Ready> ready) {
  std::sort(steps.begin(), steps.end());
  steps.erase(std::unique(steps.begin(), steps.end()), steps.end());
  steps_.add(steps);
  std::sort(ready.begin(), ready.end());
  const auto is_same = [](const Ready& a, const Ready& b) { return a.task == b.task; };
  ready.erase(std::unique(ready.begin(), ready.end(), is_same), ready.end());
  ready_.add(ready);
}

void StepGraph::close() {
  const auto for_each_step = [&](const auto& visit) {
    for (Node from = 0; from < size(); ++from) {
      for (const Step& step : steps(from)) {
        if (step.to != from) visit(from, step.to);
      }
    }
  };
  std::vector<std::size_t> counts(size());
  for_each_step([&](Node, Node to) { ++counts[to]; });
  sources_.ends.resize(size());
  std::exclusive_scan(counts.begin(), counts.end(), sources_.ends.begin(), std::size_t{0});
  sources_.all.resize(size() == 0 ? 0 : sources_.ends.back() + counts.back());
  for_each_step([&](Node from, Node to) { sources_.all[sources_.ends[to]++] = from; });
}

// As it will be once it is closed.
std::size_t StepGraph::bytes() const {
  return steps_.all.capacity() * sizeof(Step) + steps_.all.size() * sizeof(Node) +
         ready_.all.capacity() * sizeof(Ready) + 4 * size() * sizeof(std::size_t);
}

std::vector<std::uint32_t> StepGraph::steps_to(const std::vector<bool>& marked) const {
  std::vector<std::uint32_t> distances(size(), never);
  std::vector<Node> order;
  const auto meet = [&](Node node, std::uint32_t distance) {
    if (distances[node] != never) return;
    distances[node] = distance;
    order.push_back(node);
  };
  for (Node k = 0; k < size(); ++k) {
    if (marked[k]) meet(k, 0);
  }
  for (std::size_t k = 0; k < order.size(); ++k) {
    const Node to = order[k];
    for (const Node from : sources(to)) meet(from, distances[to] + 1);
  }
  return distances;
}

std::vector<bool> StepGraph::leading_to(const std::vector<bool>& marked) const {
  std::vector<bool> leading;
  leading.reserve(size());
  for (const std::uint32_t distance : steps_to(marked)) leading.push_back(distance != never);
  return leading;
}

}  // namespace scrutineer
