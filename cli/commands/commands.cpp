#include "cli/commands/commands.h"

namespace scrutineer::cli {

Commands all_commands() {
  Commands commands;
#define SCRUTINEER_ADD_COMMAND(name, heading) \
  commands.emplace_back(make_##name##_command())->group = heading;
  SCRUTINEER_COMMANDS(SCRUTINEER_ADD_COMMAND)
#undef SCRUTINEER_ADD_COMMAND
  return commands;
}

}  // namespace scrutineer::cli
