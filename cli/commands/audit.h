// `scrutineer audit`: what really happened in a cluster, from its logs.
#pragma once

#include <memory>

#include "cli/options/command.h"

namespace scrutineer::cli {

[[nodiscard]] std::unique_ptr<Command> make_audit_command();

}  // namespace scrutineer::cli
