#include "cli/commands/show.h"

#include <filesystem>

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include "checks/report/text.h"
#include "checks/subject/outcome.h"
#include "cli/files/output.h"
#include "cli/files/trace_source.h"
#include "cli/options/trace_output.h"
#include "cli/options/view.h"
#include "cli/system/errors.h"
#include "traces/replay/replay.h"
#include "traces/replay/trace_file.h"

namespace scrutineer::cli {
namespace {

constexpr const char* show_examples = R"(
Examples:
  scrutineer show found.json --full
  scrutineer show found.json --output found.html
  scrutineer list formats)";

class ShowCommand : public Command {
 public:
  CLI::App* declare(CLI::App& program) override {
    CLI::App* command = program.add_subcommand("show", "Tell a trace in any of the formats");
    add_trace_argument(*command, trace_);
    add_trace_property(*command, property_);
    command->add_flag("--outlook", wants_outlook_,
                      "how near the violation was at each step; a search from each of them");
    add_view_options(*command, view_);
    command->footer(show_examples);
    return command;
  }

  int run(const Streams& streams) override {
    const TraceFormat& format = chosen_format(view_);
    if (view_.output.starts_with("--")) {
      throw UsageError(fmt::format("--output is '{}'; accepted: a name that does not begin with --",
                                   view_.output));
    }
    const TraceFile trace = read_trace(trace_, property_, streams);
    require_legal(trace);
    const bool is_file = !view_.output.empty() && view_.output != "-";
    if (is_file) require_another_file();
    Story story = trace.model->story(trace);
    add_shown_values(story, *trace.model,
                     shown_expressions(view_.shown, protocol_of(trace), trace.model->settings));
    if (wants_outlook_) add_outlook(story, trace);
    const Terminal& terminal = streams.out_terminal;
    const RenderOptions options =
        render_options(view_, is_file ? file_beside(terminal) : terminal, story.lanes);
    if (options.from > story.length()) {
      throw UsageError(fmt::format("--from is {}; accepted: an integer from 0 to {}, the last step",
                                   options.from, story.length()));
    }
    write_text(is_file ? view_.output : "-", format.render(story, options), streams);
    return exit_holds;
  }

 private:
  static void add_outlook(Story& story, const TraceFile& trace) {
    constexpr std::uint64_t states_max = 2'000'000;  // some seconds
    if (trace.property == no_property) {
      throw UsageError("--outlook needs a trace that decides a property; this one is a behaviour");
    }
    story.explanation.outlook = trace.model->outlook(trace, states_max);
  }

  // A story of what the model cannot do would be a lie.
  void require_legal(const TraceFile& trace) const {
    const Replay replay = scrutineer::replay(trace, true);
    if (!replay.fault) return;
    throw ConfigurationError(fmt::format("{}: {}", shown_name(trace_), replay_text(replay)));
  }

  void require_another_file() const {
    std::error_code error;
    if (std::filesystem::equivalent(trace_, view_.output, error)) {
      throw UsageError(fmt::format("the trace and --output are the same file, '{}'", trace_));
    }
    require_writable(view_.output);
  }

  std::string trace_;
  std::string property_;
  bool wants_outlook_ = false;
  ViewOptions view_;
};

}  // namespace

std::unique_ptr<Command> make_show_command() { return std::make_unique<ShowCommand>(); }

}  // namespace scrutineer::cli
