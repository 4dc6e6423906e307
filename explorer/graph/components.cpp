#include "explorer/graph/components.h"

#include <algorithm>
#include <atomic>
#include <numeric>

#include <boost/graph/adjacency_list.hpp>
#include <boost/graph/strong_components.hpp>

namespace scrutineer {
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

}  // namespace scrutineer
