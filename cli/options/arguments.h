// The command line as a value.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "cli/options/command.h"
#include "cli/options/view.h"
#include "cli/terminal/progress_report.h"
#include "explorer/options.h"

namespace scrutineer::cli {

struct CheckArguments {
  std::string target;  // the name of a variant, or a settings file
  std::vector<std::pair<std::string, std::string>> settings;  // key, value; in order
  std::vector<std::string> properties;
  bool is_dry_run = false;   // look at everything that could be wrong, and search nothing
  bool is_estimate = false;  // say what the search would take
  std::string start;         // a trace to begin with; empty for none
  std::string at;            // after which of its steps; empty for the last
  bool continue_after_violation = false;
  std::size_t others_max = 0;  // further counterexamples of each property
  bool is_without_reduction = false;
  std::vector<std::string> reductions;  // names; empty for all, unless the member above is set
  unsigned threads = 0;                 // 0: all processors
  Limits limits;
  /// What a check does before its search counts for the limit on time.
  std::chrono::steady_clock::time_point begun = std::chrono::steady_clock::now();
  std::string json;   // a file, "-" for standard output, empty for none
  std::string trace;  // a file, "-" for standard output, empty for none
  std::string graph;  // a file, empty for none
  std::uint64_t graph_states_max = 10000;
  bool uses_sleep_sets = true;
  std::string level_folder;  // of --spill; empty for none
  std::string checkpoint;    // a folder, empty for none
  std::chrono::milliseconds checkpoint_interval = std::chrono::minutes(10);
  std::optional<ProgressForm> progress;  // default: text, or none if quiet
  bool is_quiet = false;
  std::vector<std::string> allowed;  // remarks that are accepted, as typed
  bool seeks_actions = false;        // those that a reduced search did not take
  ViewOptions view;
};

struct ListArguments {
  std::string what;  // empty: everything
  std::string file;  // a protocol file; empty for the built-in protocols
};

/// Text to be printed as it is: --help, --version.
struct PrintArguments {
  std::string text;
};

/// Any other command, its options taken.
struct CommandCall {
  std::shared_ptr<Command> command;
};

using Arguments = std::variant<CheckArguments, ListArguments, PrintArguments, CommandCall>;

/// Parses the command line, without the program's name. Throws UsageError.
[[nodiscard]] Arguments parse_arguments(const std::vector<std::string>& words);

/// Calls `look` with the program as it parses: all commands and options declared.
void describe_program(const std::function<void(const CLI::App&)>& look);

}  // namespace scrutineer::cli
