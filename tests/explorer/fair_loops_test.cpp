#include "explorer/graph/step_graph.h"

#include <doctest/doctest.h>

#include <random>

namespace scrutineer::test {
namespace {

using Node = StepGraph::Node;
using Step = StepGraph::Step;

using TaskSet = std::uint64_t;  // bit k is task k

constexpr StepGraph::Task aging = 2;

struct Toy {
  std::vector<std::vector<Step>> steps;
  std::vector<TaskSet> ready;
  std::vector<bool> inside, sought;
  StepGraph graph = {};
  std::vector<Node> components = {};

  LoopQuestion question() {
    graph = {};
    for (std::size_t k = 0; k < steps.size(); ++k) {
      std::vector<StepGraph::Ready> tasks;
      for (StepGraph::Task task = 0; task < 64; ++task) {
        if (((ready[k] >> task) & 1U) != 0) tasks.push_back({task});
      }
      graph.add(inside[k] ? steps[k] : std::vector<Step>{}, tasks);
    }
    graph.close();
    Workers workers(1);
    components = strong_components(graph, inside, workers);
    return {graph, components, sought, [](StepGraph::Task task) { return task == aging; }};
  }
};

// Those that are not waited for after it.
TaskSet done_by(const Step& step) {
  const TaskSet own = step.task == StepGraph::no_task ? 0 : TaskSet{1} << step.task;
  return own | (step.is_shift ? TaskSet{1} << aging : 0);
}

// Whether the loop through all of these states and the steps between them is one, and fair; by the
// definition.
bool is_fair(const Toy& toy, unsigned some) {
  const std::size_t size = toy.steps.size();
  const auto is_in = [&](std::size_t k) { return ((some >> k) & 1U) != 0 && toy.inside[k]; };
  std::vector<std::vector<bool>> leads(size, std::vector<bool>(size));
  TaskSet waiting = ~TaskSet{0};
  bool has_sought = false;
  for (std::size_t from = 0; from < size; ++from) {
    if (((some >> from) & 1U) == 0) continue;
    if (!toy.inside[from]) return false;
    waiting &= toy.ready[from];
    has_sought = has_sought || toy.sought[from];
  }
  for (std::size_t from = 0; from < size; ++from) {
    for (const Step& step : toy.steps[from]) {
      if (!is_in(from) || !is_in(step.to)) continue;
      leads[from][step.to] = true;
      has_sought = has_sought || step.is_marked;
      waiting &= ~done_by(step);
    }
  }
  for (std::size_t via = 0; via < size; ++via) {
    for (std::size_t from = 0; from < size; ++from) {
      for (std::size_t to = 0; to < size; ++to) {
        if (leads[from][via] && leads[via][to]) leads[from][to] = true;
      }
    }
  }
  for (std::size_t from = 0; from < size; ++from) {
    for (std::size_t to = 0; to < size; ++to) {
      if (is_in(from) && is_in(to) && !leads[from][to]) return false;
    }
  }
  return some != 0 && waiting == 0 && has_sought;
}

Toy random_toy(std::mt19937& random) {
  Toy toy;
  const std::size_t size = 1 + random() % 7;
  for (std::size_t from = 0; from < size; ++from) {
    auto& steps = toy.steps.emplace_back();
    for (std::size_t k = random() % 4; k > 0; --k) {
      const std::size_t task = random() % 5;
      steps.push_back({static_cast<Node>(random() % size), random() % 6 == 0, random() % 6 == 0,
                       task < 3 ? static_cast<StepGraph::Task>(task) : StepGraph::no_task});
    }
    const auto some_tasks = random() % 8;
    toy.ready.push_back(some_tasks | random() % 8);
    toy.inside.push_back(random() % 8 != 0);
    toy.sought.push_back(random() % 3 == 0);
  }
  return toy;
}

}  // namespace

TEST_CASE("fair loops: one in which somebody waits for ever is none") {
  // 0 ⇄ 1 → 2, where task 0 leads from 1 to 2 only.
  Toy toy{
      {{{1}}, {{0}, {2, false, false, 0}}, {}}, {1, 1, 0}, {true, true, true}, {true, true, true}};
  CHECK(fair_loops(toy.question()) == std::vector<bool>{false, false, false});
  toy.ready[0] = 0;  // now it does not stay ready
  CHECK(fair_loops(toy.question()) == std::vector<bool>{true, true, false});
  toy.sought = {false, false, true};  // and what is sought is not on it
  CHECK(fair_loops(toy.question()) == std::vector<bool>{false, false, false});
  toy.steps[0][0].is_marked = true;
  CHECK(bool(fair_loops(toy.question())[0]));
}

TEST_CASE("fair loops: a message that is always young is another one after a shift") {
  Toy toy{{{{1}}, {{0}}}, {1U << aging, 1U << aging}, {true, true}, {true, true}};
  CHECK_FALSE(bool(fair_loops(toy.question())[0]));
  toy.steps[1][0].is_shift = true;
  CHECK(bool(fair_loops(toy.question())[0]));
  toy.ready = {1, 1};  // an old one stays what it is
  CHECK_FALSE(bool(fair_loops(toy.question())[0]));
}

TEST_CASE("fair loops: beyond ten demands a round is not said to be the shortest") {
  for (const StepGraph::Task demands : {StepGraph::Task{9}, StepGraph::Task{20}}) {
    Toy toy{{{}}, {(TaskSet{1} << demands) - 1}, {true}, {true}};
    for (StepGraph::Task task = 0; task < demands; ++task)
      toy.steps[0].push_back({0, false, false, task});
    const FairRound round = fair_round(toy.question(), 0);
    CHECK(round.steps.size() == demands);
    CHECK(round.is_shortest == (demands < 10));
  }
}

TEST_CASE("fair loops: the way around does what waits, and is the shortest such") {
  // A ring of four states; task 0 is done on a detour at 1, task 1 by a step to the state itself.
  Toy toy{{{{1}}, {{2}, {3, false, false, 0}}, {{0}, {2, false, false, 1}}, {{1}}},
          {3, 3, 3, 3},
          {true, true, true, true},
          {false, false, false, false}};
  const std::vector<Step> round = fair_round(toy.question(), 0).steps;
  CHECK(round == std::vector<Step>{{1}, {3, false, false, 0}, {1}, {2}, {2, false, false, 1}, {0}});
  Toy still{{{}}, {0}, {true}, {true}};
  CHECK(fair_round(still.question(), 0).steps.empty());
}

TEST_CASE("fair loops: 600 random graphs have those that their definition finds one by one") {
  std::mt19937 random(17);  // NOLINT(cert-msc32-c,cert-msc51-cpp): the same in every run
  int found = 0;
  for (int k = 0; k < 600; ++k) {
    Toy toy = random_toy(random);
    const LoopQuestion asked = toy.question();
    const std::size_t size = toy.steps.size();
    std::vector<bool> expected(size);
    for (unsigned some = 1; some < (1U << size); ++some) {
      if (!is_fair(toy, some)) continue;
      for (std::size_t one = 0; one < size; ++one) {
        expected[one] = expected[one] || ((some >> one) & 1U) != 0;
      }
    }
    const std::vector<bool> loops = fair_loops(asked);
    for (Node one = 0; one < size; ++one) {
      REQUIRE(loops[one] == bool(expected[one]));
      if (!loops[one]) continue;
      ++found;

      TaskSet waiting = ~TaskSet{0};
      bool has_sought = false;
      Node at = one;
      for (const Step& step : fair_round(asked, one).steps) {
        const auto steps = asked.graph.steps(at);
        REQUIRE(std::find(steps.begin(), steps.end(), step) != steps.end());
        REQUIRE(bool(toy.inside[step.to]));
        has_sought = has_sought || step.is_marked || toy.sought[at];
        waiting &= toy.ready[at];
        waiting &= ~done_by(step);
        at = step.to;
      }
      CHECK(at == one);
      CHECK(waiting == 0);
      CHECK(has_sought);
    }
  }
  CHECK(found > 200);
}

}  // namespace scrutineer::test
