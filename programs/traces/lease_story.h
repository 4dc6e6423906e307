// What the story of a node program gains with a service or with time.
//
// Calls are hidden members of the nodes, so the kit's story knows nothing of them. Here they become
// messages between the lanes. Ticks get their times, and the proof speaks in the program's unit.
#pragma once

#include "programs/checked_program.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::node {

/// `story` is the kit's story of `trace`, which has these rules and these exchanges.
void add_lease_story(Story& story, const served::KitTrace& trace, const Rules& rules,
                     const Run& run);

}  // namespace scrutineer::node
