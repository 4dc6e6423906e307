// The environment variables of this process.
#pragma once

#include <cstdlib>
#include <string>

namespace scrutineer::cli {

/// Returns "" if the variable is not set.
[[nodiscard]] inline std::string environment_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

}  // namespace scrutineer::cli
