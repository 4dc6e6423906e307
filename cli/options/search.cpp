#include "cli/options/search.h"

#include <utility>

#include <fmt/format.h>

#include "cli/files/node_programs.h"
#include "cli/files/output.h"
#include "cli/system/errors.h"
#include "traces/formats/graph_file.h"

namespace scrutineer::cli {
namespace {

template <class T>
void add_limit(Command& command, const ParsedOption<T>& parsed, std::optional<T>& limit,
               SearchKind kind) {
  BoundOption& bound = command.add(parsed, &limit);
  if (kind != SearchKind::resumed) return;
  bound.parse = [&limit, parse = bound.parse](const std::string& text) {
    limit.reset();
    if (text != "none") parse(text);
  };
}

// Names may come in one word, with commas, or in several.
void split_reductions(CheckArguments& check) {
  for (const std::string& word : std::exchange(check.reductions, {})) {
    std::size_t begin = 0;
    for (std::size_t comma = 0; comma != std::string::npos; begin = comma + 1) {
      comma = word.find(',', begin);
      check.reductions.push_back(word.substr(begin, comma - begin));
    }
  }
  if (check.reductions.empty()) return;
  if (check.is_without_reduction) {
    throw UsageError("--reduction and --no-reduction cannot go together");
  }
  const bool is_none = check.reductions.size() == 1 && check.reductions[0] == "none";
  if (!check.graph.empty() && !is_none) {
    throw UsageError("--reduction cannot go with --graph, which draws the states as they are");
  }
}

}  // namespace

void add_search_options(Command& command, CheckArguments& arguments, SearchKind kind) {
  const bool is_liveness = kind == SearchKind::liveness;
  if (kind != SearchKind::resumed) {
    command.add(option::reduction, &arguments.reductions);
    command.add(option::no_reduction, &arguments.is_without_reduction);
    command.add(option::checkpoint, &arguments.checkpoint);
  }
  command.add(option::threads, &arguments.threads);
  add_limit(command, option::max_states, arguments.limits.states_max, kind);
  add_limit(command, option::max_memory, arguments.limits.memory_bytes_max, kind);
  add_limit(command, option::time_limit, arguments.limits.time_max, kind);
  if (!is_liveness) command.add(option::no_sleep_sets, &arguments.is_without_sleep_sets);
  command.add(option::spill, &arguments.level_folder);
  command.add(option::checkpoint_every, &arguments.checkpoint_interval);
  command.add(option::progress, &arguments.progress);
  command.add(option::json, &arguments.json);
  command.add(option::trace, &arguments.trace);
  command.add(option::coverage, &arguments.coverage);
  if (!is_liveness) {
    command.add(option::graph, &arguments.graph);
    command.add(option::graph_states, &arguments.graph_states_max);
  }
  command.add(option::allow, &arguments.allowed);
  if (!is_liveness) command.add(option::remarks, &arguments.seeks_actions);
  command.add(option::quiet, &arguments.is_quiet);
  add_view_options(command, arguments.view);
}

void take_search_options(Command& command, CheckArguments& arguments) {
  command.parse_values();
  if (!arguments.is_estimate) {
    limit_programs(arguments.deadline(), arguments.limits.memory_bytes_max);
    limit_builds(arguments.deadline());
  }
  if (arguments.graph.empty() && command.was_typed(option::graph_states)) {
    throw UsageError("--graph-states goes with --graph");
  }
  for (const auto& [name, file] : arguments.files()) refuse_option_as_file(name, file);
  refuse_option_as_file("--output", arguments.view.output);
  refuse_option_as_file("--spill", arguments.level_folder);
  refuse_option_as_file("--checkpoint", arguments.checkpoint);
  if (!arguments.graph.empty() && graph_format_for(arguments.graph) == nullptr) {
    throw UsageError(
        fmt::format("--graph is '{}'; accepted: a file *.dot or *.graphml", arguments.graph));
  }
  split_reductions(arguments);
  if (arguments.checkpoint.empty() && command.was_typed(option::checkpoint_every)) {
    throw UsageError("--checkpoint-every goes with --checkpoint");
  }
}

}  // namespace scrutineer::cli
