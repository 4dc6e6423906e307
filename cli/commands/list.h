// `scrutineer list`.
#pragma once

#include <string>

namespace scrutineer::cli {

/// The text for "models", "variants", "settings", "properties", "reductions", "formats",
/// "functions", or for everything but the last if empty. `file`: a protocol file, whose list it is;
/// empty for the built-in protocols. Throws ConfigurationError.
[[nodiscard]] std::string list_text(const std::string& what, const std::string& file = {});

}  // namespace scrutineer::cli
