// A protocol file, ready for the program: `scrutineer check my-election.lua`.
#pragma once

#include <string>

#include "properties/served_protocol.h"

namespace scrutineer {

/// `file` is what errors and traces call it, `text` what is in it. What is returned owns all that
/// its views refer to. Throws kit::RuleFault.
[[nodiscard]] ServedProtocol read_protocol(std::string file, std::string text);

}  // namespace scrutineer
