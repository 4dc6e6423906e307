#include "cli/commands/replay.h"

#include <ostream>

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include "checks/subject/outcome.h"
#include "cli/files/trace_source.h"
#include "cli/system/errors.h"
#include "model/user_text.h"
#include "traces/replay/replay.h"

namespace scrutineer::cli {
namespace {

constexpr const char* replay_examples = R"(
Examples:
  scrutineer replay found.json

Exit status:
  0 it is a behaviour of the model, and its end decides the property
  1 it is not; the first step that is wrong is told, with the guard that forbids it
  65 it is no trace file, or does not agree with itself)";

class ReplayCommand : public Command {
 public:
  CLI::App* declare(CLI::App& program) override {
    CLI::App* command = program.add_subcommand("replay", "Validate a trace against the model");
    add_trace_argument(*command, trace_);
    add_trace_property(*command, property_);
    command->add_flag("--json", is_json_, "the answer as JSON");
    command->footer(replay_examples);
    return command;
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
