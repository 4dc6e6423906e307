// The stop of an exploration at a state that one describes.
#pragma once

#include <optional>
#include <string>

#include "traces/replay/exploration.h"

namespace scrutineer {

/// Goes on to the next state in which the expression (`properties/lua/questions.h`) is true of
/// some choice of nodes: along the history, if there is one ahead, else the shortest way. Returns
/// why not, where it stays. Throws kit::RuleFault, and SettingError where there are no questions.
[[nodiscard]] std::optional<std::string> go_until(Exploration& walk, const std::string& expression);

}  // namespace scrutineer
