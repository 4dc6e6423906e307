// What a verdict about a node program rests on: the spot checks, and what its adapter assumes.
#pragma once

#include "checks/subject/subject.h"
#include "programs/rules/rules.h"
#include "programs/spot_checks/spot_checks.h"

namespace scrutineer::node {

/// Whether the outcome speaks of all runs, and so needs a complete `state`.
[[nodiscard]] bool needs_spot_checks(const Check& check, const CheckOutcome& outcome);

/// Tests that the program's `state` is complete. If a limit ends that, the outcome loses what it
/// has proved. Throws kit::Refusal.
[[nodiscard]] SpotCheckCounts make_spot_checks(const Rules& rules, const Check& check,
                                               const CheckOptions& options, CheckOutcome& outcome);

/// Makes up for the tests of determinism that walks have saved, as far as the limits allow. The
/// spot checks do so too. Throws kit::Refusal.
void test_histories(const Rules& rules, const CheckOptions& options, const CheckOutcome& outcome);

/// With all that the program has been asked so far.
[[nodiscard]] std::shared_ptr<const Basis> basis_of(const Rules& rules, SpotCheckCounts tests);
/// Notes that a limit has cut the judging short, so that nothing holds. Findings stay.
void leave_undecided(CheckOutcome& outcome, StopReason stop);

}  // namespace scrutineer::node
