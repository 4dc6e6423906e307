// States by number with the steps between them, and the question which of them lead where.
//
// Idea: "can it still come about?" is a walk backwards from the states where it has (CTL's EF). A
// state's steps are added together, so forwards they lie side by side; backwards they are sorted
// once.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

namespace scrutineer {

/// Filled by one thread, then immutable.
class StepGraph {
 public:
  using Node = std::uint32_t;
  static constexpr std::uint8_t no_task = 255;
  struct Step {
    Node to = 0;
    bool is_marked = false;       // whatever the owner means by it
    std::uint8_t task = no_task;  // see fair_loops.h
    auto operator<=>(const Step&) const = default;
  };

  /// The steps of the next state, from number 0 on.
  void add(std::vector<Step> steps) {
    std::sort(steps.begin(), steps.end());
    steps.erase(std::unique(steps.begin(), steps.end()), steps.end());
    steps_.insert(steps_.end(), steps.begin(), steps.end());
    ends_.push_back(steps_.size());
  }

  [[nodiscard]] std::size_t size() const { return ends_.size(); }
  /// REQUIRES: from < size().
  [[nodiscard]] std::span<const Step> steps(Node from) const {
    const std::size_t begin = from == 0 ? 0 : ends_[from - 1];
    return std::span(steps_).subspan(begin, ends_[from] - begin);
  }

  /// A shortest way to a state of which `is_end` is true, both included; empty if there is none.
  template <class Condition>
  [[nodiscard]] std::vector<Node> way(Node begin, const Condition& is_end) const {
    std::unordered_map<Node, Node> from = {{begin, begin}};
    std::vector<Node> order = {begin};
    for (std::size_t k = 0; k < order.size(); ++k) {
      if (is_end(order[k])) {
        std::vector<Node> way = {order[k]};
        while (way.back() != begin) way.push_back(from.at(way.back()));
        std::reverse(way.begin(), way.end());
        return way;
      }
      for (const Step& step : steps(order[k])) {
        if (from.emplace(step.to, order[k]).second) order.push_back(step.to);
      }
    }
    return {};
  }

  static constexpr std::uint32_t never = std::numeric_limits<std::uint32_t>::max();

  /// Of each state, how many steps it is away from the nearest marked one; `never` if no way leads
  /// there.
  [[nodiscard]] std::vector<std::uint32_t> steps_to(const std::vector<bool>& marked) const {
    std::vector<std::pair<Node, Node>> back;  // to, from
    back.reserve(steps_.size());
    for (Node from = 0; from < size(); ++from) {
      for (const Step& step : steps(from)) {
        if (step.to != from) back.emplace_back(step.to, from);
      }
    }
    std::sort(back.begin(), back.end());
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
      auto step = std::lower_bound(back.begin(), back.end(), std::pair(to, Node{0}));
      for (; step != back.end() && step->first == to; ++step) {
        meet(step->second, distances[to] + 1);
      }
    }
    return distances;
  }

  /// The states from which one of the marked ones is reached, these included.
  [[nodiscard]] std::vector<bool> leading_to(const std::vector<bool>& marked) const {
    std::vector<bool> leading;
    leading.reserve(size());
    for (const std::uint32_t distance : steps_to(marked)) leading.push_back(distance != never);
    return leading;
  }

 private:
  std::vector<Step> steps_;
  std::vector<std::size_t> ends_;  // by state: where its steps end
};

}  // namespace scrutineer
