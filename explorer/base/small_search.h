// A breadth-first search on one thread, for the small questions around a check: is there a way
// from here, do two sets of rules ever differ, can this trace be shorter.
//
// The caller writes the loop, because each question has its own limits and its own successors:
//
//   SmallSearch<State, Action> search(first);
//   while (search.next()) {
//     for (const auto& [action, state] : steps_from(search.state())) search.add(state, action);
//   }
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "explorer/base/state_index.h"

namespace scrutineer {

template <class State, class Action = std::monostate>
class SmallSearch {
 public:
  explicit SmallSearch(const State& first) { add(first); }

  /// Adds a successor of the current state, or before `next` one more initial state. Returns
  /// whether the state is new.
  bool add(const State& state, std::optional<Action> action = {}) {
    if (!states_.insert(state).second) return false;
    const std::uint32_t steps = current_ ? depth() + 1 : 0;
    origins_.push_back({current_ ? expanded_ - 1 : 0, steps, std::move(action)});
    return true;
  }

  /// Makes the nearest state that was not expanded the current one. Returns false if none is left.
  bool next() {
    if (expanded_ == states_.size()) return false;
    current_.emplace(states_[expanded_++]);
    return true;
  }

  [[nodiscard]] const State& state() const { return *current_; }
  [[nodiscard]] std::uint32_t depth() const { return origins_[expanded_ - 1].depth; }
  [[nodiscard]] std::size_t size() const { return states_.size(); }
  [[nodiscard]] bool contains(const State& state) const { return states_.contains(state); }

  /// Returns the actions of a shortest path. REQUIRES: each state on it was added with its action.
  [[nodiscard]] std::vector<Action> actions_to(const State& state) const {
    std::vector<Action> actions;
    for (std::uint32_t k = states_.find(state); origins_[k].depth > 0; k = origins_[k].parent) {
      actions.push_back(*origins_[k].action);
    }
    std::reverse(actions.begin(), actions.end());
    return actions;
  }

 private:
  struct Origin {
    std::uint32_t parent;
    std::uint32_t depth;
    std::optional<Action> action;
  };

  StateIndex<State> states_;
  std::vector<Origin> origins_;
  std::uint32_t expanded_ = 0;
  std::optional<State> current_;  // a copy, since `add` may move the stored states
};

}  // namespace scrutineer
