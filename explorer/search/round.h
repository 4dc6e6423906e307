// One round of the search: a part of a level is expanded, then its successors are inserted.
//
// Idea: workers expand slabs of the frontier, each into a list of candidates of its own. The store
// then takes the lists in the order of the slabs (`store/record_store.h`), and the properties look
// at the states that were new. Where a model allows it, a slab is expanded in passes (`passes.h`).
//
// What it gives:
//   - no locks and no atomic operations on states;
//   - order: every state has the same place in every run, for any number of threads and ranks;
//   - locality: a level keeps the states of a slab together, whose successors often coincide
//     (`recent_states.h`).
// It costs a copy of each successor through memory, written and read in order. Rejected: a level in
// the order of shards, which scatters relatives (the filter then finds 2 % of what it finds now).
#pragma once

#include <cstddef>
#include <cstdint>

#include "explorer/search/passes.h"
#include "explorer/search/recent_states.h"
#include "explorer/search/slab.h"
#include "explorer/search/sleep_sets.h"
#include "explorer/store/state_store.h"

namespace scrutineer {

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
    if (store.keeps_sleep()) return expand_awake(model, store, level, from, to, slab);
  }
  if constexpr (HasSimplifier<Model>) {
    expand_in_passes(model, store, level, from, to, slab);
  } else {
    expand_all(model, store, level, from, to, slab);
  }
}

}  // namespace scrutineer
