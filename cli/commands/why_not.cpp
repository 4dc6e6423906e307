// `scrutineer why-not`: the conditions of an action at a step of a trace.
#include <ostream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/exit_status.h"
#include "cli/commands/commands.h"
#include "cli/files/trace_source.h"
#include "cli/options/target.h"
#include "cli/system/errors.h"
#include "model/kit/actions.h"
#include "model/user_text.h"
#include "traces/replay/exploration.h"
#include "traces/replay/replay.h"

namespace scrutineer::cli {
namespace {

constexpr CommandHelp why_not_help = {
    .name = "why-not",
    .summary = "Say which conditions of an action hold at a step of a trace",
    .examples = R"(
  {0} why-not found.json --step 0 ACTION    as a trace prints it)",
    .ending = R"(
Exit status: 0 answered, whatever the answer; 64 no such action or step; 65 not a trace file)"};

class WhyNotCommand : public Command {
 public:
  WhyNotCommand() : Command(why_not_help) {
    add(option::trace_file, &trace_);
    add(option::action, &words_);
    add_node_options(*this);
    add(option::step, &step_);
    add(option::property_of_trace, &property_);
    add(option::json_answer, &is_json_);
  }

  int run(const Streams& streams) override {
    const OpenTrace trace = read_live_trace(trace_, property_, streams);
    // An illegal step can be asked about all the same.
    const Replay replay = scrutineer::replay(trace, true);
    if (replay.fault) {
      streams.err << fmt::format("scrutineer: {}: {}\n", printable(shown_name(trace_)),
                                 printable(replay.fault->text));
    }
    const std::size_t step = parse_step("--step", step_, shown_name(trace_), trace.length());
    try {
      const auto answer = is_json_ ? why_not_json : why_not_text;
      streams.out << answer(trace, step, fmt::format("{}", fmt::join(words_, " ")));
    } catch (const kit::UnreadableAction& error) {
      throw UsageError(error.what());
    }
    return exit_holds;
  }

 private:
  std::string trace_;
  std::vector<std::string> words_;
  std::string step_;
  std::string property_;
  bool is_json_ = false;
};

}  // namespace

std::unique_ptr<Command> make_why_not_command() { return std::make_unique<WhyNotCommand>(); }

}  // namespace scrutineer::cli
