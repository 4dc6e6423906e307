// The second half of a run: the faults end, and the cluster has to get exactly one leader.
#pragma once

#include <set>

#include "checks/recovery/run_outcome.h"
#include "programs/simulation/runs/driver.h"

namespace scrutineer::simulation {

/// A violation needs this many failed runs.
inline constexpr int confirming_runs = 5;

/// The spans are multiples of the time that an election takes.
struct Patience {
  int span = 50;        // The run fails after this long.
  int steady_span = 5;  // A leader that stays this long is steady.
  /// The run also outlasts the code's longest timer, and describes how the nodes end.
  bool is_thorough = false;
  /// The run ends early in one of these stuck states.
  const std::set<std::uint64_t>* known = nullptr;
  /// The run waits for a single leader, even if the demand does not.
  bool watches_overlap = false;
  /// A lease's first leader ends the run. A nightly job holds its lock only for a moment.
  bool takes_any_leader = false;

  /// A run takes note of its stuck state after this span.
  static constexpr int short_span = 10;
};

struct Recovery : recovery::RunOutcome {
  bool is_recovered = false;
  bool is_thorough = false;  // See Patience.
  /// Hashes the roles and the kinds of message of a cluster that has not recovered.
  std::uint64_t stuck_state = 0;
  bool has_lasting_overlap = false;  // Two nodes lead for ever, and the demand allows that.
  std::string fact = {};             // It says more about `own_symptom`.
  bool is_cut_short = false;         // The run has failed, however long it might go on.
  Time vacancy{};                    // No node has led for this long in a row.

  [[nodiscard]] bool has_failed() const { return !is_recovered && inconclusive_reason.empty(); }
};

/// Returns a node that a busy loop keeps from its work, or `no_server`. It ignores the loops of a
/// cluster that is not whole, since they may wait for a node that cannot answer.
[[nodiscard]] ServerId spinning_node(const Driver& driver, const recovery::Demand& demand);

/// Runs a fault-free driver until the cluster meets the demand. Under harsh conditions, it is
/// enough that a majority hears a leader at one moment.
[[nodiscard]] Recovery await_recovery(Driver& driver, const recovery::Demand& demand,
                                      const Patience& patience);

}  // namespace scrutineer::simulation
