#include "explorer/graph/fair_loops.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>

namespace scrutineer {
namespace {

using Node = StepGraph::Node;
using Step = StepGraph::Step;
using Task = StepGraph::Task;

// Among the tasks: to pass what is sought.
constexpr Task seeking = StepGraph::no_task;

// What a loop through this state still has to do.
std::vector<Task> demands_in(const LoopQuestion& asked, Node state) {
  std::vector<Task> all = {seeking};
  for (const StepGraph::Ready& one : asked.graph.ready(state)) {
    if (one.task >= asked.first_demanded) all.push_back(one.task);
  }
  return all;
}

// Whether a loop that takes this step has met the demand.
bool meets(const LoopQuestion& asked, Node from, const Step& step, Task demand) {
  if (demand == seeking) return asked.sought[from] || step.is_marked;
  if (step.task == demand || (step.is_shift && asked.ages && asked.ages(demand))) return true;
  const auto ready = asked.graph.ready(from);
  const auto place = std::lower_bound(ready.begin(), ready.end(), StepGraph::Ready{demand});
  return place == ready.end() || place->task != demand ||
         (place->is_withheld && !asked.demands_withheld);
}

// Those that the loop through all of these states, a component, does not meet.
std::vector<Task> unmet_in(const LoopQuestion& asked, std::span<const Node> states,
                           std::vector<Task> demands) {
  for (const Node from : states) {
    for (const Step& step : asked.graph.steps(from)) {
      if (asked.components[step.to] != asked.components[from]) continue;
      std::erase_if(demands, [&](Task one) { return meets(asked, from, step, one); });
    }
    if (demands.empty()) break;
  }
  return demands;
}

// A shortest way that meets these few demands, and ends in `*end` if that is given; nothing if that
// takes too long to find. REQUIRES: there is one.
std::optional<std::vector<Step>> way_meeting(const LoopQuestion& asked, Node begin,
                                             std::span<const Task> demands, const Node* end) {
  constexpr std::size_t places_max = 4'000'000;
  struct Place {
    Step step;
    std::uint32_t met;
    std::uint32_t from;
  };
  const std::uint32_t all = (1U << demands.size()) - 1;
  std::vector<Place> places = {{{begin}, 0, 0}};
  std::unordered_map<Node, std::vector<bool>> known;  // by what is met
  for (std::uint32_t p = 0; demands.size() <= 1 || places.size() < places_max; ++p) {
    const Node from = places.at(p).step.to;
    for (const Step& step : asked.graph.steps(from)) {
      if (asked.components[step.to] != asked.components[begin]) continue;
      std::uint32_t met = places[p].met;
      for (std::size_t d = 0; d < demands.size(); ++d) {
        if (((met >> d) & 1U) == 0 && meets(asked, from, step, demands[d])) met |= 1U << d;
      }
      std::vector<bool>& seen = known.try_emplace(step.to, all + 1).first->second;
      if (seen[met]) continue;
      seen[met] = true;
      places.push_back({step, met, p});
      if (met != all || (end != nullptr && step.to != *end)) continue;
      std::vector<Step> way;
      for (std::size_t k = places.size() - 1; k != 0; k = places[k].from) {
        way.push_back(places[k].step);
      }
      std::reverse(way.begin(), way.end());
      return way;
    }
  }
  return std::nullopt;
}

}  // namespace

std::vector<bool> fair_loops(const LoopQuestion& asked) {
  const std::vector<Node>& components = asked.components;
  std::vector<Node> order(components.size());
  for (Node k = 0; k < order.size(); ++k) order[k] = k;
  std::sort(order.begin(), order.end(),
            [&](Node a, Node b) { return components[a] < components[b]; });
  std::vector<bool> is_on_loop(order.size());
  for (auto first = order.begin(), last = first; first != order.end(); first = last) {
    last = std::find_if(first, order.end(),
                        [&](Node k) { return components[k] != components[*first]; });
    if (!unmet_in(asked, {first, last}, demands_in(asked, *first)).empty()) continue;
    for (auto k = first; k != last; ++k) is_on_loop[*k] = true;
  }
  return is_on_loop;
}

FairRound fair_round(const LoopQuestion& asked, Node begin) {
  const auto is_inside = [&](Node k) { return asked.components[k] == asked.components[begin]; };
  const auto steps = asked.graph.steps(begin);
  FairRound round;
  if (std::none_of(steps.begin(), steps.end(), [&](const Step& s) { return is_inside(s.to); })) {
    return round;
  }
  std::vector<Node> states;
  for (Node k = 0; k < asked.graph.size(); ++k) {
    if (is_inside(k)) states.push_back(k);
  }
  std::vector<Task> open = demands_in(asked, begin);
  for (const Task one : unmet_in(asked, states, open)) std::erase(open, one);
  std::size_t at_once = 10;
  for (Node at = begin; round.steps.empty() || !open.empty() || at != begin;) {
    const std::size_t count = std::min(at_once, open.size());
    const bool is_last = count == open.size();
    const auto way = way_meeting(asked, at, {open.data(), count}, is_last ? &begin : nullptr);
    round.is_shortest = round.is_shortest && is_last && way;
    if (!way) at_once = count / 2;
    for (const Step& step : way.value_or(std::vector<Step>{})) {
      std::erase_if(open, [&](Task one) { return meets(asked, at, step, one); });
      at = step.to;
      round.steps.push_back(step);
    }
  }
  return round;
}

}  // namespace scrutineer
