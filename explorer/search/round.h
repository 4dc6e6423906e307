// One round of the search: a part of a level is expanded, then its successors are inserted.
//
// Idea: workers expand slabs of the frontier, each into a list of candidates of its own. The store
// then takes the lists in the order of the slabs (`store/record_store.h`), and the properties look
// at the states that were new. Where a model allows it, a slab is expanded in passes.
//
// What it gives:
//   - no locks and no atomic operations on states;
//   - order: every state has the same place in every run, for any number of threads and ranks;
//   - locality: a level keeps the states of a slab together, whose successors often coincide
//     (`slab.h`).
// It costs a copy of each successor through memory, written and read in order. Rejected: a level in
// the order of shards, which scatters relatives (the filter then finds 2 % of what it finds now).
#pragma once

#include <algorithm>
#include <bit>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "explorer/search/slab.h"
#include "explorer/search/sleep_sets.h"
#include "explorer/store/state_store.h"

namespace scrutineer {

// -------------------------------------------------------------------------------------------------
// The successors of a slab in passes, each of which leaves fewer of them.
//
// Idea: a representative costs more than all else, and most successors need none. Four in ten
// change nothing that matters, and a third of the others came a moment ago. But no processor can
// guess which, and each wrong guess throws away the look-ups that it had begun for the next
// successors. So each question is a pass over a list, which keeps or drops without a branch.
// (Databases select rows that way: Ross, "Selection Conditions in Main Memory", TODS 2004.) The
// order stays that of generation.
//
// Rejected: one function that takes a successor all the way. It is shorter, and
// `explorer/search/round.h` has it for models whose states may be costly to copy.

/// A packed model that finds a representative in two parts. The first is cheap, and a `simplifier`
/// of one thread does it for the successors of one state:
///   begin(parent)           comes first;
///   is_idle(next)           true only if `parent` represents `next`, and no property can tell the
///                           two apart;
///   simplify(next, simple)  writes a state with the same representative as `next`, and returns
///                           false if that state is idle.
/// The second part is `represent_simplified`, which returns how it has renamed the state. If such a
/// model is reduced and has sleep sets, `sleep_lists()` and `asleep_in` pass them on.
template <class Model>
concept HasSimplifier = requires(const Model& model, typename Model::State state) {
  { model.simplifier().is_idle(state) } -> std::same_as<bool>;
  model.represent_simplified(state);
};

/// A list that takes or refuses a value without a branch.
template <class T>
class Selection {
 public:
  /// Returns the place of the next value. Only `keep_if` adds what is written there.
  [[nodiscard]] __attribute__((always_inline)) T& spare() {
    if (size_ == capacity_) [[unlikely]]
      grow();
    return room_[size_].value;
  }
  void keep_if(bool is_wanted) { size_ += std::size_t{is_wanted}; }
  __attribute__((always_inline)) void add_if(bool is_wanted, const T& value) {
    spare() = value;
    keep_if(is_wanted);
  }
  /// Drops the states that the filter knows, and notes the others. The first loop fetches all of
  /// their entries at once. Any lists `beside` lose the values at the same places.
  template <class Filter>
  void drop_known(Filter& recent, auto&... beside) {
    places_.resize(room_.size());
    for (std::size_t k = 0, end = size_; k < end; ++k) places_[k] = recent.ask_for(room_[k].value);
    std::size_t kept = 0;
    for (std::size_t k = 0, end = size_; k < end; ++k) {
      const bool is_known = recent.note(room_[k].value, places_[k]);
      room_[kept] = room_[k];
      ((beside[kept] = beside[k]), ...);
      kept += std::size_t{!is_known};
    }
    size_ = kept;
    (beside.cut_to(kept), ...);
  }
  void cut_to(std::size_t size) { size_ = size; }
  void clear() { size_ = 0; }
  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] T& operator[](std::size_t k) { return room_[k].value; }

 private:
  struct alignas(std::min<std::size_t>(std::bit_ceil(sizeof(T)), 64)) Slot {  // in few cache lines
    T value;
  };
  __attribute__((noinline)) void grow() { room_.resize(capacity_ = 2 * size_ + 16); }

  std::vector<Slot> room_;
  std::vector<std::size_t> places_;
  std::size_t size_ = 0;
  std::size_t capacity_ = 0;
};

/// Collects the simplified successors of several states, and then stores their representatives.
template <HasSimplifier Model>
class SimplifiedSuccessors {
 public:
  using State = typename Model::State;

  SimplifiedSuccessors(const Model& model, bool sleeps) : model_(model), sleeps_(sleeps) {}

  [[nodiscard]] std::size_t size() const { return states_.size(); }
  /// This filter drops a successor before its representative is computed.
  [[nodiscard]] static auto& recent() { return recent_states<State, RecentUse::successors>(); }

  /// Adds the steps of `state` that its sleep list does not rule out.
  __attribute__((always_inline)) void add_awake(auto& simplifier, const State& state,
                                                const State& list,
                                                Selection<typename Model::Action>& actions,
                                                Selection<State>& steps) {
    const auto add = [&](std::size_t k) __attribute__((always_inline)) {
      const bool is_step = simplifier.simplify(steps[k], states_.spare());
      lists_.note_step(k, notes_.spare());
      states_.keep_if(is_step);
      notes_.keep_if(is_step);
    };
    // Only as many steps can sleep as a word has bits.
    const std::size_t masked = sleeps_ ? std::min<std::size_t>(steps.size(), 64) : 0;
    if (masked > 0) {
      const std::uint64_t all = ~std::uint64_t{0} >> (64 - masked);
      const std::uint64_t asleep = lists_.begin(state, list, {&actions[0], masked});
      for (std::uint64_t rest = all & ~asleep; rest != 0; rest &= rest - 1)
        add(static_cast<std::size_t>(std::countr_zero(rest)));
    }
    for (std::size_t k = masked; k < steps.size(); ++k) add(k);
  }

