// The runtimes for ordinary Go and Python. This program carries their sources, and unpacks them
// into the cache. Their own tools then do the work, with the user's Go or Python.
//
// The functions throw ConfigurationError with a tool's text, and OutputError. At a deadline they
// end the tool, and throw WorkStopped.
#pragma once

#include <string>
#include <vector>

#include "explorer/deadline.h"

namespace scrutineer::cli {

/// Returns the path of the node program for the package in this folder.
[[nodiscard]] std::string build_go_package(const std::string& folder, const Deadline& deadline);
/// The same with symbols, and with the user's code as it is written.
[[nodiscard]] std::string build_go_package_to_debug(const std::string& folder);
/// Returns the command that runs this adapter, if the user's Python has all that the runtime needs.
[[nodiscard]] std::vector<std::string> python_command(const std::string& adapter,
                                                      const Deadline& deadline);

/// An adapter with marks where the user has to fill in.
struct AdapterDraft {
  std::string path;  // where it belongs
  std::string text;
};
[[nodiscard]] AdapterDraft draft_python_adapter(const std::string& file);
struct GoDraft {
  std::string text;
  std::string gopls_setting;  // with which an editor resolves the adapter's import
};
[[nodiscard]] GoDraft draft_go_adapter(const std::string& folder);

/// Returns the program that a variable of the environment names, or else the usual one.
[[nodiscard]] std::string chosen_tool(const char* variable, const char* usual);

}  // namespace scrutineer::cli
