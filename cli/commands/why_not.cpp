#include "cli/commands/why_not.h"

#include <charconv>
#include <ostream>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include "checks/subject/outcome.h"
#include "cli/files/trace_source.h"
#include "cli/system/errors.h"
#include "model/kit/actions.h"
#include "model/user_text.h"
#include "traces/replay/exploration.h"
#include "traces/replay/replay.h"

namespace scrutineer::cli {
namespace {

constexpr const char* why_not_examples = R"(
Examples:
  scrutineer why-not found.json --step 0 ACTION    as a trace prints it

Exit status: 0 answered, whatever the answer; 64 no such action or step; 65 no trace file)";

class WhyNotCommand : public Command {
 public:
  CLI::App* declare(CLI::App& program) override {
    CLI::App* command = program.add_subcommand(
        "why-not", "Say which conditions of an action hold at a step of a trace");
    add_trace_argument(*command, trace_);
    command->add_option("ACTION", words_, "an action as traces print it, in one word or in several")
        ->required();
    command->add_option("--step", step_,
                        "in the state after this step, 0 for the initial one; default: the last");
    add_trace_property(*command, property_);
    command->add_flag("--json", is_json_, "the answer as JSON");
    command->footer(why_not_examples);
    return command;
  }

  int run(const Streams& streams) override {
    const TraceFile trace = read_trace(trace_, property_, streams);
    // An illegal step can be asked about all the same.
    const Replay replay = scrutineer::replay(trace, true);
    if (replay.fault) {
      streams.err << fmt::format("scrutineer: {}: {}\n", printable(shown_name(trace_)),
                                 printable(replay.fault->text));
    }
    const std::size_t step = chosen_step(trace.length());
    try {
      const auto answer = is_json_ ? why_not_json : why_not_text;
      streams.out << answer(trace, step, fmt::format("{}", fmt::join(words_, " ")));
    } catch (const kit::UnreadableAction& error) {
      throw UsageError(error.what());
    }
    return exit_holds;
  }

 private:
  [[nodiscard]] std::size_t chosen_step(std::size_t last) const {
    if (step_.empty()) return last;
    std::size_t step = 0;
    const char* const text_end = step_.data() + step_.size();
    const auto [end, error] = std::from_chars(step_.data(), text_end, step);
    if (error == std::errc{} && end == text_end && step <= last) return step;
    throw UsageError(fmt::format("--step is '{}'; accepted: 0 to {}, the steps of {}", step_, last,
                                 shown_name(trace_)));
  }

  std::string trace_;
  std::vector<std::string> words_;
  std::string step_;
  std::string property_;
  bool is_json_ = false;
};

}  // namespace

std::unique_ptr<Command> make_why_not_command() { return std::make_unique<WhyNotCommand>(); }

}  // namespace scrutineer::cli
