#include "explorer/graph/step_graph.h"

#include <doctest/doctest.h>

#include <random>

#include "tests/explorer/toy_models.h"

namespace scrutineer::test {
namespace {

using Node = StepGraph::Node;

// Steps to each state from each, by Floyd and Warshall; `size` where there is no way.
std::vector<std::vector<std::size_t>> distances(const GraphModel& model) {
  const std::size_t size = model.successors.size();
  std::vector<std::vector<std::size_t>> all(size, std::vector<std::size_t>(size, size));
  for (std::size_t from = 0; from < size; ++from) {
    for (const Node to : model.successors[from]) all[from][to] = 1;
    all[from][from] = 0;
  }
  for (std::size_t via = 0; via < size; ++via) {
    for (std::size_t from = 0; from < size; ++from) {
      for (std::size_t to = 0; to < size; ++to) {
        all[from][to] = std::min(all[from][to], all[from][via] + all[via][to]);
      }
    }
  }
  return all;
}

}  // namespace

TEST_CASE("step graph: what leads where, and how fast, is as in a table of all distances") {
  std::mt19937 random(17);  // NOLINT(cert-msc32-c,cert-msc51-cpp): the same in every run
  for (int round = 0; round < 300; ++round) {
    GraphModel model;
    const std::size_t size = 1 + random() % 12;
    StepGraph graph;
    std::vector<bool> marked(size);
    for (std::size_t from = 0; from < size; ++from) {
      marked[from] = random() % 4 == 0;
      std::vector<StepGraph::Step> steps;
      auto& next = model.successors.emplace_back();
      for (std::size_t k = random() % 3; k > 0; --k) {
        next.push_back(static_cast<Node>(random() % size));
        steps.push_back({next.back()});
      }
      graph.add(std::move(steps));
    }
    const auto distance = distances(model);
    const std::vector<bool> leading = graph.leading_to(marked);
    for (Node from = 0; from < size; ++from) {
      std::size_t nearest = size;
      for (Node to = 0; to < size; ++to) {
        if (marked[to]) nearest = std::min(nearest, distance[from][to]);
      }
      CHECK(leading[from] == (nearest < size));
      const auto way = graph.way(from, [&](Node k) { return marked[k]; });
      REQUIRE(way.size() == (nearest < size ? nearest + 1 : 0));
      for (std::size_t k = 1; k < way.size(); ++k) CHECK(distance[way[k - 1]][way[k]] == 1);
    }
  }
}

}  // namespace scrutineer::test
