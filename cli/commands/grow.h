// `scrutineer grow`: how far a check can go, bound by bound, within a time.
#pragma once

#include <memory>

#include "cli/options/command.h"

namespace scrutineer::cli {

[[nodiscard]] std::unique_ptr<Command> make_grow_command();

}  // namespace scrutineer::cli
