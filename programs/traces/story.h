// The story of a node program's trace: the kit's story, and what only the program could tell.
#pragma once

#include "programs/checked_program.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::node {

/// With the logs of its steps, their notes, and the texts of its panics.
[[nodiscard]] Story story_of(CheckedProgram& checked, served::KitTrace trace);

}  // namespace scrutineer::node
