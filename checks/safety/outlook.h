// The point of no return: at each moment of a trace, how near the violation was.
//
// Idea: two questions a moment. How many steps is the nearest violation away? And of the states one
// step on, from how many can a violation be reached at all, within the bounds? Where that becomes
// all of them, nothing that may still happen helps. Both are searches from the middle of a
// behaviour, and they share what they learn: a state whose successors are known is never expanded
// again; where a search found a violation, the states on its way are doomed; where it ended without
// one, all its states are safe.
//
// The searches run up to the reductions that the property allows. That is sound from any reachable
// state s: a state and its representative are alike step by step (R7 of
// `model/transition_system.h`), so the classes ahead of s are those ahead of its representative, as
// far away; and these are among the representatives that a search from the initial state visits,
// for which `docs/soundness.md` lists the proofs.
//
// Rejected: one backward pass over the whole state space, which may be far larger than what lies
// between a trace and its violation.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checks/safety/packed_check.h"
#include "properties/property.h"
#include "traces/explanation.h"

namespace scrutineer {

/// The outlook at each moment of a behaviour whose end decides `property`; for a reachable
/// property, a witness stands for a violation. A step that violates a step invariant counts as
/// reaching it, and the moment after it as 0 steps away. `states_max` bounds the states that are
/// looked at for the whole trace; where that was not enough, `is_exact` is false. Deterministic;
/// any thread.
[[nodiscard]] std::vector<Outlook> outlook_of(const PackedSpace& space,
                                              const Property<PackedSpace::State>& property,
                                              std::span<const PackedSpace::State> moments,
                                              std::uint64_t states_max);

/// The outlook at these moments of a protocol of the kit, with those of the reductions that the
/// property allows. It learns the tables that it needs. Where they are too large, or a handler
/// fails ahead, no outlook is exact.
[[nodiscard]] std::vector<Outlook> outlook_of(const kit::Machine& machine,
                                              const Property<kit::Cluster>& property,
                                              const ReductionNames& reductions,
                                              std::span<const kit::World> moments,
                                              std::uint64_t states_max);

}  // namespace scrutineer
