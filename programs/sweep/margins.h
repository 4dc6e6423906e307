// The strategy for a lease in a store: finds the slowest call, the longest pause and the largest
// clock drift that the program survives.
//
// A long enough pause breaks any client that keeps its leadership in a flag, and enough drift
// breaks every lease. So a bare *violated* says little, and no fixed bound suits all programs.
// Instead each bound on time rises alone: from the user's bounds if they hold, else from 0. Then
// the other faults and a third server are tried, within bounds on time that are known to hold.
//
// The first violation that is no limit of the lease becomes the finding. *Holds* needs a proof with
// two servers, unless the user fixes `servers`.
//
// A simulation measures the margins far more quickly. So if the program has one, and the user does
// not ask for a proof, this strategy only proves the user's bounds.
//
// The parts of this strategy share a `LeaseSweep` (`lease_sweep.h`):
//   margins.cpp          orders the work, and raises the bounds on time
//   condition_margins.h  tries the other faults and a third server
//   lease_searches.h     runs single exhaustive searches
//   margin_estimator.h   takes directed runs when these searches are too slow
//   margin_section.h     writes the sentences of the report
#pragma once

#include <memory>

#include "checks/sweep/offer.h"
#include "programs/wire/wire.h"

namespace scrutineer::node {

/// The offer takes the directed runs, and must outlive the strategy. Without one there are no
/// estimates.
[[nodiscard]] std::shared_ptr<sweep::Strategy> margins(Environment environment,
                                                       const sweep::Offer* offer = nullptr);

}  // namespace scrutineer::node
