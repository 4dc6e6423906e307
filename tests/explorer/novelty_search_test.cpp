// The search by novelty, against a plain sequential one, on random graphs.
#include "explorer/hunt/novelty_search.h"

#include <doctest/doctest.h>

#include <set>

#include "tests/explorer/toy_models.h"

namespace scrutineer::test {
namespace {

// Each state shows three of `kinds` features.
Features shown_by(std::uint32_t state, std::uint64_t kinds) {
  Features features;
  for (std::uint64_t k = 0; k < 3; ++k) {
    features.push_back(state_hash(state_hash(3 * std::uint64_t{state} + k) % kinds));
  }
  return features;
}

std::vector<std::uint32_t> kept_by_plain_novelty(const GraphModel& graph, std::uint64_t kinds) {
  std::set<std::uint64_t> seen;
  const auto is_new = [&](std::uint32_t state) {
    const std::size_t before = seen.size();
    for (const std::uint64_t one : shown_by(state, kinds)) seen.insert(one);
    return seen.size() > before;
  };
  std::vector<std::uint32_t> kept = graph.initial;
  for (const std::uint32_t seed : kept) (void)is_new(seed);
  for (std::size_t k = 0; k < kept.size(); ++k) {
    for (const std::uint32_t next : graph.successors[kept[k]]) {
      if (is_new(next)) kept.push_back(next);
    }
  }
  return kept;
}

}  // namespace

TEST_CASE("novelty: any threads and batches keep the states of a sequential search, with paths") {
  for (unsigned seed = 1; seed <= 12; ++seed) {
    CAPTURE(seed);
    const GraphModel graph = random_graph(20'000, 2 + seed % 3, seed);
    const std::uint64_t kinds = std::uint64_t{20} << seed;
    Workers workers(1 + seed % 4);
    const auto list = [&](const auto*, const auto*, std::uint32_t state, Features& out) {
      out = shown_by(state, kinds);
    };
    NoveltySearch<GraphModel> search(graph, graph.initial, list, workers);
    std::vector<std::uint32_t> kept;
    const auto see = [&](const std::uint32_t*, const std::uint32_t& state) {
      kept.push_back(state);
      return true;
    };
    const auto fail = [](std::uint64_t, const std::exception_ptr&) { FAIL("a step threw"); };
    while (!search.is_over()) (void)search.advance(seed % 2 == 0 ? 7 : 100'000, see, fail);
    REQUIRE(kept == kept_by_plain_novelty(graph, kinds));
    CHECK(kept.size() > 10);
    const Path<GraphModel> path = search.path_to(kept.size() - 1);
    CHECK(state_after(path, path.steps.size()) == kept.back());
    for (std::size_t k = 0; k < path.steps.size(); ++k) {
      CHECK(graph.successors[state_after(path, k)][path.steps[k].first] == path.steps[k].second);
    }
  }
}

}  // namespace scrutineer::test
