// Which properties a command asks for: those of a list by name, and questions in a line.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace scrutineer::cli {

struct PropertyWords {
  std::vector<std::string> named;
  std::vector<std::string> holds;
  std::vector<std::string> reaches;
  std::vector<std::string> within;

  /// The names that `take_properties` takes.
  [[nodiscard]] std::vector<std::string> names() const;
};

/// Adds --property, --holds, --reaches and --within.
void declare_properties(CLI::App& command, PropertyWords& words);

}  // namespace scrutineer::cli
