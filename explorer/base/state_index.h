// A set of states that numbers them in the order of insertion: what analyses after a search use.
//
// Open addressing over positions, whole states are compared; see `object_store.h` and
// `line_table.h` for the visited set proper, which has to be smaller and shared.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "explorer/base/state_hash.h"

namespace scrutineer {

/// Fewer than 2^32 - 1 states. Several threads may read at once.
template <class State>
class StateIndex {
 public:
  static constexpr std::uint32_t none = ~std::uint32_t{0};

  [[nodiscard]] std::size_t size() const { return states_.size(); }
  [[nodiscard]] const State& operator[](std::size_t position) const { return states_[position]; }
  [[nodiscard]] auto begin() const { return states_.begin(); }
  [[nodiscard]] auto end() const { return states_.end(); }

  /// The position of `state`, or `none`.
  [[nodiscard]] std::uint32_t find(const State& state) const {
    return slots_.empty() ? none : slots_[slot_of(state, hash_of(state))].position;
  }
  [[nodiscard]] bool contains(const State& state) const { return find(state) != none; }

  /// The position of `state`, and whether it is new.
  template <class Given = State>
  std::pair<std::uint32_t, bool> insert(Given&& state) {
    if (states_.size() * 2 >= slots_.size()) grow();
    const std::uint32_t hash = hash_of(state);
    Slot& slot = slots_[slot_of(state, hash)];
    if (slot.position != none) return {slot.position, false};
    slot = {static_cast<std::uint32_t>(states_.size()), hash};
    states_.push_back(std::forward<Given>(state));
    return {slot.position, true};
  }

 private:
  // The hash spares a probe the look at another state, which is seldom in the cache.
  struct Slot {
    std::uint32_t position = none, hash = 0;
  };

  [[nodiscard]] static std::uint32_t hash_of(const State& state) {
    return static_cast<std::uint32_t>(state_hash(state));
  }

  // Where `state` is, or could be put.
  [[nodiscard]] std::size_t slot_of(const State& state, std::uint32_t hash) const {
    const std::size_t mask = slots_.size() - 1;
    std::size_t k = hash & mask;
    while (slots_[k].position != none &&
           (slots_[k].hash != hash || !is_same_state(states_[slots_[k].position], state)))
      k = (k + 1) & mask;
    return k;
  }

  void grow() {
    std::vector<Slot> more(slots_.empty() ? 16 : slots_.size() * 2);
    for (const Slot& one : slots_) {
      if (one.position == none) continue;
      std::size_t k = one.hash & (more.size() - 1);
      while (more[k].position != none) k = (k + 1) & (more.size() - 1);
      more[k] = one;
    }
    slots_ = std::move(more);
  }

  std::vector<State> states_;
  std::vector<Slot> slots_;  // a power of two; at most half of them are used
};

}  // namespace scrutineer
