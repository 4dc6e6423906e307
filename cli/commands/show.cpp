// `scrutineer show`: prints a trace file in any of the formats.
#include <filesystem>

#include <fmt/format.h>

#include "checks/report/text.h"
#include "checks/subject/exit_status.h"
#include "cli/commands/commands.h"
#include "cli/files/last_finding.h"
#include "cli/files/node_programs.h"
#include "cli/files/output.h"
#include "cli/files/trace_source.h"
#include "cli/options/target.h"
#include "cli/options/view.h"
#include "cli/system/errors.h"
#include "programs/traces/recording.h"
#include "traces/replay/replay.h"
#include "traces/replay/trace_file.h"

namespace scrutineer::cli {
namespace {

constexpr std::string_view requests_format = "requests";  // it renders no story

constexpr CommandHelp show_help = {
    .name = "show", .summary = "Show the steps that lead to a bug, in any format", .examples = R"(
  {0} show found.json --full
  {0} show found.json --output found.html
  {0} show found.json --format requests --server n2    to pipe into a node program
  {0} list formats)"};

class ShowCommand : public Command {
 public:
  ShowCommand() : Command(show_help) {
    add(option::trace_or_last, &trace_);
    add(option::property_of_trace, &property_);
    add_node_options(*this);
    add(option::outlook, &wants_outlook_);
    add_view_options(*this, view_);
  }

  int run(const Streams& streams) override {
    const bool wants_requests = view_.format == requests_format;
    const ViewOptions view = wants_requests ? ViewOptions() : view_;
    const TraceFormat& format = chosen_format(view);
    refuse_option_as_file("--output", view_.output);
    const auto last = trace_.empty() ? std::optional(last_finding(streams)) : std::nullopt;
    if (last) trace_ = last->trace;
    OpenTrace trace = read_trace(trace_, property_, streams);
    if (wants_outlook_ || (node_options().is_typed() && !trace.model->is_simulated()))
      trace = with_live_program(std::move(trace), trace_);
    require_legal(trace);
    const bool is_file = !view_.output.empty() && view_.output != "-";
    if (is_file) require_another_file();
    if (wants_requests) {
      write_text(is_file ? view_.output : "-", requests_in(trace), streams);
      return exit_holds;
    }
    Story story = trace.model->story(trace);
    if (last) last->complete(story);
    add_shown_values(story, trace,
                     shown_expressions(view_.shown, *trace.subject, trace.model->settings));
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
  [[nodiscard]] std::string requests_in(const OpenTrace& trace) const {
    if (trace.node_program == nullptr) {
      throw UsageError("--format requests goes with the trace of a node program");
    }
    const Settings& settings = trace.model->settings;
    const int servers = settings["servers"];
    const ServerId server = node::server_named(view_.servers, servers);
    const node::Environment& more = trace.node_program->environment();
    if (server == no_server && !(more.has_service() && view_.servers == more.service)) {
      throw UsageError(fmt::format("--format requests needs one --server, from n1 to n{}{}",
                                   servers, more.has_service() ? ", or " + more.service : ""));
    }
    node::Run run = recorded_run(trace);
    const std::size_t last = parse_step("--to", view_.to, shown_name(trace_), trace.length());
    std::erase_if(run, [&](const node::Exchange& one) { return one.step > last; });
    return node::requests_text(trace.node_program->hello_for(settings), run, server);
  }

  static void add_outlook(Story& story, const TraceFile& trace) {
    constexpr std::uint64_t states_max = 2'000'000;  // some seconds
    if (trace.property == no_property) {
      throw UsageError("--outlook needs a trace that decides a property; this one decides none");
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
