// Turns a command line into a command, and describes the commands for help, manual and completion.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "cli/options/command.h"

namespace scrutineer::cli {

/// Parses the command line, without the program's name, and returns the command that is ready to
/// run. --help and --version give a command that prints the text. Throws UsageError.
[[nodiscard]] std::unique_ptr<Command> parse_arguments(const std::vector<std::string>& words);

/// Returns the help of a command, or of the program for an empty name. Throws UsageError.
[[nodiscard]] std::string help_text(const std::string& name);

struct OptionText {
  std::string name;      // "--servers", or "FILE" for a positional
  std::string sentence;  // one line
  bool takes_value = false;
  std::string value = {};  // the kind of value: "SIZE", "FILE"
  bool is_positional = false;
  std::vector<std::string> words = {};  // the values to offer
  bool is_file = false;                 // the value may be a file or a folder
};

struct CommandText {
  std::string name;  // empty for the program itself
  std::string sentence;
  std::string footer;  // notes, examples and exit statuses
  std::vector<OptionText> options;
};

/// Returns the program itself first, then its commands in the order of --help.
[[nodiscard]] std::vector<CommandText> command_tree();

}  // namespace scrutineer::cli
