// The way to a state: first predecessors, derived again level by level.
//
// Idea: no parent pointers are stored. A state of level k has a predecessor in level k-1, found by
// expanding that level again; of all predecessors the first is taken, and of its actions the first:
// that is how the search found the state (`sleep_sets.h` says why this is the least in the order of
// actions). Where a level has no such order, the least state is taken. The cost is at most one
// more expansion of all levels up to the state's, in parallel, and only when there is something
// to tell. Rejected: a parent pointer a state (4 to 8 bytes each, for something that is needed
// once), and paths kept with the frontier (a peer does: 900 bytes a state).
#pragma once

#include <algorithm>
#include <cstdint>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "explorer/base/workers.h"
#include "explorer/path.h"
#include "explorer/store/state_store.h"
#include "model/transition_system.h"

namespace scrutineer {

namespace detail {

template <class Model>
using Predecessor = std::pair<typename Model::State, typename Model::Action>;

template <class Model>
std::optional<Predecessor<Model>> first_predecessor(const Model& model,
                                                    const StateStore<typename Model::State>& store,
                                                    Workers& workers, std::size_t level,
                                                    const typename Model::State& target) {
  using State = typename Model::State;
  using Action = typename Model::Action;
  const auto action_from = [&](const State& state) {
    std::optional<Action> least;
    visit_successors(model, state, [&](const Action& action, const State& next) {
      if (representative_of(model, next) == target && (!least || action < *least)) least = action;
    });
    return least;
  };
  struct Found {
    std::uint64_t slab;  // its first place; 0 where states have none
    State state;
    bool operator<(const Found& other) const {
      return slab != other.slab ? slab < other.slab : state < other.state;
    }
  };
  const std::vector<SlabRange> slabs = own_slabs(store, level);
  std::vector<Found> found;
  std::mutex finding;
  workers.for_each_index(slabs.size(), store.level_size(level) > 2048, [&](std::size_t k) {
    std::optional<State> first;
    store.for_each_of_level(level, slabs[k].from, slabs[k].to, [&](const State& state) {
      if (first && (has_places<State> || *first < state)) return;
      if (action_from(state)) first = state;
    });
    const std::lock_guard lock(finding);
    if (first) found.push_back({has_places<State> ? slabs[k].from : 0, *std::move(first)});
  });
  if constexpr (has_places<State>) found = store.ranks().joined(std::move(found));
  if (found.empty()) return std::nullopt;
  const State& state = std::min_element(found.begin(), found.end())->state;
  return Predecessor<Model>{state, *action_from(state)};
}

}  // namespace detail

/// The canonical shortest path to `target`, a state of `level`; empty if the store's levels do
/// not lead there (a fault of the search or of the model, R1). Uses `workers`; one call at a time.
/// In a model with representatives the path is one of representatives: see `concrete_path`.
/// Collective.
template <class Model>
std::optional<Path<Model>> shortest_path(const Model& model,
                                         const StateStore<typename Model::State>& store,
                                         Workers& workers, typename Model::State target,
                                         std::size_t level) {
  Path<Model> path;
  for (; level > 0; --level) {
    auto before = detail::first_predecessor(model, store, workers, level - 1, target);
    if (!before) return std::nullopt;
    path.steps.emplace_back(std::move(before->second), std::move(target));
    target = std::move(before->first);
  }
  std::reverse(path.steps.begin(), path.steps.end());
  path.initial = std::move(target);
  return path;
}

/// A behaviour of the model along a path of representatives: of each state's successors in the
/// class of the next one the first is taken, so that names stay the same from step to step. Empty
/// if there is none (R7 is broken). A model without representatives gets its path back.
template <class Model>
std::optional<Path<Model>> concrete_path(const Model& model, const Path<Model>& path) {
  using State = typename Model::State;
  using Action = typename Model::Action;
  if constexpr (!HasRepresentative<Model>) return path;
  Path<Model> concrete;
  const auto initial = model.initial_states();
  const auto begin = std::find_if(initial.begin(), initial.end(), [&](const State& state) {
    return representative_of(model, state) == path.initial;
  });
  if (begin == initial.end()) return std::nullopt;
  concrete.initial = *begin;
  State state = *begin;
  for (const auto& represented : path.steps) {
    const State& target = represented.second;
    std::optional<std::pair<Action, State>> step;
    visit_successors(model, state, [&](const Action& action, const State& next) {
      if (!step && representative_of(model, next) == target) step.emplace(action, next);
    });
    if (!step) return std::nullopt;
    state = step->second;
    concrete.steps.push_back(*std::move(step));
  }
  return concrete;
}

}  // namespace scrutineer
