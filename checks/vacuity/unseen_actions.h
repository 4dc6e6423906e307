// Small searches on the plain rules, for what a reduced search cannot tell: reductions drop the
// messages that can change nothing, and with them their deliveries.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>

#include "model/kit/machine.h"

namespace scrutineer::served {

enum class Sought : std::uint8_t {
  found,
  impossible,  // every state was visited
  not_found
};

/// Seeks a step with this action or this state after it: by random walks with a fixed seed, then
/// breadth first. The answer is the same in every run, unless a stop is requested.
[[nodiscard]] Sought seek_step(
    const kit::Machine& machine,
    const std::function<bool(const kit::Action&, const kit::World& next)>& is_it,
    const std::atomic<bool>* stop_requested);

}  // namespace scrutineer::served
