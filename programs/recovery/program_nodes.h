// Implements `recovery::Nodes` for a node program, from its views and its inputs.
#pragma once

#include <memory>

#include "checks/recovery/nodes.h"
#include "programs/checked_program.h"

namespace scrutineer::node {

/// The program must be running, not recorded, and must outlive the result.
[[nodiscard]] std::unique_ptr<const recovery::Nodes> recovery_nodes(
    CheckedProgram& program, const served::Settings& settings);

}  // namespace scrutineer::node
