// `scrutineer replay`: validates a trace against the model.
#include <ostream>

#include <fmt/format.h>

#include "checks/subject/exit_status.h"
#include "cli/commands/commands.h"
#include "cli/files/trace_source.h"
#include "cli/system/errors.h"
#include "model/user_text.h"
#include "traces/replay/replay.h"

namespace scrutineer::cli {
namespace {

constexpr CommandHelp replay_help = {.name = "replay",
                                     .summary = "Validate a trace against the model",
                                     .examples = R"(
  {0} replay found.json)",
                                     .ending = R"(
Exit status:
  0 the trace is a behaviour of the model, and its last state decides the property
  1 it is not; the first wrong step is shown, with the guard that forbids it
  65 the file is not a trace, or contradicts itself)"};

class ReplayCommand : public Command {
 public:
  ReplayCommand() : Command(replay_help) {
    add(option::trace_file, &trace_);
    add(option::property_of_trace, &property_);
    add(option::json_answer, &is_json_);
  }

  int run(const Streams& streams) override {
    const Replay replay = scrutineer::replay(read_trace(trace_, property_, streams), true);
    const bool is_contradiction =
        replay.fault && replay.fault->kind == ReplayFaultKind::contradiction;
    const std::string name = shown_name(trace_);
    if (is_json_) {
      streams.out << replay_json(name, replay);
    } else if (is_contradiction) {
      throw ConfigurationError(fmt::format("{}: {}", name, replay.fault->text));
    } else {
      streams.out << fmt::format("{}{}\n", printable(name) + (replay.fault ? ": " : " "),
                                 replay_text(replay));
    }
    if (is_contradiction) return exit_bad_configuration;
    return replay.fault ? exit_violated : exit_holds;
  }

 private:
  std::string trace_;
  std::string property_;
  bool is_json_ = false;
};

}  // namespace

std::unique_ptr<Command> make_replay_command() { return std::make_unique<ReplayCommand>(); }

}  // namespace scrutineer::cli
