// How far states are from the goal, where that is not far.
//
// Idea: from most states one of a few ways leads there: somebody stands, and the others vote. So a
// way that a search has found is remembered, and tried first from the next state. If it leads there
// too, that state is no further away than the furthest so far, and that is all that is asked.
//
// Rejected: one graph of all that is a few steps away from any of them. It has some hundred states
// for each, and four servers with a partition have a hundred thousand.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "checks/safety/packed_check.h"
#include "explorer/base/small_search.h"

namespace scrutineer::served {

/// One thread.
class ShortWays {
 public:
  using Packed = PackedSpace::State;
  using Sink = std::function<void(const kit::PackedAction&, const Packed&)>;
  using Wanted = std::function<bool(const kit::PackedAction&)>;
  /// Calls the sink for those calm steps from a state that are wanted.
  using Steps = std::function<void(const Packed&, const Wanted&, const Sink&)>;

  /// `steps_max`: no way is longer; 0 for any number.
  ShortWays(Steps steps, std::function<bool(const Packed&)> has_goal, std::uint32_t steps_max)
      : steps_(std::move(steps)), has_goal_(std::move(has_goal)), steps_max_(steps_max) {}

  /// Whether a way was found. If not, there may be one all the same.
  bool has_way(const Packed& state) {
    if (follows_known(state, 0)) return true;
    // Where one search fails, others are likely to; and each takes long.
    if (has_failed_) return false;
    const auto way = nearest(steps_, has_goal_, state, steps_max_);
    has_failed_ = !way;
    if (way) remember(*way);
    return way.has_value();
  }
  /// The greatest distance of the states that had a way.
  [[nodiscard]] std::uint32_t steps_at_most() const { return steps_at_most_; }

  /// A shortest way of one step or more, if the nearest states have the goal.
  [[nodiscard]] static std::optional<std::vector<kit::PackedAction>> nearest(
      const Steps& steps, const std::function<bool(const Packed&)>& has_goal, const Packed& begin,
      std::uint32_t steps_max = 0) {
    constexpr std::size_t states_max = 50'000;
    SmallSearch<Packed, kit::PackedAction> search(begin);
    std::optional<Packed> found;
    while (!found && search.size() < states_max && search.next()) {
      if (steps_max > 0 && search.depth() == steps_max) break;
      steps(
          search.state(), [&](const kit::PackedAction&) { return !found; },
          [&](const kit::PackedAction& action, const Packed& next) {
            if (search.add(next, action) && has_goal(next)) found = next;
          });
    }
    if (!found) return std::nullopt;
    return search.actions_to(*found);
  }

 private:
  // Ways that begin alike share their first forks.
  struct Fork {
    std::map<kit::PackedAction, std::size_t> next;
    bool is_end = true;
  };

  [[nodiscard]] bool follows_known(const Packed& state, std::size_t place) const {
    const Fork& fork = forks_[place];
    if (fork.is_end && has_goal_(state)) return true;
    if (fork.next.empty()) return false;
    bool is_found = false;
    steps_(
        state,
        [&](const kit::PackedAction& action) { return !is_found && fork.next.contains(action); },
        [&](const kit::PackedAction& action, const Packed& next) {
          is_found = follows_known(next, fork.next.at(action));
        });
    return is_found;
  }

  void remember(const std::vector<kit::PackedAction>& way) {
    std::size_t place = 0;
    for (const kit::PackedAction& action : way) {
      const auto [next, is_new] = forks_[place].next.try_emplace(action, forks_.size());
      place = next->second;
      if (is_new) forks_.push_back({{}, false});
    }
    forks_[place].is_end = true;
    steps_at_most_ = std::max(steps_at_most_, static_cast<std::uint32_t>(way.size()));
  }

  Steps steps_;
  std::function<bool(const Packed&)> has_goal_;
  std::uint32_t steps_max_;
  std::vector<Fork> forks_{1};
  std::uint32_t steps_at_most_ = 0;
  bool has_failed_ = false;
};

}  // namespace scrutineer::served
