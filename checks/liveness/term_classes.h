// Classes of states under fast messages, in which far gaps between terms are alike
// (`model/kit/term_gaps.h`): their steps, and the test that the rules cannot tell them apart.
//
// A plain state stands for its class. A step that narrows a far gap is a fork
// (`explorer/graph/forked_graph.h`): the gap may be near then, or still far. The plain state itself
// takes the step to the narrowest end.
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

  [[nodiscard]] const kit::Machine& machine() const { return *settings_.machine; }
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
    bool begins_term = false;
    bool is_shift = false;   // terms have other numbers after it
    Rise rise = Rise::none;  // only where terms may run away
  };
  /// Throws NarrowGaps.
  [[nodiscard]] Step step(const From& from, State next) const;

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
