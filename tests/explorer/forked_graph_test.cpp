#include "explorer/graph/forked_graph.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <random>

namespace scrutineer::test {
namespace {

struct ForkedStep {
  std::vector<StepGraph::Node> ends;
  bool is_setback = false;
};
using ForkedSteps = std::vector<std::vector<ForkedStep>>;  // by state; state 0 is the goal

// Whether every run reaches the goal if state k takes the step that bit k of `choices` names. No
// run goes round for ever through forks without a setback.
bool always_arrives(const ForkedSteps& all, unsigned choices, const std::vector<bool>& is_hopeful,
                    StepGraph::Node begin) {
  std::vector<const ForkedStep*> way;
  std::vector<StepGraph::Node> states;
  const std::function<bool(StepGraph::Node)> arrives = [&](StepGraph::Node k) {
    if (k == 0 || !is_hopeful[k]) return k == 0;
    const auto round = way.begin() + (std::ranges::find(states, k) - states.begin());
    if (round != way.end()) {
      return std::none_of(round, way.end(), [](auto* step) { return step->is_setback; }) &&
             std::any_of(round, way.end(), [](auto* step) { return step->ends.size() > 1; });
    }
    states.push_back(k);
    way.push_back(&all[k][(choices >> k & 1U) % all[k].size()]);
    const bool is_sure = std::ranges::all_of(way.back()->ends, arrives);
    states.pop_back();
    way.pop_back();
    return is_sure;
  };
  return arrives(begin);
}

}  // namespace

TEST_CASE("forked graph: a way is sure if some choice of steps always arrives") {
  std::mt19937 random(42);  // NOLINT(cert-msc32-c,cert-msc51-cpp): the same in every run
  int only_by_luck = 0;
  for (int round = 0; round < 1500; ++round) {
    const auto size = static_cast<StepGraph::Node>(2 + random() % 5);
    const auto any = [&] { return static_cast<StepGraph::Node>(random() % size); };
    ForkedSteps all(size);
    StepGraph graph;
    StepGraph with_all_ends;
    ForkedGraph::Forks forks;
    ForkedGraph::Setbacks setbacks;
    for (StepGraph::Node from = 0; from < size; ++from) {
      std::vector<StepGraph::Step> steps;
      std::vector<StepGraph::Step> ends;
      for (auto task = static_cast<StepGraph::Task>(1 + random() % 2); task > 0; --task) {
        steps.push_back({any(), false, false, task});
        ends.push_back(steps.back());
        all[from].push_back({{steps.back().to}, random() % 2 == 0});
        if (all[from].back().is_setback) setbacks.emplace_back(from, task);
        if (random() % 2 == 0) continue;
        ends.push_back({any(), false, false, task});
        all[from].back().ends.push_back(ends.back().to);
        forks[{from, steps.back()}] = {ends.back().to};
      }
      graph.add(steps);
      with_all_ends.add(ends);
    }
    graph.close();
    with_all_ends.close();
    const ForkedGraph forked(graph, forks, setbacks);
    std::vector<bool> goal(size);
    goal[0] = true;
    const std::vector<bool> sure = forked.surely_leading_to(goal);
    const std::vector<bool> possible = with_all_ends.leading_to(goal);
    CHECK(forked.all().leading_to(goal) == possible);
    for (StepGraph::Node from = 0; from < size; ++from) {
      bool has_choice = false;
      for (unsigned choices = 0; choices < 1U << size && !has_choice; ++choices) {
        has_choice = always_arrives(all, choices, possible, from);
      }
      CHECK(sure[from] == has_choice);
      only_by_luck += possible[from] && !sure[from] ? 1 : 0;
    }
  }
  CHECK(only_by_luck > 100);
}

}  // namespace scrutineer::test
