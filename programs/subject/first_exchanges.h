// The first requests to a node program and its answers, as a dry run shows them.
#pragma once

#include <string>

#include "programs/checked_program.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::node {

/// New processes confirm the answers. Throws kit::Refusal.
[[nodiscard]] std::string first_exchanges(CheckedProgram& program, const served::Settings& here);

}  // namespace scrutineer::node
