#include "explorer/graph/step_graph.h"

#include <doctest/doctest.h>

#include <map>
#include <random>

#include "explorer/graph/grown_graph.h"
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
    graph.close();
    const auto distance = distances(model);
    Workers workers(1);
    const auto components = strong_components(graph, std::vector<bool>(size, true), workers);
    const std::vector<bool> leading = graph.leading_to(marked);
    for (Node from = 0; from < size; ++from) {
      std::size_t nearest = size;
      for (Node to = 0; to < size; ++to) {
        if (marked[to]) nearest = std::min(nearest, distance[from][to]);
      }
      CHECK(leading[from] == (nearest < size));
      Node least = 0;
      while (distance[from][least] == size || distance[least][from] == size) ++least;
      CHECK(components[from] == least);
      const auto way = graph.way(from, [&](Node k) { return marked[k]; });
      REQUIRE(way.size() == (nearest < size ? nearest + 1 : 0));
      for (std::size_t k = 1; k < way.size(); ++k) CHECK(distance[way[k - 1]][way[k]] == 1);
    }
  }
}

// Twelve rings of 5,000 states with chords; each leads on to the next ring, and to a dead end.
TEST_CASE("step graph: numbers and components are the same for any number of threads") {
  constexpr std::uint64_t ring = 5000;
  constexpr std::uint64_t dead_ends = 1'000'000;
  using Graph = GrownGraph<std::uint64_t>;
  std::vector<std::vector<std::uint64_t>> orders;
  for (const unsigned threads : {1U, 2U, 8U}) {
    Workers workers(threads);
    Graph grown;
    grown.add(0);
    const auto expand = [&](Node k, Graph::Expansion& found) {
      const std::uint64_t state = grown.state(k);
      if (state >= dead_ends) return;
      const std::uint64_t first = state / ring * ring;
      for (const std::uint64_t next : {state + 1, state * 7 + 3}) found.step(first + next % ring);
      if (first < 11 * ring) found.step(state + ring);
      found.step(dead_ends + state);
    };
    const auto no_limit = [](std::size_t, std::size_t) { return std::optional<StopReason>(); };
    REQUIRE(!grown.follow(workers, expand, no_limit));
    REQUIRE(grown.size() == 24 * ring);
    const auto components =
        strong_components(grown.graph(), std::vector<bool>(grown.size(), true), workers);
    std::map<std::uint64_t, Node> least;  // by ring, or dead end
    std::size_t wrong = 0;
    orders.emplace_back();
    for (Node k = 0; k < grown.size(); ++k) {
      const std::uint64_t state = orders.back().emplace_back(grown.state(k));
      const Node first =
          least.try_emplace(state < dead_ends ? state / ring : state, k).first->second;
      if (components[k] != first || grown.way_to(k).size() != grown.depth(k) + 1) ++wrong;
    }
    CHECK(wrong == 0);
    CHECK((orders.back() == orders.front()));
  }
}

}  // namespace scrutineer::test
