// Adds the clients to a node program's story: their operations, and a proof in their words.
#pragma once

#include "programs/checked_program.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::node {

/// A simulation's conclusion begins with these words if the write never comes back.
inline constexpr std::string_view words_of_loss = "The write is lost for good";

/// REQUIRES: the rules have clients, and `run` has the exchanges of the trace.
void add_client_story(Story& story, const served::KitTrace& trace, const Rules& rules,
                      const Run& run, const std::optional<SimulatedRun>& simulated);

}  // namespace scrutineer::node
