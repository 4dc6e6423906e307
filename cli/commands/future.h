// `scrutineer possible` and `scrutineer settle`: a check of one question about what can follow.
#pragma once

#include <memory>

#include "cli/options/command.h"
#include "properties/liveness.h"

namespace scrutineer::cli {

[[nodiscard]] std::unique_ptr<Command> make_future_command(LivenessKind kind);

}  // namespace scrutineer::cli
