// The command that a report ends with: what a reader most likely wants to run next.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "checks/subject/subject.h"
#include "cli/options/command.h"
#include "cli/options/search.h"

namespace scrutineer::cli {

/// A command line, with the name of the program first.
using Words = std::vector<std::string>;

/// The label, and the command beside it. One that is wider than `columns` goes on after a
/// backslash.
[[nodiscard]] std::string command_text(std::string_view label, const Words& command,
                                       std::size_t columns);

/// The command with this value for the option, whether or not it had one.
[[nodiscard]] Words with_option(Words command, const std::string& option, const std::string& value);

/// TARGET, --node and the typed settings, as another command takes them.
[[nodiscard]] Words target_words(const Target& target);

/// Shows the trace if `trace` names its file; else `command` runs again, and keeps the trace.
[[nodiscard]] Words next_after_violation(const Words& command, const std::string& trace);

/// What follows a check or a partial search with this verdict: the trace, a hunt, or larger bounds.
/// Empty where no command suggests itself.
[[nodiscard]] Words next_after_search(const CheckArguments& arguments, const Check& check,
                                      Verdict verdict);

}  // namespace scrutineer::cli
