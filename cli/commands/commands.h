// The list of commands. A new command is a file that defines make_NAME_command(), and a line here.
#pragma once

#include <memory>
#include <string>

#include "cli/options/command.h"

// In the order of --help.
// clang-format off
#define SCRUTINEER_COMMANDS(COMMAND) \
  COMMAND(check) \
  COMMAND(sweep) \
  COMMAND(list) \
  COMMAND(show) \
  COMMAND(replay) \
  COMMAND(why_not) \
  COMMAND(explore) \
  COMMAND(possible) \
  COMMAND(settle) \
  COMMAND(resume) \
  COMMAND(hunt) \
  COMMAND(simulate) \
  COMMAND(grow) \
  COMMAND(suite) \
  COMMAND(audit) \
  COMMAND(init) \
  COMMAND(completion) \
  COMMAND(manual) \
  COMMAND(help)
// clang-format on

namespace scrutineer::cli {

#define SCRUTINEER_DECLARE_COMMAND(name) std::unique_ptr<Command> make_##name##_command();
SCRUTINEER_COMMANDS(SCRUTINEER_DECLARE_COMMAND)
#undef SCRUTINEER_DECLARE_COMMAND

/// Returns what `list WHAT` prints; an empty `what` lists everything but the functions. `file` is a
/// protocol or a protocol file, or empty for the built-in protocols. Throws UsageError and
/// ConfigurationError.
[[nodiscard]] std::string list_text(const std::string& what, const std::string& file = {});

}  // namespace scrutineer::cli