  void send(const StateStore<State>& store, auto& recent_representatives, Slab<Model>& slab) {
    states_.drop_known(recent(), notes_);
    for (std::size_t k = 0; k < size(); ++k)
      notes_[k].order = model_.represent_simplified(states_[k]);
    states_.drop_known(recent_representatives, notes_);
    for (std::size_t k = 0; k < size(); ++k) {
      if (sleeps_) {
        store.push(slab.successors, states_[k], model_.asleep_in(states_[k], lists_, notes_[k]));
      } else {
        store.push(slab.successors, states_[k]);
      }
    }
    states_.clear();
    notes_.clear();
    lists_.forget_notes();
  }

 private:
  using Lists = decltype(std::declval<const Model&>().sleep_lists());

  const Model& model_;
  bool sleeps_;
  Lists lists_ = model_.sleep_lists();
  Selection<State> states_;
  Selection<typename Lists::Note> notes_;  // Each state has one.
};

/// Expands the states of a level with ordinals [from, to) into `slab`.
template <HasSimplifier Model>
void expand_in_passes(const Model& model, const StateStore<typename Model::State>& store,
                      std::size_t level, std::uint64_t from, std::uint64_t to, Slab<Model>& slab) {
  using State = typename Model::State;
  using Action = typename Model::Action;
  constexpr std::size_t waiting_max = 64;  // they stay in the first-level cache
  const bool watches_steps = slab.watch.watches_steps();
  const bool has_representatives = is_reduced(model);
  const bool sleeps = store.keeps_sleep();
  auto& recent = recent_states<State, RecentUse::candidates>();
  recent.clear(to - from);
  auto simplifier = model.simplifier();
  Selection<Action> actions;
  Selection<State> steps;  // of one state; of several where they need no more than the filter
  SimplifiedSuccessors<Model> simplified(model, sleeps);
  if (has_representatives) simplified.recent().clear(to - from);

  const auto send_steps = [&] {
    steps.drop_known(recent);
    for (std::size_t k = 0; k < steps.size(); ++k) store.push(slab.successors, steps[k]);
    steps.clear();
  };
  std::uint64_t place = from;
  store.for_each_with_sleep(level, from, to, [&](const State& state, const State& list) {
    // The one hot call of the program: inlined wherever the model has a successor.
    const auto see = [&](const Action& action, const State& next) __attribute__((always_inline)) {
      ++slab.actions.at(model.kind(action));
      const bool is_step = !simplifier.is_idle(next);
      if (watches_steps || sleeps) actions.add_if(is_step, action);
      steps.add_if(is_step, next);
    };
    actions.clear();
    const std::size_t first = steps.size();
    simplifier.begin(state);
    model.for_each_successor(state, see);
    for (std::size_t k = 0; watches_steps && k < actions.size(); ++k) {
      slab.watch.see_step(state, place, actions[k], steps[first + k]);
    }
    ++slab.expanded;
    ++place;
    if (!has_representatives) {
      if (steps.size() >= waiting_max) send_steps();
      return;
    }
    simplified.add_awake(simplifier, state, list, actions, steps);
    steps.clear();
    if (simplified.size() >= waiting_max) simplified.send(store, recent, slab);
  });
  has_representatives ? simplified.send(store, recent, slab) : send_steps();
}

/// Expands the states of a level with ordinals [from, to) into `slab`. A self-loop is counted and
/// goes no further: it leads to a known state, and step invariants hold on it (see Property).
template <class Model>
void expand_all(const Model& model, const StateStore<typename Model::State>& store,
                std::size_t level, std::uint64_t from, std::uint64_t to, Slab<Model>& slab) {
  using State = typename Model::State;
  using Action = typename Model::Action;
  const bool watches_steps = slab.watch.watches_steps();
  const bool has_representatives = is_reduced(model);
  auto& recent = recent_states<State, RecentUse::candidates>();
  recent.clear(to - from);
  const auto send = [&](const State& next) {
    if (!recent.note(next)) store.push(slab.successors, next);
  };
  std::uint64_t place = has_places<State> ? from : 0;
  store.for_each_of_level(level, from, to, [&](const State& state) {
    // The one hot call of the program: inlined wherever the model has a successor.
    const auto see = [&](const Action& action, const State& next) __attribute__((always_inline)) {
      ++slab.actions.at(model.kind(action));
      if (is_same_state(state, next)) return;
      if (watches_steps) slab.watch.see_step(state, place, action, next);
      if (!has_representatives) return send(next);
      send(representative_of(model, next));
    };
    model.for_each_successor(state, see);
    ++slab.expanded;
    if (has_places<State>) ++place;
  });
}

/// The same, by the fastest way that the model has.
template <class Model>
void expand(const Model& model, const StateStore<typename Model::State>& store, std::size_t level,
            std::uint64_t from, std::uint64_t to, Slab<Model>& slab) {
  if constexpr (HasSleepSets<Model>) {
    if (store.keeps_sleep() && !(HasSimplifier<Model> && is_reduced(model)))
      return expand_awake(model, store, level, from, to, slab);
  }
  if constexpr (HasSimplifier<Model>) {
    expand_in_passes(model, store, level, from, to, slab);
  } else {
    expand_all(model, store, level, from, to, slab);
  }
}

}  // namespace scrutineer
