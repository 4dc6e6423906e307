// Runs the exhaustive searches of a lease, one set of bounds at a time, and validates their proofs.
#pragma once

#include <cstdint>

#include "programs/sweep/lease_sweep.h"
#include "programs/sweep/margin_estimator.h"

namespace scrutineer::node {

class LeaseSearches {
 public:
  enum class Result : std::uint8_t { finished, violated, undecided };

  /// Both arguments must outlive this object.
  LeaseSearches(LeaseSweep& lease, MarginEstimator& estimator)
      : lease_(lease), estimator_(estimator) {}

  /// Searches the bounds for this share of the time that is left. A slow search lets the estimator
  /// run, and then starts again. A second call for the same bounds only returns what is known.
  Result search(const sweep::Bounds& bounds, double share);
  /// Validates a finished search, and returns false if the time runs out. Validation takes longer
  /// than a small search, so call this only for the proofs that the report names.
  bool validate(const sweep::Bounds& bounds);
  /// Searches and validates the base bounds. Returns whether both have finished.
  [[nodiscard]] bool prove_base();

 private:
  void search_once(sweep::BoundsResult& result, double share);

  LeaseSweep& lease_;
  MarginEstimator& estimator_;
};

}  // namespace scrutineer::node
