// Simulates scripts (`script.h`) on a node program that has a service and time.
//
// The ordinary machine takes each step, so every run is a real run within the bounds. The choices
// depend only on the program's answers, and not on what earlier searches have cached.
//
// A violation just beyond a lease's margin needs several extremes at once. So every second run
// varies a *near miss*: a script with the shortest gap between the victim's leadership and a
// rival's.
#pragma once

#include <cstdint>
#include <map>

#include "explorer/path.h"
#include "model/kit/texts.h"
#include "programs/directed/script.h"
#include "programs/rules/rules.h"

namespace scrutineer::node {

/// The class is not thread-safe. The machine and the rules must outlive it.
class Director {
 public:
  using Steps = Path<kit::ReadableModel>;

  Director(const kit::Machine& machine, const Rules& rules, const CallBounds& bounds)
      : machine_(machine), rules_(rules), bounds_(bounds) {}

  /// Simulates the next run. Calls `goes_on` before each step and after the last one, and stops if
  /// it returns false. Throws what the rules throw.
  void simulate(FunctionRef<bool(const Steps&)> goes_on);
  /// Returns whether a rival has followed a victim as the leader in any run.
  [[nodiscard]] bool has_seen_handover() const { return has_seen_handover_; }

 private:
  class Simulation;
  struct NearMiss {
    int gap;  // The number of ticks without a leader.
    /// The number of calls that the victim finished in its last fault profile while it still led.
    int calls;
    Script script;
  };
  /// The key in `near_misses_` if the victim's last profile lets calls through. Otherwise the key
  /// is FaultProfile::spared.
  static constexpr int not_cut_off = -1;

  [[nodiscard]] Script next_script(ScriptDice& dice) const;

  const kit::Machine& machine_;
  const Rules& rules_;
  const CallBounds bounds_;
  std::uint64_t runs_started_ = 0;
  /// The longest time so far from a victim's last served call until a healthy rival led.
  int handover_ticks_ = 4;
  bool has_seen_handover_ = false;
  // We keep one near miss of each sort, so that a dead end does not get all runs.
  std::map<int, NearMiss> near_misses_;
};

}  // namespace scrutineer::node
