// Measures the figures of a lease (`checks/subject/simulator.h`), each in runs of its own.
#pragma once

#include <memory>
#include <vector>

#include "explorer/base/workers.h"
#include "programs/simulation/runs/baseline.h"

namespace scrutineer::simulation {

struct Measurement {
  /// This run has two leaders within a margin that the request keeps. Only its own setup says so.
  struct Overlap {
    std::shared_ptr<const Setup> setup;
    Steps steps;
    Violation violation;
    std::string_view margin;
  };

  Figures figures, overlaps_at;  // See `Tally`.
  std::vector<Overlap> overlaps;
};

/// The arguments decide the result, for any number of threads. Throws what a cluster throws.
/// REQUIRES: the setup has terms.
[[nodiscard]] Measurement measure_margins(const Setup& setup, const Baseline& baseline,
                                          const Request& request, Workers& workers,
                                          const Deadline& deadline);

/// Measures the calls, the threads, the stops and a lost lease. REQUIRES: the setup has terms.
[[nodiscard]] Figures measure_costs(const Setup& setup, Time election, Workers& workers,
                                    const Deadline& deadline);

}  // namespace scrutineer::simulation
