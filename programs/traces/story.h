// Builds the story of a node program's trace from the kit's story and the program's answers.
#pragma once

#include "programs/checked_program.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::node {

/// The story includes the logs and notes of the steps, and the texts of panics.
[[nodiscard]] Story story_of(CheckedProgram& checked, served::KitTrace trace);

}  // namespace scrutineer::node
