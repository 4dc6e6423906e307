// The strategy for a program with a service: how slow a call, how long a pause and how late a clock
// it survives.
//
// Idea: a client with a flag falls to a long enough pause, and every lease to enough drift. So a
// bare *violated* tells little, and no fixed bound suits all. Each bound on time rises alone, from
// the user's bounds if they hold, else from 0. The other faults and a third node follow one at a
// time, within bounds on time that are known to hold. Then come hunts with two of them at once
// (`checks/sweep/pairs.h`), and directed runs with all of them.
//
// As soon as one search takes long, directed runs look at all bounds (`estimates.h`). The searches
// then go on, and what they decide takes the place of an estimate.
//
// The first violation that counts becomes the finding: one within the user's bounds on time, or any
// if the user has set none.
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
