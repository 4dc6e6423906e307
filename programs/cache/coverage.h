// Which blocks of the user's code have run in any row of a node program.
//
// Each answer names the blocks of its own step. So the result follows from the rows, and not from
// which process has served them. Tables and covers ask for rows that no run reaches, so "ran" says
// little. But a block that never ran was surely not checked.
#pragma once

#include "checks/subject/coverage.h"

namespace scrutineer::node {

class Program;

/// Asks a program whose dialect has coverage for its blocks. Throws as Program.
[[nodiscard]] Coverage coverage_of(Program& program);

}  // namespace scrutineer::node
