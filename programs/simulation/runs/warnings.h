// Behaviour that some libraries have by design. A sweep warns of it, and a gate keeps its absence.
#pragma once

#include <string>
#include <vector>

#include "programs/simulation/runs/baseline.h"

namespace scrutineer::simulation {

/// Returns a remark that even a strict suite accepts. Each topic is reported once.
[[nodiscard]] Remark warning(std::string topic, std::string text);

struct Observations {
  std::vector<const Achievement*> tested;
  std::vector<Remark> remarks;  // A remark whose topic names an achievement refutes that.

  /// An empty text says that the code has the achievement, as far as this test goes.
  void note(const Achievement& achievement, std::string text);
};

[[nodiscard]] Observations observations_of(const Baseline& baseline, const Setup& setup);
/// Adds what any run shows at its end.
void observe_run(const Cluster& cluster, Observations& all);
/// Gives the followers of a cluster that has recovered some time to name its leader.
void observe_followers(Driver& driver, Observations& all);

}  // namespace scrutineer::simulation
