#include "explorer/graph/forked_graph.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <random>

namespace scrutineer::test {
namespace {

// By state and by step: all ends of the step.
using ForkedSteps = std::vector<std::vector<std::vector<StepGraph::Node>>>;

// Whether steps can be chosen that reach state 0 within `steps`, wherever they lead.
bool wins_within(const ForkedSteps& all, StepGraph::Node from, std::size_t steps) {
  const auto wins = [&](StepGraph::Node to) { return wins_within(all, to, steps - 1); };
  const auto helps = [&](const auto& ends) { return std::ranges::all_of(ends, wins); };
  return from == 0 || (steps > 0 && std::ranges::any_of(all[from], helps));
}

}  // namespace

TEST_CASE("forked graph: a fork helps if all its ends do, and harms if any does") {
  std::mt19937 random(42);  // NOLINT(cert-msc32-c,cert-msc51-cpp): the same in every run
  int only_by_luck = 0;
  for (int round = 0; round < 400; ++round) {
    const auto size = static_cast<StepGraph::Node>(2 + random() % 5);
    const auto any = [&] { return static_cast<StepGraph::Node>(random() % size); };
    ForkedSteps all(size);
    StepGraph graph;
    StepGraph with_all_ends;
    ForkedGraph::Forks forks;
    for (StepGraph::Node from = 0; from < size; ++from) {
      std::vector<StepGraph::Step> steps;
      std::vector<StepGraph::Step> ends;
      for (auto task = static_cast<StepGraph::Task>(random() % 3); task > 0; --task) {
        steps.push_back({any(), false, false, task});
        all[from].push_back({steps.back().to});
        ends.push_back(steps.back());
        if (random() % 2 == 0) continue;
        ends.push_back({any(), false, false, task});
        all[from].back().push_back(ends.back().to);
        forks[{from, steps.back()}] = {ends.back().to};
      }
      graph.add(steps);
      with_all_ends.add(ends);
    }
    graph.close();
    with_all_ends.close();
    const ForkedGraph forked(graph, forks);
    std::vector<bool> goal(size);
    goal[0] = true;
    const std::vector<bool> sure = forked.surely_leading_to(goal);
    const std::vector<bool> possible = forked.all().leading_to(goal);
    CHECK(possible == with_all_ends.leading_to(goal));
    for (StepGraph::Node from = 0; from < size; ++from) {
      CHECK(sure[from] == wins_within(all, from, size));
      only_by_luck += possible[from] && !sure[from] ? 1 : 0;
    }
  }
  CHECK(only_by_luck > 100);
}

}  // namespace scrutineer::test
