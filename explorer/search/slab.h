// What one worker makes of a part of the frontier.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

#include <boost/align/aligned_allocator.hpp>

#include "explorer/base/state_hash.h"
#include "explorer/search/property_watch.h"
#include "explorer/store/state_store.h"
#include "model/transition_system.h"

namespace scrutineer {

/// The successors of one slab of the frontier, and what was seen on the way.
template <class Model>
struct Slab {
  using Store = StateStore<typename Model::State>;

  typename Store::Candidates successors;
  std::vector<std::uint64_t> actions;  // by kind
  std::uint64_t expanded = 0;
  PropertyWatch<Model> watch;
  const StepFilter<Model>* step_filter = nullptr;  // null: step invariants see every step
};

// -------------------------------------------------------------------------------------------------
// A small filter for states that were generated a moment ago.
//
// Idea: relatives have common successors (two independent actions commute), and the log keeps
// relatives together, so that about half of all successors were seen within the same slab of the
// frontier. A direct-mapped array of the last states, small enough for the second-level cache,
// drops those before they cost a look-up in the visited set. It compares whole states: it may
// forget, but it never takes one state for another. It is cleared for each slab, so that what it
// drops does not depend on the threads; a small slab uses, and so clears, a part of it only.

template <std::size_t Count>
class RecentStates {
 public:
  /// Forgets everything, before the successors of so many states.
  void clear(std::uint64_t states) {
    constexpr std::uint64_t each = 16;
    const auto wanted = static_cast<std::size_t>(std::min(states, entries_max / each) * each);
    mask_ = std::bit_ceil(std::max(wanted, std::size_t{2})) - 1;
    // No entry may equal a state that belongs in its place. The zero state belongs in the first.
    entries_.assign(mask_ + 1, Words<Count>{});
    entries_[0].back() = 1;
    while (place_of(entries_[0]) == 0) ++entries_[0].back();
  }

  /// Whether `state` was noted since; notes it. REQUIRES: `clear` was called.
  [[nodiscard]] bool note(const Words<Count>& state) { return note(state, place_of(state)); }
  /// The same in two parts, so that the entry has time to come from the cache.
  [[nodiscard]] __attribute__((always_inline)) std::size_t ask_for(
      const Words<Count>& state) const {
    const std::size_t place = place_of(state);
    for (std::size_t w = 0; w < Count; w += 8) __builtin_prefetch(&entries_[place][w]);
    return place;
  }
  [[nodiscard]] __attribute__((always_inline)) bool note(const Words<Count>& state,
                                                         std::size_t place) {
    Words<Count>& entry = entries_[place];
    const bool is_known = is_same_state(entry, state);
    entry = state;
    return is_known;
  }

 private:
  static constexpr std::size_t bytes = std::size_t{1} << 17U;
  static constexpr std::uint64_t entries_max = std::bit_floor(bytes / sizeof(Words<Count>));

  // Wide states have few bits set, so adding their words loses little and saves most products.
  [[nodiscard]] __attribute__((always_inline)) std::size_t place_of(
      const Words<Count>& state) const {
    constexpr std::size_t lanes = std::min<std::size_t>(Count, 4);
    std::array<std::uint64_t, lanes> folded{};
    for (std::size_t w = 0; w < Count; ++w)
      folded[w % lanes] += std::rotl(state[w], static_cast<int>(w / lanes * 19));
    std::uint64_t sum = 0;
    for (std::size_t w = 0; w < lanes; ++w) {
      sum += detail::fold_multiply(folded[w], detail::hash_factor + 2 * w * detail::hash_seed);
    }
    return static_cast<std::size_t>(sum >> 24U) & mask_;
  }

  std::vector<Words<Count>, boost::alignment::aligned_allocator<Words<Count>, 64>> entries_;
  std::size_t mask_ = 0;  // of a place
};

/// For states of any type: remembers nothing.
struct NoRecentStates {
  void clear(std::uint64_t) {}
  template <class State>
  [[nodiscard]] bool note(const State&) const {
    return false;
  }
};

template <class State>
struct RecentStatesFor {
  using Type = NoRecentStates;
};
template <std::size_t Count>
struct RecentStatesFor<Words<Count>> {
  using Type = RecentStates<Count>;
};
template <class State>
using RecentStatesOf = typename RecentStatesFor<State>::Type;

/// What a filter is for: candidates for the store; or successors, before they are represented.
enum class RecentUse { candidates, successors };

/// The filter of the calling thread for one use.
template <class State, RecentUse>
[[nodiscard]] RecentStatesOf<State>& recent_states() {
  thread_local RecentStatesOf<State> recent;
  return recent;
}

}  // namespace scrutineer
