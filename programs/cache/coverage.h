// Finds the blocks of the user's code that ran in any cached transition.
//
// Each answer names the blocks of its own step, so the result does not depend on which process
// answered. Tables and covers also request transitions that no run reaches, so a block that ran may
// still be unreachable. But a block that never ran was certainly not checked.
#pragma once

#include "checks/subject/coverage.h"

namespace scrutineer::node {

class Program;

/// Asks the program for its blocks, and marks the executed ones. Throws like Program. REQUIRES: the
/// program's dialect has coverage.
[[nodiscard]] Coverage coverage_of(Program& program);

}  // namespace scrutineer::node
