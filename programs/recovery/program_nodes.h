// A node program as recovery sees it: its views, the purposes of its inputs, and its real timers.
#pragma once

#include <memory>

#include "checks/recovery/nodes.h"
#include "programs/checked_program.h"

namespace scrutineer::node {

/// The program must be live, and must outlive the result.
[[nodiscard]] std::unique_ptr<const recovery::Nodes> recovery_nodes(
    CheckedProgram& program, const served::Settings& settings);

}  // namespace scrutineer::node
