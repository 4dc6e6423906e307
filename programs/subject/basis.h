// What a verdict about a node program rests on: the spot checks, and what its adapter assumes.
#pragma once

#include "checks/subject/subject.h"
#include "programs/rules/rules.h"
#include "programs/spot_checks/spot_checks.h"

namespace scrutineer::node {

/// Returns whether the outcome makes a claim about all runs, which requires a complete `state`.
[[nodiscard]] bool needs_spot_checks(const Check& check, const CheckOutcome& outcome);

/// Tests that the program's `state` is complete. If a limit stops the test, whatever held becomes
/// undecided. Throws kit::Refusal.
[[nodiscard]] SpotCheckCounts make_spot_checks(const Rules& rules, const Check& check,
                                               const CheckOptions& options, CheckOutcome& outcome);

/// Runs the determinism tests that walks have skipped, as far as the limits allow.
/// `make_spot_checks` includes these tests. Throws kit::Refusal.
void test_histories(const Rules& rules, const CheckOptions& options, const CheckOutcome& outcome);

/// The counts cover all requests to the program so far.
[[nodiscard]] std::shared_ptr<const Basis> basis_of(const Rules& rules, SpotCheckCounts tests);
/// Marks each property without a trace as undecided, because a limit has stopped the final tests.
void leave_undecided(CheckOutcome& outcome, StopReason stop);

}  // namespace scrutineer::node
