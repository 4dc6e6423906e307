// A schedule, tried: a list of actions replayed with the rules, and what it proves.
//
// Every analysis of this folder rests on replay: a slice counts only if its steps alone are a
// behaviour that decides the property, a guard is blamed only if the schedule fails with the guard
// put right. Schedules are lists of actions and not of states, because leaving a step out changes
// every later state in whatever that step wrote.
//
// A replay with a guard switched on skips a step that is no longer enabled. If a message no longer
// exists, it delivers what was sent instead, such as a denial for a vote. With mitigations, the
// blame can also go to `max_drift`, `lease_from`, `fencing`, `repair_rule` and `max_removals`. A
// missed tick is then replayed as a noticed one, and a forbidden repair as an allowed one. Among
// several blamed guards, the contrast uses the one whose first difference comes last.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "model/kit/texts.h"
#include "properties/property.h"
#include "traces/story/sendings.h"

namespace scrutineer {

/// Rules and one property to try schedules against. Immutable; any thread.
class Trial {
 public:
  Trial(kit::ReadableModel model, Property<kit::World> property)
      : model_(std::move(model)), property_(std::move(property)) {}

  [[nodiscard]] const kit::ReadableModel& model() const { return model_; }
  [[nodiscard]] const kit::Machine& machine() const { return model_.machine(); }
  [[nodiscard]] const Property<kit::World>& property() const { return property_; }

  /// The state that `action` leads to; empty if it is not enabled, or if its handler fails.
  /// Explanations try states that no run reaches, so such a failure is no fault of the rules.
  [[nodiscard]] std::optional<kit::World> successor(const kit::World& world,
                                                    const kit::Action& action) const {
    std::optional<kit::World> next;
    (void)kit::fault_in([&] { next = machine().after(world, action); });
    return next;
  }
  /// Whether the step from `before` to `after` violates the property, or reaches its witness.
  [[nodiscard]] bool decides(const kit::World& before, const kit::World& after) const;

  /// The states of `actions` from `world` on, one an action. Empty unless there is an action, each
  /// is enabled, the last one decides the property and none before it does.
  [[nodiscard]] std::optional<std::vector<kit::World>> proof(
      kit::World world, std::span<const kit::Action> actions) const;

 private:
  kit::ReadableModel model_;
  Property<kit::World> property_;
};

/// The actions of a path, in order.
[[nodiscard]] std::vector<kit::Action> actions_of(const WorldPath& path);

// -------------------------------------------------------------------------------------------------
// The same schedule under other rules, step by step as far as it goes; and which rules a violation
// is due to.
//
// A step that is not possible any more is left out. A delivery whose message does not exist there
// takes the message that the same step of the schedule sent there in its place: where a vote is
// denied that was granted, the denial is delivered. An input of all nodes that may not choose whom
// it chose takes another choice. (Rejected: to stop at the first difference, which shows that the
// traces differ but not that the violation is gone; and to search for the nearest passing run,
// which need not have anything to do with the schedule.)

/// Other rules, on states of the same form, and what their protocol has to say of the comparison.
struct OtherRules {
  Trial trial;
  /// Whether a state here and one there are the same as far as anybody can tell; empty: if they are
  /// equal.
  std::function<bool(const kit::World& here, const kit::World& there)> is_same = {};
  /// Whether a step, which is not possible there, is about something that these rules do without.
  /// Then it is no difference. Empty: none is.
  std::function<bool(const kit::World& before, const kit::Action& action)> falls_away = {};
};

struct Rerun {
  WorldPath path;
  /// By step of the schedule (index 0 is step 1): its step in `path`, from 1; 0 if it was left out.
  std::vector<std::size_t> step_of;
  std::size_t differs_at = 0;  // the first step of the schedule that goes otherwise; 0 if none
  bool decides = false;        // whether some step decides the property
};

/// `schedule` is a behaviour under other rules than these.
[[nodiscard]] Rerun rerun(const OtherRules& there, const WorldPath& schedule);

/// Rules that may be put right, by their places in some list, ascending.
using RulePlaces = std::vector<std::size_t>;

/// Which of the rules that are broken a violation is due to, each tried by rerun.
struct Blame {
  RulePlaces decisive;  // any one of them, put right, prevents it; latest first difference first
  RulePlaces together;  // if there is none of those: these do together
  RulePlaces innocent;  // with any one of these alone put right the property still fails
  /// With every rule put right the property fails all the same: nothing is to blame.
  bool is_allowed = false;

  /// What the contrast puts right; empty if nothing helps.
  [[nodiscard]] RulePlaces repair() const;
};

/// `repaired`: the rules with these put right, out of `count` that are broken. REQUIRES: the end of
/// `schedule` violates the property.
[[nodiscard]] Blame blame_for(const WorldPath& schedule, std::size_t count,
                              const std::function<OtherRules(const RulePlaces&)>& repaired);

}  // namespace scrutineer
