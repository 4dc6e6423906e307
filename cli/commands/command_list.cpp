#include "cli/commands/audit.h"
#include "cli/commands/completion.h"
#include "cli/commands/explore.h"
#include "cli/commands/future.h"
#include "cli/commands/grow.h"
#include "cli/commands/init.h"
#include "cli/commands/manual.h"
#include "cli/commands/replay.h"
#include "cli/commands/resume.h"
#include "cli/commands/show.h"
#include "cli/commands/simulate.h"
#include "cli/commands/suite.h"
#include "cli/commands/why_not.h"
#include "cli/options/command.h"

namespace scrutineer::cli {

std::vector<std::unique_ptr<Command>> all_commands() {
  std::vector<std::unique_ptr<Command>> commands;
  commands.push_back(make_show_command());
  commands.push_back(make_replay_command());
  commands.push_back(make_why_not_command());
  commands.push_back(make_explore_command());
  commands.push_back(make_future_command(LivenessKind::possible));
  commands.push_back(make_future_command(LivenessKind::settles));
  commands.push_back(make_resume_command());
  commands.push_back(make_simulate_command());
  commands.push_back(make_grow_command());
  commands.push_back(make_suite_command());
  commands.push_back(make_audit_command());
  commands.push_back(make_init_command());
  commands.push_back(make_completion_command());
  commands.push_back(make_manual_command());
  return commands;
}

}  // namespace scrutineer::cli
