// Turns that a search announces before it asks for them.
//
// A node program answers many calls in one local state much faster than the same calls one
// by one. Searches meet them in another order, so they collect them first.
#pragma once

#include <cstddef>
#include <vector>

#include "model/function_ref.h"
#include "model/kit/machine.h"

namespace scrutineer::kit {

/// share(count, body) calls body(0) ... body(count - 1) from any threads.
using Share = FunctionRef<void(std::size_t, FunctionRef<void(std::size_t)>)>;

/// Appends the turns that the steps out of this state will ask for.
void add_coming_turns(const Machine& machine, const World& world, std::vector<ComingTurn>& turns);

/// Sorts the turns by local state, and shares them out to CostlyTurns::prepare.
void prepare_turns(const CostlyTurns& rules, std::vector<ComingTurn> turns, Share share,
                   FunctionRef<void()> poll);

}  // namespace scrutineer::kit
