// Adds calls and time to the story of a node program.
//
// Calls are hidden members of the nodes, so the kit's story omits them. Here they become messages
// between the lanes. Ticks get their times, and the explanation uses the program's unit of time.
#pragma once

#include "programs/checked_program.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::node {

/// Extends `story`, which is the kit's story of `trace`. `rules` and `run` belong to that trace.
void add_lease_story(Story& story, const served::KitTrace& trace, const Rules& rules,
                     const Run& run);

}  // namespace scrutineer::node
