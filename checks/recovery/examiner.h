// Decides whether a cluster recovers from a situation. One good run acquits it. A finding needs all
// runs to fail, and none of them to be in doubt.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "checks/recovery/nodes.h"
#include "checks/recovery/run_outcome.h"
#include "explorer/deadline.h"

namespace scrutineer::recovery {

/// A situation from which no run has recovered.
struct Failure {
  Scenario scenario;
  RunOutcome outcome;  // of the run that tells; with a doubt, the situation is only undecided
  int runs = 0;
  bool is_real = false;  // these runs had real timers
};

// States are ones of the walked stage. The functions throw kit::Refusal and WorkStopped, and
// kit::RuleFault if the rules are stale.

/// Finds out what these nodes achieve without faults.
[[nodiscard]] Demands demands_on(const Nodes& nodes, const Deadline& deadline);

/// Any thread. Its arguments must outlive it.
class Examiner {
 public:
  Examiner(const Nodes& its_nodes, const Demands& its_demands, const Deadline& deadline)
      : nodes(its_nodes), demands(its_demands), deadline_(deadline) {}

  const Nodes& nodes;
  const Demands& demands;

  /// Tries each scenario. The number of the walk decides which ones also get real timers.
  [[nodiscard]] std::optional<Failure> examine(const World& situation, std::uint64_t walk) const;
  /// The last word on one scenario. `replay` asks it again.
  [[nodiscard]] std::optional<Failure> decide(const World& situation,
                                              const Scenario& scenario) const;

  // ---- quick tests that a few runs fail

  [[nodiscard]] bool fails_fault_free(const World& situation, const Scenario& scenario) const;
  [[nodiscard]] bool fails_in_real_time(const World& situation, const Scenario& scenario) const;

 private:
  [[nodiscard]] std::optional<Failure> decide_fault_free(const World& situation,
                                                         const Scenario& scenario) const;
  [[nodiscard]] std::optional<Failure> decide_in_real_time(const World& situation,
                                                           const Scenario& scenario) const;

  const Deadline& deadline_;
};

}  // namespace scrutineer::recovery
