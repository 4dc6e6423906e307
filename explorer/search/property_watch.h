// Which properties are still open, and the least finding of each in the current level.
//
// A worker offers what it sees to a watch of its own; the watches are merged at the end of the
// round. Taking the least makes the outcome independent of who saw what first.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "explorer/base/bytes.h"
#include "explorer/search/result.h"
#include "model/transition_system.h"
#include "properties/property.h"

namespace scrutineer {

template <class Model>
class PropertyWatch {
 public:
  using State = typename Model::State;
  using Action = typename Model::Action;
  using Properties = std::vector<Property<State>>;

  /// Watches those of `properties` (which must outlive the watch) that have no finding yet.
  void reset(const Properties& properties, const std::vector<PropertyResult<Model>>& results) {
    state_properties_.clear();
    step_properties_.clear();
    found_.assign(properties.size(), std::nullopt);
    for (std::size_t p = 0; p < properties.size(); ++p) {
      if (results[p].finding || properties[p].holds_on_all_steps) continue;
      const bool is_step = properties[p].kind == PropertyKind::step_invariant;
      (is_step ? step_properties_ : state_properties_).push_back({p, &properties[p]});
    }
  }

  [[nodiscard]] bool watches_steps() const { return !step_properties_.empty(); }

  /// `place`: see Finding.
  void see_state(const State& state, std::uint64_t place) {
    for (const Watched& watched : state_properties_) {
      const bool is_witness = watched.property->kind == PropertyKind::reachable;
      if (watched.property->holds(state) != is_witness) continue;
      auto& least = found_[watched.index];
      if (least && std::tie(least->place, least->state) <= std::tie(place, state)) continue;
      least = Finding<Model>{state, std::nullopt, 0, place};
    }
  }

  void see_step(const State& before, std::uint64_t place, const Action& action,
                const State& after) {
    for (const Watched& watched : step_properties_) {
      if (watched.property->holds_on_step(before, after)) continue;
      offer(watched.index, {before, std::pair(action, after), 0, place});
    }
  }

  /// Takes over the findings of `other` that are less than one's own.
  void merge(const PropertyWatch& other) {
    for (std::size_t p = 0; p < other.found_.size(); ++p) {
      if (other.found_[p]) offer(p, *other.found_[p]);
    }
  }

  /// The same with one finding, of the property at place `p`.
  void offer(std::size_t p, const Finding<Model>& finding) {
    if (!found_[p] || is_less(finding, *found_[p])) found_[p] = finding;
  }

  /// The findings as the end of a message, and how another rank merges them.
  void write(Bytes& message) const {
    for (std::size_t p = 0; p < found_.size(); ++p) {
      if (!found_[p]) continue;
      message.put(p);
      message.put(found_[p]->state);
      message.put(found_[p]->place);
      message.put(found_[p]->step.has_value());
      if (!found_[p]->step) continue;
      message.put(found_[p]->step->first);
      message.put(found_[p]->step->second);
    }
  }
  void merge(ByteReader& in) {
    while (!in.is_at_end()) {
      const auto p = in.take<std::size_t>();
      Finding<Model> finding{in.take<State>(), std::nullopt, 0, in.take<std::uint64_t>()};
      if (in.take<bool>()) finding.step = std::pair{in.take<Action>(), in.take<State>()};
      offer(p, finding);
    }
  }

  [[nodiscard]] const std::optional<Finding<Model>>& found(std::size_t p) const {
    return found_[p];
  }

 private:
  struct Watched {
    std::size_t index;
    const Property<State>* property;
  };

  [[nodiscard]] static bool is_less(const Finding<Model>& a, const Finding<Model>& b) {
    return std::tie(a.place, a.state, a.step) < std::tie(b.place, b.state, b.step);
  }

  std::vector<Watched> state_properties_;
  std::vector<Watched> step_properties_;
  std::vector<std::optional<Finding<Model>>> found_;  // by property
};

// -------------------------------------------------------------------------------------------------
// Which steps a step invariant has to see.
//
// Idea: a step invariant holds on every step that changes nothing it reads (see Property), and most
// steps change no such thing: a term, a role. A model that knows beforehand which of its events may
// is asked for those alone. Without it, every step would have to be computed, also where sleep sets
// leave three quarters of them out (`sleep_sets.h`).

/// A model that can leave out steps: `changes_of(names)` says which of its events may change one of
/// these variables, `for_each_change(state, changes, sink)` calls sink(action, next) for at least
/// every step that does.
template <class Model>
concept KnowsChanges =
    requires(const Model& model, std::vector<std::string_view> names) { model.changes_of(names); };

/// For the step invariants among some properties. Immutable; any thread.
template <class Model>
class StepFilter {
 public:
  using State = typename Model::State;

  /// `model` must outlive it.
  StepFilter(const Model& model, const std::vector<Property<State>>& properties) : model_(model) {
    std::vector<std::string_view> names;
    for (const Property<State>& property : properties) {
      if (property.kind != PropertyKind::step_invariant) continue;
      is_known_ = is_known_ && !property.reads.empty();
      names.insert(names.end(), property.reads.begin(), property.reads.end());
    }
    if constexpr (KnowsChanges<Model>) {
      if (is_known_ && !names.empty()) changes_ = model.changes_of(names);
    }
  }

  template <class F>
  void for_each_step(const State& state, F&& f) const {
    if constexpr (KnowsChanges<Model>) {
      if (is_known_) return model_.for_each_change(state, changes_, f);
    }
    visit_successors(model_, state, f);
  }

 private:
  struct Nothing {};
  template <class Known>
  struct ChangesOf {
    using Type = Nothing;
  };
  template <KnowsChanges Known>
  struct ChangesOf<Known> {
    using Type = typename Known::Changes;
  };

  const Model& model_;
  bool is_known_ = true;  // what all of them read
  typename ChangesOf<Model>::Type changes_{};
};

}  // namespace scrutineer
