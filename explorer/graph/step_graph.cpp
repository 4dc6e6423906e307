#include "explorer/graph/step_graph.h"

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <numeric>
#include <optional>
#include <span>

#include <boost/graph/adjacency_list.hpp>
#include <boost/graph/strong_components.hpp>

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

namespace {

using BareGraph = boost::adjacency_list<boost::vecS, boost::vecS, boost::directedS>;

// Tarjan 1972. Gives each vertex the number of its component, and returns how many there are.
std::size_t number_components(const BareGraph& graph, std::vector<StepGraph::Node>& number) {
  number.resize(boost::num_vertices(graph));
  if (number.empty()) return 0;
  return boost::strong_components(graph, number.data());
}

class Components {
 public:
  using Node = StepGraph::Node;

  Components(const StepGraph& graph, std::vector<bool> inside, Workers& workers)
      : graph_(graph), workers_(workers), is_left_(std::move(inside)), least_(graph.size()) {
    std::iota(least_.begin(), least_.end(), Node{0});
  }

  std::vector<Node> found() && {
    constexpr int picks_max = 4;
    for (int pick = 0; pick < picks_max; ++pick) {
      const std::optional<Node> busiest = trim();
      if (!busiest) return std::move(least_);
      take_component_of(*busiest);
    }
    if (trim()) take_rest();
    return std::move(least_);
  }

 private:
  template <class Visit>
  void for_each_next(Node k, bool is_forward, const Visit& visit) const {
    const auto meet = [&](Node other) {
      if (other != k && is_left_[other]) visit(other);
    };
    if (is_forward) {
      for (const StepGraph::Step& step : graph_.steps(k)) meet(step.to);
    } else {
      for (const Node from : graph_.sources(k)) meet(from);
    }
  }

  // Returns the state with most ways through it, which is likely to be in a large component;
  // nothing if none is left.
  std::optional<Node> trim() {
    std::vector<std::uint32_t> in(graph_.size());
    std::vector<std::uint32_t> out(graph_.size());
    for (Node k = 0; k < graph_.size(); ++k) {
      if (is_left_[k]) for_each_next(k, true, [&](Node to) { ++out[k], ++in[to]; });
    }
    std::vector<Node> gone;
    const auto look_at = [&](Node k) {
      if (in[k] != 0 && out[k] != 0) return;
      is_left_[k] = false;
      gone.push_back(k);
    };
    for (Node k = 0; k < graph_.size(); ++k) {
      if (is_left_[k]) look_at(k);
    }
    while (!gone.empty()) {
      const Node k = gone.back();
      gone.pop_back();
      for_each_next(k, true, [&](Node to) { --in[to], look_at(to); });
      for_each_next(k, false, [&](Node from) { --out[from], look_at(from); });
    }
    std::optional<Node> busiest;
    const auto ways = [&](Node k) { return std::uint64_t{in[k]} * out[k]; };
    for (Node k = 0; k < graph_.size(); ++k) {
      if (is_left_[k] && (!busiest || ways(k) > ways(*busiest))) busiest = k;
    }
    return busiest;
  }

  [[nodiscard]] std::vector<std::atomic<bool>> reached_from(Node begin, bool is_forward) const {
    constexpr std::size_t a_piece = 256;
    std::vector<std::atomic<bool>> reached(graph_.size());
    reached[begin] = true;
    for (std::vector<Node> level = {begin}; !level.empty();) {
      std::vector<std::vector<Node>> next((level.size() + a_piece - 1) / a_piece);
      workers_.for_each_index(next.size(), true, [&](std::size_t p) {
        for (std::size_t k = p * a_piece; k < std::min(level.size(), (p + 1) * a_piece); ++k) {
          for_each_next(level[k], is_forward, [&](Node one) {
            if (!reached[one] && !reached[one].exchange(true)) next[p].push_back(one);
          });
        }
      });
      level.clear();
      for (const auto& some : next) level.insert(level.end(), some.begin(), some.end());
    }
    return reached;
  }

  void take_component_of(Node picked) {
    const auto after = reached_from(picked, true);
    const auto before = reached_from(picked, false);
    Node least = picked;
    for (Node k = 0; k < graph_.size(); ++k) {
      if (!after[k] || !before[k]) continue;
      least_[k] = least = std::min(least, k);
      is_left_[k] = false;
    }
  }

  void take_rest() {
    std::vector<Node> rest;
    std::vector<Node> place(graph_.size());
    for (Node k = 0; k < graph_.size(); ++k) {
      place[k] = static_cast<Node>(rest.size());
      if (is_left_[k]) rest.push_back(k);
    }
    BareGraph steps(rest.size());
    for (const Node k : rest) {
      for_each_next(k, true, [&](Node to) { boost::add_edge(place[k], place[to], steps); });
    }
    std::vector<Node> number;
    const std::size_t count = number_components(steps, number);
    std::vector<Node> least(count, StepGraph::never);
    for (const Node k : rest) {
      Node& first = least[number[place[k]]];
      least_[k] = first = std::min(first, k);
    }
  }

  const StepGraph& graph_;
  Workers& workers_;
  std::vector<bool> is_left_;  // its component is not known yet
  std::vector<Node> least_;
};

}  // namespace

std::vector<StepGraph::Node> strong_components(const StepGraph& graph,
                                               const std::vector<bool>& inside, Workers& workers) {
  return Components(graph, inside, workers).found();
}

GraphAnalysis analyse(const ReachedGraph& reached) {
  BareGraph graph(reached.states.size());
  std::vector<bool> leads_away(reached.states.size());
  for (const ReachedTransition& one : reached.transitions) {
    boost::add_edge(one.from, one.to, graph);
    if (one.from != one.to) leads_away[one.from] = true;
  }
  std::vector<StepGraph::Node> number;
  return {number_components(graph, number),
          static_cast<std::size_t>(std::count(leads_away.begin(), leads_away.end(), false))};
}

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
