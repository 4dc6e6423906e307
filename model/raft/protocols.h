// Raft as the kit knows it: its election alone, with what stands around it, or with all its parts.
#pragma once

#include <memory>

#include "model/kit/protocol.h"
#include "model/raft/mitigations/environment.h"
#include "model/raft/settings.h"

namespace scrutineer::raft {

/// Whether anything stands around the election: the settings let it act, or a property reads it.
[[nodiscard]] bool is_surrounded(const Settings& settings, const mitigations::History& history);

/// The election alone, or with what stands around it. `history`: the variables of it that are kept.
/// States have the same form whichever guards are off.
[[nodiscard]] std::shared_ptr<const kit::Protocol> protocol_of(
    const Settings& settings, const mitigations::History& history = {});
/// All of Raft, with the parts that the settings switch on.
[[nodiscard]] std::shared_ptr<const kit::Protocol> full_protocol_of(const Settings& settings);

}  // namespace scrutineer::raft
