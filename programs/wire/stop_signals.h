// The signals by which a supervisor asks a process to end.
#pragma once

#include <string_view>

namespace scrutineer::node {

/// Correct code may stop its election for good at such an input, even if its process lives on. The
/// supervisor then kills the process and starts it again, and so does recovery.
[[nodiscard]] inline bool is_stop_signal(std::string_view input) {
  return input == "(SIGTERM)" || input == "(SIGINT)" || input == "(SIGQUIT)";
}

}  // namespace scrutineer::node
