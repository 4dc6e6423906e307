// `scrutineer replay`: validates a trace against the model.
#include <ostream>

#include <fmt/format.h>

#include "checks/subject/exit_status.h"
#include "cli/commands/commands.h"
#include "cli/files/last_finding.h"
#include "cli/files/node_programs.h"
#include "cli/files/trace_source.h"
#include "cli/launch/debugger.h"
#include "cli/options/target.h"
#include "cli/system/errors.h"
#include "model/user_text.h"
#include "programs/simulation/simulator.h"
#include "programs/traces/departure.h"
#include "traces/json/place.h"
#include "traces/judge.h"
#include "traces/replay/replay.h"

namespace scrutineer::cli {
namespace {

constexpr CommandHelp replay_help = {.name = "replay",
                                     .summary = "Run a trace again on your code or model",
                                     .examples = R"(
  {0} replay found.json
  {0} replay found.json --node ./my-node    where does the code now do otherwise?
  {0} replay found.json --go . --debug      stop on the blamed line in Delve)",
                                     .ending = R"(
Exit status:
  0 the trace is a run of the code or model, and its last state decides the property
  1 it is not; the first wrong step is shown, with the guard that forbids it
  65 the file is not a trace, or contradicts itself)"};

class ReplayCommand : public Command {
 public:
  ReplayCommand() : Command(replay_help) {
    add(option::trace_or_last, &trace_);
    add_node_options(*this);
    add(option::property_of_trace, &property_);
    add(option::json_answer, &is_json_);
    add(option::debug, &wants_debugger_);
    add(option::step, &step_, "with --debug: stop in this step instead; 0 is the start of n1");
  }

  int run(const Streams& streams) override try {
    if (!wants_debugger_ && !step_.empty()) throw UsageError("--step goes with --debug");
    if (wants_debugger_ && trace_ == "-")
      throw UsageError("--debug needs standard input for itself; accepted: the trace in a file");
    if (trace_.empty()) take_last_finding(streams);
    const OpenTrace trace = read_trace(trace_, property_, streams);
    if (wants_debugger_) return debug_step(trace, shown_name(trace_), step_, last_, streams);
    const node::ProgramSubject* const program = live_program(trace);
    Replay replay = scrutineer::replay(trace, true);
    if (program != nullptr && !replay.fault) ask_the_code(*program, trace, replay);
    const bool is_contradiction =
        replay.fault && replay.fault->kind == ReplayFaultKind::contradiction;
    const std::string name = last_ && !is_json_ ? "the last finding" : shown_name(trace_);
    if (is_json_) {
      streams.out << replay_json(name, replay);
    } else if (is_contradiction) {
      throw ConfigurationError(fmt::format("{}: {}", name, replay.fault->text));
    } else if (trace.sequel && !replay.sequel && !replay.fault) {
      streams.out << fmt::format("{} replays: {}; what follows them is not decided again\n",
                                 printable(name), steps_text(replay.steps));
    } else {
      streams.out << fmt::format("{}{}\n", printable(name) + (replay.fault ? ": " : " "),
                                 replay_text(replay));
    }
    if (is_contradiction) return exit_bad_configuration;
    return replay.fault ? exit_violated : exit_holds;
  } catch (const NotATrace& error) {
    throw ConfigurationError(fmt::format("{}: {}", shown_name(trace_), error.what()));
  }

 private:
  void take_last_finding(const Streams& streams) {
    last_ = last_finding(streams);
    trace_ = last_->trace;
    if (node_options().is_typed() || last_->program.empty()) return;
    const std::vector<std::string> program = last_->program_from_here();
    for (const BoundOption& one : bound_options()) {
      if (one.name == program[0]) *std::get<std::string*>(one.variable) = program.at(1);
    }
  }

  // The file agrees with its own recording. Whether a trap or a loop follows is not asked again.
  static void ask_the_code(const node::ProgramSubject& live, const OpenTrace& trace,
                           Replay& replay) {
    const Settings values = settings_for(live, trace);
    const std::optional<node::SimulatedRun>& simulated = trace.node_program->simulated_run();
    const auto departure =
        simulated ? simulation::departure_from(recorded_run(trace), simulated->script,
                                               live.program(), values)
                  : node::departure_from(recorded_run(trace), *live.program().program_for(values));
    if (!departure && trace.sequel && trace.sequel->setback)
      return ask_for_recovery(live, values, trace, replay);
    replay.sequel.reset();
    if (!departure) return;
    const std::size_t step = departure->step;
    const std::string action = step == 0 ? "the start" : trace.path.steps[step - 1].first.text;
    replay.fault = {ReplayFaultKind::other_state,
                    step,
                    fmt::format("step {}: at {}, {}", step, action, departure->text),
                    {},
                    {}};
  }

  // A fix often leaves the steps as they were, and changes only what follows them.
  static void ask_for_recovery(const node::ProgramSubject& live, const Settings& values,
                               const OpenTrace& trace, Replay& replay) {
    std::optional<std::string> why;
    try {
      const std::optional<node::SimulatedRun>& simulated = trace.node_program->simulated_run();
      if (!simulated && !live.simulates_walks()) {
        why = live.objection_to_setback(values, actions_of(trace.path), *trace.sequel->setback);
      } else if (simulated ? !live.simulator({&live, "", "", values})->follow(simulated->script)
                           : !live.follow_walk(values, {actions_of(trace.path), trace.sequel})) {
        why = "the cluster recovers";
      }
    } catch (const TraceRejected& error) {
      why = error.what();
    } catch (const ScheduleUndecided&) {
      replay.sequel.reset();
    }
    if (!why) return;
    replay.fault = {ReplayFaultKind::claim,
                    std::nullopt,
                    "every step is legal, but " + denial_text(*trace.sequel, *why),
                    {},
                    {}};
  }

  std::string trace_;
  std::optional<LastFinding> last_;  // if the user has named no trace
  std::string property_;
  std::string step_;
  bool wants_debugger_ = false;
  bool is_json_ = false;
};

}  // namespace

std::unique_ptr<Command> make_replay_command() { return std::make_unique<ReplayCommand>(); }

}  // namespace scrutineer::cli
