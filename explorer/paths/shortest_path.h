// The way to a state: first predecessors, derived again level by level.
//
// Idea: no parent pointers are stored. A state of level k has a predecessor in level k-1, found by
// expanding that level again; of all predecessors the first is taken, and of its actions the first:
// that is how the search found the state (`sleep_sets.h` says why this is the least in the order of
// actions). Where a level has no such order, the least state is taken. The search notes for
// each round where its new states begin, so only that round is expanded again. States that come
// from a checkpoint, or are not packed, cost one more expansion of their levels. Rejected: a parent
// pointer a state (4 to 8 bytes each, for something that is needed once), and paths kept with the
// frontier (a peer does: 900 bytes a state).
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "explorer/base/state_index.h"
#include "explorer/base/workers.h"
#include "explorer/path.h"
#include "explorer/store/state_store.h"
#include "model/transition_system.h"
#include "properties/property.h"

namespace scrutineer {

namespace detail {

template <class Model>
struct Predecessor {
  typename Model::State state;
  std::uint64_t place;  // in its level; 0 where states have none
  bool operator<(const Predecessor& other) const {
    return place != other.place ? place < other.place : state < other.state;
  }
};

// The least action that leads from `state` to the class of `target`.
template <class Model, class State = typename Model::State, class Action = typename Model::Action>
std::optional<Action> action_between(const Model& model, const State& state, const State& target) {
  std::optional<Action> least;
  visit_successors(model, state, [&](const Action& action, const State& next) {
    if (representative_of(model, next) == target && (!least || action < *least)) least = action;
  });
  return least;
}

template <class Model>
std::optional<Predecessor<Model>> first_predecessor(const Model& model,
                                                    const StateStore<typename Model::State>& store,
                                                    Workers& workers, std::size_t level,
                                                    const Predecessor<Model>& target,
                                                    std::span<const Origin> origins) {
  using State = typename Model::State;
  std::vector<SlabRange> slabs = own_slabs(store, level);
  if constexpr (has_places<State>) {
    const std::uint64_t begin = store.level_begin(level);
    const std::uint64_t position = store.level_begin(level + 1) + target.place;
    const auto later = std::ranges::upper_bound(origins, position, {}, &Origin::first_new);
    std::erase_if(slabs, [&](const SlabRange& slab) {
      if (later == origins.begin()) return false;
      return begin + slab.to <= later[-1].from || begin + slab.from >= later[-1].to;
    });
  }
  std::vector<Predecessor<Model>> found;
  std::mutex finding;
  workers.for_each_index(slabs.size(), store.level_size(level) > 2048, [&](std::size_t k) {
    std::optional<Predecessor<Model>> first;
    std::uint64_t next = slabs[k].from;
    store.for_each_of_level(level, slabs[k].from, slabs[k].to, [&](const State& state) {
      const std::uint64_t place = has_places<State> ? next++ : 0;
      if (first && (has_places<State> || first->state < state)) return;
      if (action_between(model, state, target.state)) first = {state, place};
    });
    const std::lock_guard lock(finding);
    if (first) found.push_back(*std::move(first));
  });
  if constexpr (has_places<State>) found = store.ranks().joined(std::move(found));
  if (found.empty()) return std::nullopt;
  return *std::min_element(found.begin(), found.end());
}

}  // namespace detail

/// The canonical shortest path to `target`, a state of `level`; empty if the store's levels do
/// not lead there (a fault of the search or of the model, R1). Uses `workers`; one call at a time.
/// In a model with representatives the path is one of representatives: see `concrete_path`.
/// With the target's `place` and the search's `origins` it finds the same path sooner. Collective.
template <class Model>
std::optional<Path<Model>> shortest_path(const Model& model,
                                         const StateStore<typename Model::State>& store,
                                         Workers& workers, typename Model::State target,
                                         std::size_t level, std::uint64_t place = 0,
                                         std::span<const Origin> origins = {}) {
  Path<Model> path;
  detail::Predecessor<Model> here{std::move(target), place};
  for (; level > 0; --level) {
    auto before = detail::first_predecessor(model, store, workers, level - 1, here, origins);
    if (!before) return std::nullopt;
    auto action = *detail::action_between(model, before->state, here.state);
    path.steps.emplace_back(std::move(action), std::move(here.state));
    here = *std::move(before);
  }
  std::reverse(path.steps.begin(), path.steps.end());
  path.initial = std::move(here.state);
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

// -------------------------------------------------------------------------------------------------
// All shortest ways to what a property forbids (or wants to see): which states lie on one.
//
// Idea: a state k steps from the initial ones is on a shortest path of length L to a violation if
// and only if it is in level k of the search and has a successor in level k+1 that is on one. So
// the levels are walked once, backward from all violating states of level L, and each is thinned
// out to the states that lead on. It costs one more expansion of the levels below L, in parallel.
//
// A step invariant ends with a step instead of a state: level L-1 is thinned out to the states
// with a violating step.
//
// In a model with representatives (R7) the levels hold representatives, and so does the result. A
// state as it is, k steps from the initial ones, is on a shortest path if and only if its
// representative is in level k here: shortest distances are those of classes. `tidiest_path.h`
// walks forward over such states.
//
// Rejected: keeping edges (the walk forward finds those that are real); predecessors of the
// search's finding only (a level may have other violating states, by nearer ways to tell).

/// The states on shortest paths, by steps from an initial state.
template <class State>
struct ShortestGraph {
  std::size_t length = 0;  // steps of the paths
  /// Levels 0 to `length`; of a step invariant to `length` - 1, whose states have the last step.
  std::vector<StateIndex<State>> levels;
};

struct GraphLimits {
  Deadline deadline = {};
  std::uint64_t states_max = 1'000'000;
};

/// Whether `state` decides the property: it violates the invariant, or is a witness.
template <class State>
[[nodiscard]] bool is_decided_by(const Property<State>& property, const State& state) {
  return property.holds(state) == (property.kind == PropertyKind::reachable);
}

namespace detail {

// The states of a level that are wanted; empty if there are more than `room`.
template <class State>
std::optional<StateIndex<State>> wanted_of_level(const StateStore<State>& store, Workers& workers,
                                                 std::size_t level, std::uint64_t room,
                                                 const GraphLimits& limits,
                                                 FunctionRef<bool(const State&)> is_wanted) {
  const std::vector<SlabRange> slabs = own_slabs(store, level);
  std::vector<std::vector<State>> wanted(slabs.size());
  std::atomic<std::uint64_t> total{0};
  workers.for_each_index(slabs.size(), store.level_size(level) > 1024, [&](std::size_t k) {
    if (total.load(std::memory_order_relaxed) > room || limits.deadline.is_reached()) return;
    store.for_each_of_level(level, slabs[k].from, slabs[k].to, [&](const State& state) {
      if (is_wanted(state)) wanted[k].push_back(state);
    });
    total.fetch_add(wanted[k].size(), std::memory_order_relaxed);
  });
  Ranks& ranks = store.ranks();
  std::uint64_t count = 0;
  for (const auto one : ranks.joined<std::uint64_t>({total.load()})) count += one;
  if (ranks.any(count > room || limits.deadline.is_reached())) return std::nullopt;
  std::vector<State> all;
  for (auto& part : wanted) {
    for (State& state : std::exchange(part, {})) all.push_back(std::move(state));
  }
  if constexpr (has_places<State>) all = ranks.joined(std::move(all));
  StateIndex<State> index;
  for (const State& state : all) index.insert(state);
  return index;
}

// Whether some successor of `state` passes `test(next)`.
template <class Model, class Test>
bool any_successor(const Model& model, const typename Model::State& state, const Test& test) {
  bool any = false;
  visit_successors(model, state,
                   [&](const typename Model::Action&, const typename Model::State& next) {
                     any = any || test(next);
                   });
  return any;
}

}  // namespace detail

/// The states on paths of `length` steps that decide `property`, where none shorter does (the
/// length of the search's finding). REQUIRES: every state of level `length` was found, and every
/// one below it. Empty if more than `limits.states_max` states are on such paths, or at the
/// deadline. Throws std::bad_alloc, and what model and property throw. Collective: every rank gets
/// the whole graph.
template <class Model>
std::optional<ShortestGraph<typename Model::State>> shortest_graph(
    const Model& model, const StateStore<typename Model::State>& store, Workers& workers,
    const Property<typename Model::State>& property, std::size_t length,
    const GraphLimits& limits) {
  using State = typename Model::State;
  ShortestGraph<State> graph;
  graph.length = length;
  std::uint64_t room = limits.states_max;
  const auto add = [&](std::size_t level, FunctionRef<bool(const State&)> is_wanted) {
    auto wanted = detail::wanted_of_level<State>(store, workers, level, room, limits, is_wanted);
    if (!wanted) return false;
    room -= wanted->size();
    graph.levels.push_back(*std::move(wanted));
    return true;
  };
  std::size_t level = length;
  if (property.kind == PropertyKind::step_invariant) {
    const bool fits = add(--level, [&](const State& state) {
      return detail::any_successor(
          model, state, [&](const State& next) { return !property.holds_on_step(state, next); });
    });
    if (!fits) return std::nullopt;
  } else {
    const auto decides = [&](const State& state) { return is_decided_by(property, state); };
    if (!add(level, decides)) return std::nullopt;
  }
  while (level > 0) {
    const bool fits = add(--level, [&](const State& state) {
      return detail::any_successor(model, state, [&](const State& next) {
        return graph.levels.back().contains(representative_of(model, next));
      });
    });
    if (!fits) return std::nullopt;
  }
  std::reverse(graph.levels.begin(), graph.levels.end());
  return graph;
}

}  // namespace scrutineer
