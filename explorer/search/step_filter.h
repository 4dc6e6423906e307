// Which steps a step invariant has to see.
//
// Idea: a step invariant holds on every step that changes nothing it reads (see Property), and most
// steps change no such thing: a term, a role. A model that knows beforehand which of its events may
// is asked for those alone. Without it, every step would have to be computed, also where sleep sets
// leave three quarters of them out (`sleep_sets.h`).
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

#include "model/transition_system.h"
#include "properties/property.h"

namespace scrutineer {

/// A model that can leave out steps: `changes_of(names)` says which of its events may change one of
/// these variables, `for_each_change(state, changes, sink)` calls sink(action, next) for at least
/// every step that does.
template <class Model>
concept KnowsChanges = requires(const Model& model, std::vector<std::string_view> names) {
  model.changes_of(names);
};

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
