// `scrutineer simulate`: random walks, where a search would be too large.
#include <filesystem>
#include <ostream>
#include <random>

#include <fmt/format.h>

#include "checks/report/text.h"
#include "checks/subject/exit_status.h"
#include "checks/subject/outcome.h"
#include "cli/commands/commands.h"
#include "cli/files/output.h"
#include "cli/options/quantities.h"
#include "cli/options/target.h"
#include "cli/options/view.h"
#include "cli/system/errors.h"
#include "cli/system/signals.h"
#include "cli/system/streams.h"
#include "cli/terminal/progress_report.h"
#include "traces/text/amounts.h"

namespace scrutineer::cli {
namespace {

constexpr CommandHelp simulate_help = {
    .name = "simulate",
    .summary = "Take random walks through a model that is too large to check",
    .examples = R"(
  {0} simulate --walks 2000 --seed 1 --trace found.json)",
    .ending = R"(
Exit status:
  1 violated; the trace is shortened, but not known to be a shortest one
  2 incomplete: no walk met a violation, which proves nothing; never 0
  64 usage   65 bad configuration   70 internal error   74 output not written
  130, 143 after SIGINT, SIGTERM; the report is written first)"};

std::string progress_text(const SimulationProgress& progress, std::uint64_t walks_max) {
  return fmt::format("{:.1f} s  {} of {} walks  {} steps", progress.elapsed.count(),
                     count_text(progress.walks), count_text(walks_max), count_text(progress.steps));
}

class SimulateCommand : public Command {
 public:
  SimulateCommand() : Command(simulate_help) {
    add_target_options(*this, target_);
    add_property_options(*this, properties_);
    add_start_options(*this, target_, "start each walk with this trace file, under its settings");
    add(option::keep_going, &options_.continue_after_violation,
        "continue after a violation, to find a counterexample for each property");
    add(option::seed, &options_.seed);
    add(option::walks, &options_.walks_max);
    add(option::depth, &options_.depth_max);
    add(option::threads, &options_.threads);
    add(option::time_limit, &options_.time_max);
    add(option::trace, &trace_);
    add(option::quiet, &is_quiet_);
    add_view_options(*this, view_);
  }

  [[nodiscard]] bool is_search() const override { return true; }

  void prepare() override {}  // `run` reports a fault in the target before one in a value

  int run(const Streams& streams) override {
    require_start_for_at(target_);
    Check check = check_of_target(target_, streams);
    take_properties(properties_, check);
    const PropertyChoice& properties = check.properties;
    if (!properties.liveness.empty()) {
      throw UsageError(
          fmt::format("random walks cannot decide '{}'; accepted: check, or another --property",
                      properties.liveness.front().name()));
    }
    check.shown = shown_expressions(view_.shown, check);
    parse_values();
    // A 32-bit number is random enough for a seed, and short enough to be typed again.
    if (!was_typed(option::seed)) options_.seed = std::random_device{}();
    require_separate_outputs();
    require_usable_outputs({{"--trace", trace_}}, view_, check, streams);

    const SignalWatch signals;
    options_.stop_requested = &signals.stop_requested();
    const WalkOutcome outcome = walk(check, streams);
    write_report(check, outcome, streams);
    write_traces(trace_, view_, check,
                 traced_property(outcome.properties, properties.companions_stop), streams);
    if (signals.signal_number() != 0) return exit_signal_base + signals.signal_number();
    return exit_status_of(outcome.verdict);
  }

 private:
  // Stricter than `require_different_files`: it also refuses hard links and a shared device.
  void require_separate_outputs() const {
    for (const auto& [option, file] : {std::pair("--trace", trace_), {"--output", view_.output}}) {
      refuse_option_as_file(option, file);
      std::error_code error;
      if (std::filesystem::equivalent(target_.name, file, error)) {
        throw UsageError(
            fmt::format("the settings file and {} are the same file, '{}'", option, file));
      }
    }
    const bool has_both = !trace_.empty() && trace_ != "-" && !view_.output.empty();
    if (has_both && place_of(trace_) == place_of(view_.output)) {
      throw UsageError(fmt::format("--trace and --output are the same file, '{}'", trace_));
    }
  }

  WalkOutcome walk(const Check& check, const Streams& streams) {
    ProgressLine progress(streams.err, streams.is_err_terminal);
    if (!is_quiet_) {
      options_.on_progress = [&](const SimulationProgress& one) {
        progress.show_text(progress_text(one, options_.walks_max));
      };
      options_.progress_interval = progress.interval();
    }
    return check.protocol->simulate(check.settings, check.properties, options_);
  }

  // With something for programs on standard output, the report for people goes beside it.
  void write_report(const Check& check, const WalkOutcome& outcome, const Streams& streams) const {
    const bool is_beside = trace_ == "-" || is_view_printed(view_);
    std::ostream& out = is_beside ? streams.err : streams.out;
    if (is_quiet_) {
      out << simulation_verdict(check, options_, outcome) << std::flush;
      return;
    }
    std::vector<Story> stories;
    if (!is_view_printed(view_)) stories = counterexample_stories(check, outcome.properties);
    const Terminal terminal = is_beside ? file_beside(streams.out_terminal) : streams.out_terminal;
    const RenderOptions view =
        render_options(view_, terminal, check.protocol->lanes(check.settings));
    const std::string text = simulation_text(check, options_, outcome, stories, view);
    out << fitted(text, terminal.is_terminal ? view.columns : 0, view.use_color) << std::flush;
  }

  Target target_;
  PropertyWords properties_;
  std::string trace_;
  bool is_quiet_ = false;
  ViewOptions view_;
  SimulationOptions options_;
};

}  // namespace

std::unique_ptr<Command> make_simulate_command() { return std::make_unique<SimulateCommand>(); }

}  // namespace scrutineer::cli
