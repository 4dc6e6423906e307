// Classes of states under fast messages, in which far gaps between terms are alike
// (`model/kit/term_gaps.h`): their steps, and the test that the rules cannot tell them apart.
//
// A plain state stands for its class. A step that narrows a far gap is a fork
// (`explorer/graph/forked_graph.h`): the gap may be near then, or still far. The plain state itself
// takes the step to the narrowest end.
//
// Proof. Sort all terms of a state: term 0, and the terms in nodes, entries, services and messages.
// A gap of W or more between neighbours is *far*. A class keeps the order of the terms and the
// width of each near gap; with `turn_of`, also each term modulo the number of servers. Lowering all
// terms is the special case of the first gap.
//
// The premise is that no rule tells two states of a class apart. The program takes each turn of
// each class again with each far gap wider, by as much as any rule is seen to look ahead. It
// compares the results, who hears whom, and the goal. If anything differs, it starts again with a
// greater W. Beyond 6 far gaps decide nothing, or the program refuses the rules. W begins at 2, and
// at 1 below every term that is somebody's latest. A goal is tried with every width, up to term 20,
// only in the first 500 classes.
//
// So a step leads from all states of a class into one class, with one exception. A step that enters
// a far gap from below narrows it, and the rest may be near or still far. Such a step is a *fork*,
// with an end for each width. Every real run is a path among the classes, but a path through a fork
// may be no real run. This cuts both ways:
//
// - Claim: no fair loop. Condition: none among all ends of all forks. That is enough because an
//   endless real run would stay in a component of the finite graph.
// - Claim: a way to settle. Condition: each end of each fork on it has one. That is enough because
//   the real run takes one of the ends.
// - Claim: a way to settle on which a node catches up. Condition: each fork raises a node's term,
//   and its far end leads to another fork of this kind. Between these forks no term falls, and no
//   node begins a term above all others. That is enough because a real gap is finite, so the real
//   run leaves by a near end.
// - Claim: a fair loop. Condition: a real round that ends in its own class, with no gap narrower.
//   That is enough because by the premise the same steps are possible again, and widen the same
//   gaps.
// - Claim: no way out, under `chance`. Condition: no end of any fork leads out. That is enough
//   because the loop is closed under all steps of the classes.
//
// Whatever lies between these claims is *undecided*. For example, let n1 rise W + 2 terms and n2
// then W + 1, and let n2 lead if it draws level. One end of a fork has n2 level, but the real n2
// never is. Nor does n2 catch up, because its rises come to an end.
//
// The judge replays a round whose gaps grow with real terms, ten times or until term 20. The search
// with far gaps runs only if the search within `max_lag` met that bound and found no loop. While
// failures go on, the bound stays, because messages for a server that is down would pile up.
#pragma once

#include <cstddef>
#include <stdexcept>
#include <string>
#include <vector>

#include "checks/liveness/futures.h"
#include "explorer/graph/forked_graph.h"
#include "explorer/graph/grown_graph.h"
#include "model/kit/orderly.h"

namespace scrutineer::served {

/// The rules tell states of a class apart, or a class has no room. `what()` is a whole clause.
class NarrowGaps : public std::runtime_error {
 public:
  explicit NarrowGaps(const std::string& where, bool only_room = false)
      : std::runtime_error(where), needs_only_room(only_room) {}
  bool needs_only_room;
};

/// Widths are tried from 1 to this one, until the rules tell no class apart.
inline constexpr int gap_width_max = 6;
[[nodiscard]] inline kit::GapWidths gap_widths(int width, bool may_run_away) {
  return {width, may_run_away ? std::max(width, 2) : kit::GapWidths::exact};
}

/// Immutable; any thread.
class TermClasses {
 public:
  using Graph = GrownGraph<State>;

  /// `span`: see kit::Orderly.
  TermClasses(Settings settings, const LivenessQuestion& question, int span, kit::GapWidths widths);
  TermClasses(const TermClasses&) = delete;
  TermClasses& operator=(const TermClasses&) = delete;

  [[nodiscard]] const kit::Machine& machine() const { return machine_; }
  [[nodiscard]] const kit::Orderly& rules() const { return rules_; }
  [[nodiscard]] bool may_run_away() const {
    return rules_.gaps().widths().live != kit::GapWidths::exact;
  }
  [[nodiscard]] bool has_goal(const State& plain) const { return goal_.holds(plain); }
  /// The plain state for a state of a machine with as many terms, or fewer.
  [[nodiscard]] State class_of(const kit::Machine& from, const State& state,
                               kit::Weather weather) const;

  /// What all steps from a plain state have in common.
  struct From {
    const State& plain;
    kit::Weather weather;
    kit::StateTerms terms;
    ServerSet counted;  // a later term than any of these nodes has is a new one
    int latest;         // that they have
  };
  [[nodiscard]] From from(const State& plain, kit::Weather weather) const;

  /// What a step does to the terms of the nodes. A node can rise from behind only so often, unless
  /// something else happens: a term begins that is later than all, or a node's term falls.
  enum class Rise : std::uint8_t { none, from_behind, other };
  struct Step {
    State plain;
    std::vector<State> wider = {};  // the other ends of a fork
    bool is_beyond = false;
    bool begins_term = false;  // only in calm weather
    bool is_shift = false;     // terms have other numbers after it
    Rise rise = Rise::none;    // only where terms may run away
  };
  /// Overwrites `step`, whose memory thus serves many steps. Throws NarrowGaps.
  void take(const From& from, const State& after, Step& step) const;

  /// Takes each turn of these states again with each far gap wider, and asks the goal again. Throws
  /// NarrowGaps if anything differs, and SettingError if the goal names a term. Returns why it
  /// did not come to its end; nothing if it did.
  std::optional<StopReason> require_alike(const Graph& states, kit::Weather weather,
                                          const Effort* effort = nullptr) const;

 private:
  [[nodiscard]] bool is_beyond(const From& from, const kit::StateTerms& plain) const;
  [[nodiscard]] Rise rise_of(const From& from, const State& next,
                             const kit::StateTerms& terms) const;
  [[nodiscard]] bool add_wider(const State& next, kit::TermSet gaps, Step& step) const;

  Settings settings_;
  const LivenessQuestion& question_;
  kit::Machine machine_;
  kit::Orderly rules_;
  Property<kit::Cluster> goal_;
};

/// The calm states without the goal, or with a step that begins a term.
[[nodiscard]] std::vector<bool> restless_states(const FoundGraph& calm);
/// The calm states from which no way, wherever forks lead, comes to the goal (`is_recurring`), or
/// else to an end of the unrest.
[[nodiscard]] std::vector<bool> never_settling(const FoundGraph& calm, const ForkedGraph& forked,
                                               bool is_recurring);

/// The forks of a graph, while it grows. One thread.
class ForkList {
 public:
  /// Adds the step to `found`, which is of the state `from`.
  void add(StepGraph::Node from, const TermClasses::Step& step, StepGraph::Step marks,
           TermClasses::Graph::Expansion& found);
  /// REQUIRES: the graph is whole.
  [[nodiscard]] ForkedGraph of(const TermClasses::Graph& states) const;

 private:
  struct Fork {
    StepGraph::Node from;
    StepGraph::Step marks;
    TermClasses::Step step;
  };
  std::vector<Fork> forks_;
  ForkedGraph::Setbacks setbacks_;
};

}  // namespace scrutineer::served
