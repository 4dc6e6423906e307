// What the two questions about the future of a cluster share (`possible.cpp`, `settle.cpp`).
//
// Which reductions stay sound:
//
// - Dead parts and facts keep what can be reached and in how many steps, so they keep traps. A
//   message does not count as dead if it is harmless only because of `max_term`.
// - A fair loop need not deliver a message that has no effect. A message that facts has dropped can
//   arrive whenever the kept one does. But fairness stops tracking a message once its term is old,
//   so the kept one must be no younger. It must also have the same sender, because `quiet` asks who
//   sent it. With `fast`, timers wait even for harmless messages, so none is dropped.
// - Symmetry keeps steps, apart from names. But a loop of representatives can swap two servers, and
//   fairness applies to each server. So it ends with the failures, except in `renamer.h`.
// - Sleep sets find all states, but not all steps between them, so they are off.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checks/subject/liveness.h"
#include "checks/subject/options.h"
#include "checks/subject/subject.h"
#include "explorer/graph/grown_graph.h"
#include "explorer/options.h"
#include "explorer/verdict.h"
#include "explorer/work_clock.h"
#include "model/kit/bounds.h"
#include "model/kit/renaming.h"
#include "model/reduction/local_steps.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::kit {
struct Reductions;
}

namespace scrutineer::served {

/// How large a graph may be, and whether the user has asked for an end. It tells the progress too.
class Effort {
 public:
  /// `options` must outlive it.
  explicit Effort(const SearchOptions& options) : options_(options) {}
  /// The limit that is reached; nothing if there is none. `earlier`: the states of other graphs,
  /// which count for the progress alone. One thread.
  std::optional<StopReason> operator()(const FoundGraph& growing, std::size_t bytes,
                                       std::size_t earlier = 0) const;
  /// The same without regard to size. Any thread.
  [[nodiscard]] std::optional<StopReason> is_over() const { return deadline_.reason_to_stop(); }

 private:
  using Clock = WorkClock;
  const SearchOptions& options_;
  Clock::time_point begin_ = Clock::now();
  mutable Clock::time_point told_ = begin_;
  Deadline deadline_ = options_.deadline(begin_);
};

/// Calls the function, from any thread, with each cluster of a search that has its own way to visit
/// all of them, and does not go on from those of which it returns false. Returns why it ended.
using Visit = std::function<StopReason(const kit::Bounds&, const CheckOptions&,
                                       const std::function<bool(const kit::Cluster&)>&)>;

/// A question about liveness, as the user asks it.
struct LivenessCheck {
  const Subject& subject;
  const Rulebook& rulebook;
  const scrutineer::Settings& values;
  const LivenessQuestion& question;
  const CheckOptions& options;
  const ReductionNames& reductions;
};

/// Answers it. `visit` may be null. Throws SettingError where the question cannot be asked.
[[nodiscard]] LivenessResult check_liveness(const LivenessCheck& check, const Visit& visit);

/// A question with all that it takes to answer it. It refers to what it is made of.
struct Asked {
  const Settings& settings;  // of traces; its machine begins where the user wants it
  const LivenessQuestion& question;
  const CheckOptions& options;  // with a learner
  const ReductionNames& reductions;
  int terms = 0;  // no later one has a state that is asked; or how far nodes may be apart, and one
  bool is_lag_set = false;  // by the user
};

/// Makes the reductions that the question and these tables allow, and tells the learner of the
/// others. The goal is that of `settings`.
[[nodiscard]] kit::Reductions reductions_for(const Asked& asked, const Settings& settings,
                                             const std::shared_ptr<const kit::Tables>& tables,
                                             const kit::Withheld& withheld = nullptr);

/// Traps among the states that follow from the machine's first one; or among those that `visit`
/// visits, if there is one. Terms are relative if the machine's are. Where the way to the goal
/// meets the bound on terms, `widened` is asked for settings with a term more; it may have none.
using Widened = std::function<std::optional<Settings>(const Settings&)>;
[[nodiscard]] LivenessResult find_traps(const Asked& asked, const Visit& visit,
                                        const Widened& widened);

/// Whether elections come to an end with the goal, or only, whether it comes about again and again.
/// REQUIRES: settings as `for_loops` makes them.
[[nodiscard]] LivenessResult find_unrest(const Asked& asked);
/// The same configuration with room for terms. For fast messages also with a network without
/// copies, and timers that wait for silence. Throws SettingError where the question has no meaning.
[[nodiscard]] scrutineer::Settings for_loops(const scrutineer::Settings& values,
                                             const LivenessQuestion& question);

/// Which of these reductions keep the answer to such a question, and why others do not.
[[nodiscard]] ReductionPlan plan_liveness(const Settings& settings,
                                          const LivenessQuestion& question,
                                          const ReductionNames& names);

/// The property that is to come about. REQUIRES: the protocol has it.
[[nodiscard]] Property<kit::Cluster> goal_of(const Settings& settings,
                                             const LivenessQuestion& question);
/// From the least to the greatest term that these nodes have, those of entries too.
[[nodiscard]] kit::TermRange terms_of_nodes(const kit::Protocol& rules, const kit::Cluster& state,
                                            ServerSet parts);
/// Whether no node is `span` terms behind another, each taken by its latest term. A state may be
/// beyond its tables all the same, where an entry, or a member that stays old, keeps terms from
/// being lowered. Then nothing is proved of any number of terms, and this is what is said of it.
[[nodiscard]] bool lags_less(const kit::Protocol& rules, const kit::Cluster& state, ServerSet parts,
                             int span);
inline constexpr std::string_view held_back_text =
    "a node keeps a term that all have left behind, in an entry or in a member, so terms cannot be "
    "lowered, and later ones were not searched";
/// The state with terms as low as they can be, and without history: see `model/kit/renaming.h`.
/// Nodes that are no `parts` stay as they are.
[[nodiscard]] State lowered(const kit::Protocol& rules, State state, ServerSet parts);
/// For a goal that is true in some terms and not in the same state a term later.
[[noreturn]] void refuse_named_term();
/// Whether the way to the goal may take such a step, once all faults are spent.
[[nodiscard]] inline bool may_help(const kit::ActionKinds& kinds, unsigned kind,
                                   const LivenessQuestion& question) {
  return question.kind == LivenessKind::possible ? !kinds.is_no_help[kind] : kinds.is_calm(kind);
}
/// Whether what a node does may depend on which links work.
[[nodiscard]] bool can_tell_links(const kit::Machine& machine);

/// Whether a live node is linked both ways with enough live nodes to be elected: see
/// kit::Protocol::is_electable.
[[nodiscard]] bool has_majority(const kit::Machine& machine, const State& state);

/// The same state of the same protocol under other bounds. Throws PackedOverflow if it does not
/// fit.
[[nodiscard]] State moved(const kit::Machine& from, State state, const kit::Machine& to);
[[nodiscard]] kit::Value moved(std::span<const kit::FieldPlace> from, kit::Value value,
                               std::span<const kit::FieldPlace> to);
/// The same configuration with as many terms as its rules take, up to kit::many_terms.
[[nodiscard]] Settings with_many_terms(const Settings& settings);
/// The same configuration, in which timers wait while they hear a signal if the question says so.
/// Only the steps before `--start` may have done otherwise.
[[nodiscard]] Settings as_assumed(const Settings& settings, const LivenessQuestion& question);

[[nodiscard]] inline const State& end_of(const Path<Model>& path) {
  return state_after(path, path.steps.size());
}
/// Adds the first step from the end of the path that meets the condition. Returns whether one does.
using StepCondition = std::function<bool(const Action&, const State& next)>;
[[nodiscard]] bool extend(const kit::Machine& machine, Path<Model>& path,
                          const StepCondition& is_right);
/// The last step up to this one that is a fault or a repair, counted from 1; 0 if none is.
[[nodiscard]] std::size_t last_fault(const kit::Machine& machine, const Path<Model>& path,
                                     std::size_t step);
// -------------------------------------------------------------------------------------------------
// Whether a goal names a term.
//
// An answer about any number of terms rests on a goal that only compares them. Tables end a few
// terms on, and `a.term <= 4` is true in all of them. So the goal is asked of the same nodes in
// every term that a state can have at all, and has to give one answer.

/// Any thread. It refers to the rules of the settings that it is made of.
class ShiftedGoal {
 public:
  ShiftedGoal(const Settings& settings, const LivenessQuestion& question)
      : rules_(*settings.rules),
        goal_(goal_of(settings, question)),
        machine_(*settings.machine),
        wide_(with_many_terms(settings)),
        wide_goal_(goal_of(wide_, question)) {}

