// The options that `check` and `resume` share: how much is searched, how fast, and where the
// results go.
#pragma once

#include <string>
#include <vector>

#include "cli/options/arguments.h"

namespace CLI {
class App;
}

namespace scrutineer::cli {

/// The number of threads of a search, or of a suite's runs at a time: 1 to 1024. Throws UsageError
/// with `option` in its text.
[[nodiscard]] unsigned parse_threads(const std::string& option, const std::string& text);

/// The words as they come, to be looked at after parsing.
struct SearchWords {
  std::string threads, max_states, max_memory, time_limit, graph_states, checkpoint_every, progress;
  std::vector<std::string> allowed, reductions;
};

/// Adds the options; they write into `arguments` and `words`, which must outlive the parsing.
void declare_search_options(CLI::App& command, CheckArguments& arguments, SearchWords& words);

/// Takes over what was typed. A limit that is not given stays as it is; `may_lift_limits`: "none"
/// takes it away. Throws UsageError.
void take_search_options(CheckArguments& arguments, const SearchWords& words, bool may_lift_limits);

/// Those that only a search from its beginning has: reductions, and the folder for checkpoints. The
/// second function takes over all that was typed. Throws UsageError.
void declare_new_search(CLI::App& command, CheckArguments& check, SearchWords& words);
void take_new_search(CheckArguments& check, const SearchWords& words);

/// Throws UsageError for an option given an empty value, which is what an unset variable of a
/// script leaves: it must not mean the default. Options that take a list have words of their own
/// for it.
void refuse_empty_values(const CLI::App& command);

}  // namespace scrutineer::cli
