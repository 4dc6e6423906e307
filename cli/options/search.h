// The options that `check`, `possible`, `settle` and `resume` share: limits, resources and outputs.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/options/command.h"
#include "cli/options/target.h"
#include "cli/options/view.h"
#include "explorer/options.h"

namespace scrutineer::cli {

/// An empty name of a file or folder means none.
struct CheckArguments {
  std::vector<std::string> typed;  // the command line; empty for a check that is resumed
  Target target;
  PropertyWords properties;
  std::string search;        // the name of a Method; empty for a check
  bool is_dry_run = false;   // look for everything that could be wrong, but do not search
  bool is_estimate = false;  // say what the search would cost
  bool continue_after_violation = false;
  std::size_t others_max = 0;  // further counterexamples of each property
  bool is_without_reduction = false;
  std::vector<std::string> reductions;  // names; empty for all, unless the member above is set
  bool is_without_sleep_sets = false;
  unsigned threads = 0;  // 0: all processors
  Limits limits;
  /// The work before the search counts towards the time limit.
  std::chrono::steady_clock::time_point begun = std::chrono::steady_clock::now();
  std::string json;   // "-" for standard output
  std::string trace;  // "-" for standard output
  std::string coverage;
  std::string graph;
  std::uint64_t graph_states_max = 10000;
  std::string level_folder;  // of --spill
  std::string checkpoint;
  std::chrono::milliseconds checkpoint_interval = std::chrono::minutes(10);
  std::optional<ProgressForm> progress;  // default: text, or none if quiet
  bool is_quiet = false;
  std::vector<std::string> allowed;  // the remarks that the user accepts, as typed
  bool seeks_actions = false;        // look for actions that a reduced search did not take
  ViewOptions view;

  [[nodiscard]] Deadline deadline() const { return Deadline::after(limits.time_max, begun); }
  /// Returns the outputs other than --output.
  [[nodiscard]] NamedFiles files() const {
    return {{"--json", json}, {"--trace", trace}, {"--graph", graph}, {"--coverage", coverage}};
  }
};

enum class SearchKind {
  safety,    // `check`
  liveness,  // `possible` and `settle`: no graph, sleep sets or search for unused actions
  resumed,   // `resume`: the reductions are fixed, and "none" lifts a limit
};

/// Adds the options for reductions, limits, resources and outputs.
void add_search_options(Command& command, CheckArguments& arguments, SearchKind kind);

/// Parses the values of the command, and refuses the options that do not go together. A limit that
/// the user did not type keeps its value. Throws UsageError.
void take_search_options(Command& command, CheckArguments& arguments);

}  // namespace scrutineer::cli