  /// Throws SettingError if the answer for this state is another in other terms. A state in an
  /// earlier term than lowering gives stands for no later one, and passes; so does one with more
  /// than nodes and links.
  void require_same(const State& given) const {
    const kit::TermRange terms = terms_of_nodes(rules_, given, ServerSet::all());
    if (terms.greatest == 0 || terms.least < kit::least_relative_term) return;
    if (!rules_.services().empty() || !given.marks.empty()) return;
    const kit::Protocol& wide = *wide_.rules;
    const bool answer = goal_.holds(given);
    const State state = moved(machine_, given, *wide_.machine);
    State other = state;
    for (int by = terms.least - kit::least_relative_term;
         terms.greatest - by <= wide.extent().terms; --by) {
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
  const kit::Protocol& rules_;
  Property<kit::Cluster> goal_;
  const kit::Machine& machine_;
  Settings wide_;
  Property<kit::Cluster> wide_goal_;
};

// -------------------------------------------------------------------------------------------------
// A proof that there is no trap, without a search for the states that can be reached.
//
// Idea: once everything in flight is lost and all is repaired, a state is no more than one local
// state for each node. If the goal is possible from every such combination, reachable or not, there
// is no trap. Broken rules can reach billions of states, and yet "somebody stands anew, the others
// vote" works from all of them.
//
// There are billions of combinations too, so they are not taken one by one. A handler reads only
// its node and a message. So a way that works from one combination works from all in which each
// node can take its part: its steps are possible, they send what the way delivers, and the node
// ends as the goal saw it. That is a set of local states for each node, and any choice from these
// sets is settled at once: a *case*. What is left is split into more such products. (So a SAT
// solver widens one model to a cube, and goes on with the rest.)
//
// A combination without a way proves nothing, since it may be out of reach. Then the search
// decides (`possible.cpp`). Rejected: following each combination up to symmetry; four servers that
// never clear their votes have hundreds of millions.

/// Whether the goal is always possible, with repairs and in any number of steps. Returns an answer
/// that holds, or one that the user has cut short; nothing where this kind of proof fails or does
/// not apply. REQUIRES: a machine with relative terms, up to `terms_for_span(asked.terms)`. Throws
/// SettingError for a goal that names a term. Collective.
[[nodiscard]] std::optional<LivenessResult> judge_combinations(const Asked& asked);

}  // namespace scrutineer::served
