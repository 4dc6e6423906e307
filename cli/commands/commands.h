// The list of commands. A new command is a file that defines make_NAME_command(), and a line here.
#pragma once

#include <memory>
#include <string>

#include "cli/options/command.h"

// In the order of --help, each with its heading there.
// clang-format off
#define SCRUTINEER_COMMANDS(COMMAND) \
  COMMAND(init, "Start here") \
  COMMAND(sweep, "Start here") \
  COMMAND(show, "Start here") \
  COMMAND(replay, "Start here") \
  COMMAND(suite, "Start here") \
  COMMAND(check, "Start here") \
  COMMAND(list, "Look closer") \
  COMMAND(why_not, "Look closer") \
  COMMAND(explore, "Look closer") \
  COMMAND(possible, "Ask about liveness") \
  COMMAND(settle, "Ask about liveness") \
  COMMAND(resume, "Large searches") \
  COMMAND(hunt, "Large searches") \
  COMMAND(simulate, "Large searches") \
  COMMAND(grow, "Large searches") \
  COMMAND(audit, "In production") \
  COMMAND(completion, "About this program") \
  COMMAND(manual, "About this program") \
  COMMAND(help, "About this program")
// clang-format on

namespace scrutineer::cli {

#define SCRUTINEER_DECLARE_COMMAND(name, heading) std::unique_ptr<Command> make_##name##_command();
SCRUTINEER_COMMANDS(SCRUTINEER_DECLARE_COMMAND)
#undef SCRUTINEER_DECLARE_COMMAND

/// Returns what `list WHAT` prints; an empty `what` lists everything but the functions. `file` is a
/// protocol or a protocol file, or empty for the built-in protocols. Throws UsageError and
/// ConfigurationError.
[[nodiscard]] std::string list_text(const std::string& what, const std::string& file = {});

}  // namespace scrutineer::cli
