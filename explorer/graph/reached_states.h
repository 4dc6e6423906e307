// The reached states and transitions of a search, out of its levels.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "explorer/base/state_hash.h"
#include "explorer/graph/reached_graph.h"
#include "explorer/store/state_store.h"
#include "model/transition_system.h"
#include "properties/property.h"

namespace scrutineer {

namespace detail {

// The names of those properties of this kind that `is_kept` denies, "a, b".
template <class State, class IsKept>
std::string violated_names(const std::vector<Property<State>>& properties, PropertyKind kind,
                           const IsKept& is_kept) {
  std::string names;
  for (const Property<State>& property : properties) {
    if (property.kind != kind || is_kept(property)) continue;
    names += (names.empty() ? "" : ", ") + property.name;
  }
  return names;
}

}  // namespace detail

/// Expands the stored states again, level by level. `is_exhausted`: the last level was expanded by
/// the search; otherwise its states are drawn without transitions, for the search took none. States
/// and transitions that violate one of `properties` say so. Empty if `stop_requested` was set
/// meanwhile.
template <class Model>
std::optional<ReachedGraph> reached_graph(
    const Model& model, const StateStore<typename Model::State>& store, std::uint64_t states_max,
    bool is_exhausted, const std::atomic<bool>* stop_requested = nullptr,
    const std::vector<Property<typename Model::State>>& properties = {}) {
  const auto is_to_stop = [&] { return stop_requested != nullptr && stop_requested->load(); };
  using State = typename Model::State;
  struct Hash {
    std::size_t operator()(const State& state) const {
      return static_cast<std::size_t>(state_hash(state));
    }
  };
  ReachedGraph reached;
  reached.states_reached = store.size();
  if (store.level_count() == 0) return reached;  // memory ran out before the first state
  std::unordered_map<State, std::size_t, Hash> positions;
  std::uint64_t left = states_max;
  for (std::size_t level = 0; level < store.level_count(); ++level) {
    const std::uint64_t count = std::min(left, store.level_size(level));
    left -= count;
    store.for_each_of_level(level, 0, count, [&](const State& state) {
      if (is_to_stop()) return;
      positions.emplace(state, reached.states.size());
      reached.states.push_back(
          {model.describe(state), static_cast<std::uint32_t>(level),
           detail::violated_names(properties, PropertyKind::invariant,
                                  [&](const auto& one) { return one.holds(state); })});
    });
  }
  const std::size_t expanded = store.level_count() - (is_exhausted ? 0 : 1);
  for (std::size_t level = 0; level < expanded; ++level) {
    store.for_each_of_level(level, 0, store.level_size(level), [&](const State& state) {
      if (is_to_stop()) return;
      const auto from = positions.find(state);
      if (from == positions.end()) return;
      visit_successors(model, state, [&](const typename Model::Action& action, const State& next) {
        const auto to = positions.find(representative_of(model, next));
        if (to == positions.end()) return;
        reached.transitions.push_back(
            {from->second, to->second, model.describe(action),
             detail::violated_names(properties, PropertyKind::step_invariant, [&](const auto& one) {
               return one.holds_on_step(state, next);
             })});
      });
    });
  }
  if (is_to_stop()) return std::nullopt;
  return reached;
}

}  // namespace scrutineer
