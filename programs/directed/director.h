// Plays scripts (`script.h`) on a program with a service and time.
//
// Each step is one of the plain machine, so a run is a true one within the bounds. The choices read
// only the program's answers, so they do not depend on what earlier searches have learned.
//
// The last tick of a margin needs several extremes at once. So every other run varies a *near
// miss*: a script in which the rival has led soonest after the victim.
#pragma once

#include <cstdint>
#include <map>

#include "explorer/path.h"
#include "model/kit/texts.h"
#include "programs/directed/script.h"
#include "programs/rules/rules.h"

namespace scrutineer::node {

/// For one thread. The machine and the rules must outlive it.
class Director {
 public:
  using Steps = Path<kit::ReadableModel>;

  Director(const kit::Machine& machine, const Rules& rules, const CallBounds& bounds)
      : machine_(machine), rules_(rules), bounds_(bounds) {}

  /// Plays the next run. `goes_on` sees it before each step, and after the last one. Throws what
  /// the rules throw.
  void simulate(FunctionRef<bool(const Steps&)> goes_on);
  /// Whether a rival has followed a victim as the leader in any run.
  [[nodiscard]] bool has_seen_handover() const { return has_seen_handover_; }

 private:
  class Simulation;
  struct NearMiss {
    int gap;    // the ticks without a leader
    int calls;  // that have ended in the victim's last mood while it has led
    Script script;
  };
  static constexpr int not_cut_off = -1;  // a sort of near miss; the others are `Mood::spared`

  [[nodiscard]] Script next_script(ScriptDice& dice) const;

  const kit::Machine& machine_;
  const Rules& rules_;
  const CallBounds bounds_;
  std::uint64_t runs_started_ = 0;
  int handover_ticks_ =
      4;  // the most ticks from a victim's last served call to a healthy rival's lead
  bool has_seen_handover_ = false;
  // One of each sort, so that a dead end does not get all runs.
  std::map<int, NearMiss> near_misses_;
};

}  // namespace scrutineer::node
