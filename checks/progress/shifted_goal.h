// Whether a goal names a term.
//
// An answer about any number of terms rests on a goal that only compares them. Tables end a few
// terms on, and `a.term <= 4` is true in all of them. So the goal is asked of the same nodes in
// every term that a state can have at all, and has to give one answer.
#pragma once

#include <cstddef>

#include "checks/progress/futures.h"
#include "model/kit/surroundings.h"

namespace scrutineer::served {

/// Any thread. It refers to the rules of the settings that it is made of.
class ShiftedGoal {
 public:
  /// `first`: the term that states are lowered to.
  ShiftedGoal(const Settings& settings, const FutureQuestion& question,
              int first = kit::least_relative_term)
      : first_(first),
        rules_(*settings.rules),
        goal_(goal_of(settings, question)),
        wide_(with_all_terms(settings)),
        wide_goal_(goal_of(wide_, question)) {}

  /// Throws SettingError if the answer for this state is another in other terms. A state in an
  /// earlier term than `first` stands for no later one, and passes; so does one with more than
  /// nodes and links.
  void require_same(const State& given) const {
    const kit::TermRange terms = terms_of_nodes(rules_, given, ServerSet::all());
    if (terms.greatest == 0 || terms.least < first_) return;
    if (!rules_.services().empty() || !given.marks.empty()) return;
    const kit::Protocol& wide = *wide_.rules;
    const bool answer = goal_.holds(given);
    const State state = moved(rules_, given, wide);
    State other = state;
    for (int by = terms.least - first_; terms.greatest - by <= wide.extent().terms; --by) {
      for (ServerId i = 1; i <= wide.servers(); ++i) {
        other.node[at(i)] = with_lower_terms(wide.node_fields(), state.node[at(i)], by);
      }
      if (wide_goal_.holds(other) != answer) refuse_named_term();
    }
  }

  /// The same of some thousand of `count` states, spread over all; state_at(k) gives one.
  template <class StateAt>
  void require_same(std::size_t count, const StateAt& state_at) const {
    for (std::size_t k = 0; k < count; k += count / 5000 + 1) require_same(state_at(k));
  }

 private:
  // As they are, where a node has no room for more.
  [[nodiscard]] static Settings with_all_terms(const Settings& settings) {
    try {
      return with_values(settings, kit::with_last_term(settings.values, kit::terms_max));
    } catch (const SettingError&) {
      return settings;
    }
  }

  int first_;
  const kit::Protocol& rules_;
  Property<kit::Cluster> goal_;
  Settings wide_;
  Property<kit::Cluster> wide_goal_;
};

}  // namespace scrutineer::served
