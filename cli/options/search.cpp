#include "cli/options/search.h"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include "cli/files/output.h"
#include "cli/options/quantities.h"
#include "cli/system/errors.h"
#include "traces/formats/graph_file.h"

namespace scrutineer::cli {
namespace {

// Sets `limit` to what `parse` makes of the text of the option.
template <class T, class Parse>
void take_limit(std::optional<T>& limit, const char* option, const std::string& text, bool may_lift,
                const Parse& parse) {
  if (text.empty()) return;
  if (may_lift && text == "none") {
    limit.reset();
  } else {
    limit = parse(option, text);
  }
}

ProgressForm parse_progress(const std::string& text) {
  if (text == "none") return ProgressForm::none;
  if (text == "text") return ProgressForm::text;
  if (text == "json") return ProgressForm::json;
  throw UsageError(fmt::format("--progress is '{}'; accepted: none, text, json", text));
}

// Names may come in one word, with commas, or in several.
void take_reductions(CheckArguments& check, const SearchWords& words) {
  for (const std::string& word : words.reductions) {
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

unsigned parse_threads(const std::string& option, const std::string& text) {
  return static_cast<unsigned>(parse_count_up_to(1024, option, text));
}

void declare_search_options(CLI::App& command, CheckArguments& arguments, SearchWords& words) {
  command.add_option("--threads", words.threads, "worker threads; default: one a processor");
  command.add_option("--max-states", words.max_states, "stop, incomplete, at N states: 500000, 5M");
  command.add_option("--max-memory", words.max_memory,
                     "stop, incomplete, at this memory of a rank: 512M, 4G; default: 90% of the "
                     "machine's");
  command.add_option("--time-limit", words.time_limit, "stop, incomplete, after: 30s, 10m, 1h");
  command.add_flag_callback(
      "--no-sleep-sets", [&arguments] { arguments.uses_sleep_sets = false; },
      "take also the steps that only repeat others in another order; same result");
  command.add_option(
      "--spill,--level-dir", arguments.level_folder,
      "keep only the visited set in memory, as small as it can be, and all else in this "
      "folder");
  command.add_option("--checkpoint-every", words.checkpoint_every,
                     "time between checkpoints: 30s, 10m (the default), 1h");
  command.add_option("--progress", words.progress,
                     "none, text (the default, unless --quiet) or json: lines on standard error");
  command.add_option("--json", arguments.json,
                     "write the result as JSON to a file, or with - to standard output");
  command.add_option("--trace", arguments.trace,
                     "write the trace of the first violated property to a file, for 'replay', or "
                     "with - to standard output");
  command.add_option("--graph", arguments.graph,
                     "draw the reached graph: FILE.dot or FILE.graphml");
  command.add_option("--graph-states", words.graph_states, "states drawn, at most; default: 10000");
  command
      .add_option("--allow", words.allowed,
                  "accept what a remark is about: a guard that cannot matter, a property that says "
                  "nothing, an action, max_term; repeatable")
      ->take_all()
      ->allow_extra_args(false);
  command.add_flag("--remarks", arguments.seeks_actions,
                   "seek the actions that a reduced search did not take");
  command.add_flag("--quiet", arguments.is_quiet,
                   "no progress, and of the report the verdict only");
  add_view_options(command, arguments.view);
}

void declare_new_search(CLI::App& command, CheckArguments& check, SearchWords& words) {
  command
      .add_option("--reduction", words.reductions,
                  "the reductions to search with, by commas (see 'list reductions'), or 'none'; "
                  "default: all that keep the verdict")
      ->take_all()
      ->allow_extra_args(false);
  command.add_flag("--no-reduction", check.is_without_reduction,
                   "search without reductions; as --reduction none");
  command.add_option("--checkpoint", check.checkpoint,
                     "a new folder, to keep the search in: 'resume' goes on from there");
}

void take_new_search(CheckArguments& check, const SearchWords& words) {
  take_search_options(check, words, false);
  take_reductions(check, words);
  if (check.checkpoint.empty() && !words.checkpoint_every.empty()) {
    throw UsageError("--checkpoint-every goes with --checkpoint");
  }
}

void take_search_options(CheckArguments& arguments, const SearchWords& words,
                         bool may_lift_limits) {
  Limits& limits = arguments.limits;
  take_limit(limits.states_max, "--max-states", words.max_states, may_lift_limits, parse_count);
  take_limit(limits.memory_bytes_max, "--max-memory", words.max_memory, may_lift_limits,
             parse_size);
  take_limit(limits.time_max, "--time-limit", words.time_limit, may_lift_limits, parse_duration);
  if (!words.threads.empty()) arguments.threads = parse_threads("--threads", words.threads);
  if (!words.checkpoint_every.empty()) {
    arguments.checkpoint_interval = parse_duration("--checkpoint-every", words.checkpoint_every);
  }
  if (!words.progress.empty()) arguments.progress = parse_progress(words.progress);
  if (!words.graph_states.empty()) {
    if (arguments.graph.empty()) throw UsageError("--graph-states goes with --graph");
    arguments.graph_states_max = parse_count("--graph-states", words.graph_states);
  }
  arguments.allowed = words.allowed;
  refuse_option_as_file("--json", arguments.json);
  refuse_option_as_file("--trace", arguments.trace);
  refuse_option_as_file("--graph", arguments.graph);
  refuse_option_as_file("--output", arguments.view.output);
  refuse_option_as_file("--spill", arguments.level_folder);
  refuse_option_as_file("--checkpoint", arguments.checkpoint);
  if (!arguments.graph.empty() && graph_format_for(arguments.graph) == nullptr) {
    throw UsageError(
        fmt::format("--graph is '{}'; accepted: a file *.dot or *.graphml", arguments.graph));
  }
}

void refuse_empty_values(const CLI::App& command) {
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_positional() || option->get_expected_max() > 1) continue;
    const std::vector<std::string>& values = option->results();
    if (std::find(values.begin(), values.end(), "") == values.end()) continue;
    throw UsageError(fmt::format("{} is ''; accepted: a value", option->get_name()));
  }
}

}  // namespace scrutineer::cli
