// Decides whether a cluster recovers from a situation. One run that reaches the goal is enough. A
// violation requires that all runs fail, and that none of them is inconclusive.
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
  /// Describes the last run. If it has an inconclusive reason, the failure is not a violation.
  RunOutcome outcome;
  int runs = 0;
};

// All situations below are states of `Nodes::with_faults`. The functions throw kit::Refusal and
// WorkStopped, and kit::RuleFault if `Nodes::are_stale`.

/// Measures what the nodes achieve without any fault. Recovery demands no more than that.
[[nodiscard]] Demands demands_on(const Nodes& nodes, const Deadline& deadline);

/// Thread-safe. The constructor's arguments must outlive the examiner.
class Examiner {
 public:
  Examiner(const Nodes& its_nodes, const Demands& its_demands, const Deadline& deadline)
      : nodes(its_nodes), demands(its_demands), deadline_(deadline) {}

  const Nodes& nodes;
  const Demands& demands;

  /// Tries each scenario, and returns nothing if the cluster recovers in all of them.
  [[nodiscard]] std::optional<Failure> examine(const World& situation) const;
  /// Decides one scenario with the full number of runs. `replay` repeats this decision.
  [[nodiscard]] std::optional<Failure> decide(const World& situation,
                                              const Scenario& scenario) const;
  /// Approximates `decide` with only a few runs.
  [[nodiscard]] bool seems_stuck(const World& situation, const Scenario& scenario) const;

 private:
  const Deadline& deadline_;
};

}  // namespace scrutineer::recovery
