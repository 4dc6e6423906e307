// Packages of ordinary Go. The rewriter in `adapters/go` does the work, with the user's own
// Go; this program carries its sources, and unpacks them into the cache.
//
// The functions throw ConfigurationError with the rewriter's text, and OutputError.
#pragma once

#include <string>

#include "explorer/deadline.h"

namespace scrutineer::cli {

/// Returns the path of the node program for the package in this folder. At the deadline it ends the
/// build, and throws WorkStopped.
[[nodiscard]] std::string build_go_package(const std::string& folder, const Deadline& deadline);
/// Returns the text of an adapter for the package, with marks where the user has to fill in.
[[nodiscard]] std::string draft_go_adapter(const std::string& folder);

}  // namespace scrutineer::cli
