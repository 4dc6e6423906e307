// The search by novelty for any protocol of the kit. It runs the handlers and needs no tables.
//
// The width says which features count as new. Each width has those of the widths below it.
//   1  a local state; a message with its receiver's local state; a mark; the state of the services,
//      the links and the counters of faults
//   2  the local state of the node that moved, with each message in flight
//   3  two local states
//   4  all local states together
//   5  the whole state
#pragma once

#include <cstdint>
#include <span>

#include "explorer/base/workers.h"
#include "model/function_ref.h"
#include "model/kit/machine.h"

namespace scrutineer {

/// The last width, which keeps every state.
inline constexpr int novelty_width_max = 5;

/// Calls `see` in order, from the calling thread, with the seeds and with each state that the
/// search keeps, up to `states_max` states. A state whose handler throws (kit::RuleFault,
/// kit::OutOfRange) is not expanded further. Returns whether it came to its end before
/// `states_max`. `poll` is called between batches (at least every 0.1 s or so), and may throw.
bool visit_novel(const kit::Machine& machine, std::span<const kit::World> seeds, int width,
                 std::uint64_t states_max, Workers& workers, FunctionRef<void()> poll,
                 FunctionRef<void(const kit::World&)> see);

}  // namespace scrutineer
