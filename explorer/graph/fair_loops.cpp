#include "explorer/graph/fair_loops.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <utility>

#include <boost/graph/adjacency_list.hpp>
#include <boost/graph/strong_components.hpp>

namespace scrutineer {
namespace {

using Node = StepGraph::Node;
using Step = StepGraph::Step;

constexpr TaskSet passes_sought = TaskSet{1} << tasks_max;
constexpr TaskSet passes_mark = passes_sought << 1U;
constexpr TaskSet all_tasks = passes_sought - 1;

// What a loop has met once it takes this step: the tasks that do not wait in it, and what is
// sought.
TaskSet met_by(const LoopQuestion& asked, Node from, const Step& step) {
  TaskSet met = ~asked.ready[from] & all_tasks;
  if (step.task != StepGraph::no_task) met |= TaskSet{1} << step.task;
  if (asked.sought[from]) met |= passes_sought;
  if (step.is_marked) met |= passes_mark;
  return met;
}

template <class Visit>
void for_each_step_inside(const LoopQuestion& asked, const Visit& visit) {
  for (Node from = 0; from < asked.graph.size(); ++from) {
    if (!asked.inside[from]) continue;
    for (const Step& step : asked.graph.steps(from)) {
      if (asked.inside[step.to]) visit(from, step);
    }
  }
}

// A shortest way that meets all of this, and ends in `*end` if that is given. REQUIRES: there is
// one.
std::vector<Step> way_meeting(const LoopQuestion& asked, Node begin, TaskSet all, const Node* end) {
  struct Place {
    Step step;
    TaskSet met;
    std::size_t from;
  };
  std::vector<Place> places = {{{begin}, 0, 0}};
  std::set<std::pair<Node, TaskSet>> known;
  std::vector<Step> way;
  for (std::size_t p = 0; way.empty(); ++p) {
    const Node from = places.at(p).step.to;
    for (const Step& step : asked.graph.steps(from)) {
      if (!asked.inside[step.to]) continue;
      const TaskSet met = places[p].met | (met_by(asked, from, step) & all);
      if (!known.emplace(step.to, met).second) continue;
      places.push_back({step, met, p});
      if (met != all || (end != nullptr && step.to != *end)) continue;
      for (std::size_t k = places.size() - 1; k != 0; k = places[k].from) {
        way.push_back(places[k].step);
      }
      std::reverse(way.begin(), way.end());
      break;
    }
  }
  return way;
}

}  // namespace

std::vector<Node> fair_loops(const LoopQuestion& asked) {
  const std::size_t size = asked.graph.size();
  boost::adjacency_list<boost::vecS, boost::vecS, boost::directedS> steps(size);
  for_each_step_inside(asked,
                       [&](Node from, const Step& step) { boost::add_edge(from, step.to, steps); });
  std::vector<Node> component(size);
  if (size == 0) return component;
  const std::size_t count = boost::strong_components(
      steps,
      boost::make_iterator_property_map(component.begin(), boost::get(boost::vertex_index, steps)));
  std::vector<TaskSet> met(count);  // by the loop through all of it
  for_each_step_inside(asked, [&](Node from, const Step& step) {
    if (component[from] == component[step.to]) met[component[from]] |= met_by(asked, from, step);
  });
  for (Node& one : component) {
    const bool is_fair = (met[one] & all_tasks) == all_tasks && met[one] > all_tasks;
    one = is_fair ? one + 1 : 0;
  }
  return component;
}

std::vector<Step> fair_round(const LoopQuestion& asked, Node begin) {
  constexpr int met_at_once = 10;
  TaskSet any = 0;  // what some step meets, and what each one does
  TaskSet each = ~any;
  bool has_steps = false;
  for_each_step_inside(asked, [&](Node from, const Step& step) {
    any |= met_by(asked, from, step);
    each &= met_by(asked, from, step);
    has_steps = true;
  });
  std::vector<Step> round;
  if (!has_steps) return round;
  TaskSet open = any & ~each;
  Node at = begin;
  do {
    TaskSet next = 0;
    for (int k = 0; k < met_at_once; ++k) next |= (open & ~next) & -(open & ~next);  // the lowest
    for (const Step& step : way_meeting(asked, at, next, next == open ? &begin : nullptr)) {
      open &= ~met_by(asked, at, step);
      at = step.to;
      round.push_back(step);
    }
  } while (open != 0 || at != begin);
  return round;
}

}  // namespace scrutineer
