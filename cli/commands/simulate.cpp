// `scrutineer hunt` and `scrutineer simulate`: they look for bugs where a check would be too large.
#include <filesystem>
#include <ostream>
#include <random>

#include <fmt/format.h>

#include "checks/check.h"
#include "checks/report/hunt.h"
#include "checks/report/json.h"
#include "checks/report/simulated.h"
#include "checks/report/simulation.h"
#include "checks/report/text.h"
#include "checks/simulated_check.h"
#include "checks/subject/exit_status.h"
#include "checks/subject/outcome.h"
#include "cli/commands/commands.h"
#include "cli/commands/next_command.h"
#include "cli/files/node_programs.h"
#include "cli/files/output.h"
#include "cli/options/quantities.h"
#include "cli/options/target.h"
#include "cli/options/view.h"
#include "cli/system/errors.h"
#include "cli/system/running_program.h"
#include "cli/system/signals.h"
#include "cli/system/streams.h"
#include "cli/terminal/progress_report.h"
#include "traces/text/amounts.h"

namespace scrutineer::cli {
namespace {

constexpr CommandHelp hunt_help = {
    .name = "hunt",
    .summary = "Hunt for deep bugs in a model that is too large to check",
    .notes = R"(
The hunt keeps a state only if it shows something new, and widens until a limit ends it.
With --property recovers it takes the random runs of that property instead.)",
    .examples = R"(
  {0} hunt --time-limit 10s --trace found.json)",
    .ending = R"(
Exit status:
  1 violated; the trace is shortened, but not proved shortest
  2 incomplete: the hunt met no violation, which proves nothing; never 0
  64 usage   65 bad configuration   70 internal error   74 output not written
  130, 143 after SIGINT, SIGTERM; the report is written first)"};

constexpr CommandHelp simulate_help = {
    .name = "simulate",
    .summary = "Take random runs of code or a model that is too large to check",
    .notes = R"(
Ordinary code runs with its real timers, and with every kind of fault that you have not bounded.
After its faults, each run has to get one leader again. Other targets take random walks within
their bounds.)",
    .examples = R"(
  {0} simulate --walks 2000 --seed 1 --trace found.json)",
    .ending = R"(
Exit status:
  0 sampled: you have asked only for recovers, and enough runs got a leader again
  1 violated; the trace is shortened, but not known to be a shortest one
  2 incomplete: no walk met a violation, which proves nothing
  64 usage   65 bad configuration   70 internal error   74 output not written
  130, 143 after SIGINT, SIGTERM; the report is written first)"};

std::string progress_text(const SimulationProgress& progress, std::uint64_t walks_max) {
  return fmt::format("{:.1f} s  {} of {} walks  {} steps", progress.elapsed.count(),
                     count_text(progress.walks), count_text(walks_max), count_text(progress.steps));
}

// The steps that both commands share.
class PartialSearchCommand : public Command {
 public:
  PartialSearchCommand(const CommandHelp& help, const char* called, const std::string& start_help)
      : Command(help), called_(called) {
    add_target_options(*this, target_);
    add_property_options(*this, properties_);
    add_start_options(*this, target_, start_help);
    add(option::keep_going, &keeps_going_,
        "continue after a violation, to find a counterexample for each property");
  }

  [[nodiscard]] bool is_search() const override { return true; }

  // `run` reports a fault in the target before one in a value.
  void prepare() override { parse_sound_values(); }

  int run(const Streams& streams) override try {
    const auto starting = watch_while_program_starts();
    require_start_for_at(target_);
    limit_programs(deadline(), limits().memory_bytes_max);
    limit_first_walks();
    if (was_typed(option::time_limit)) limit_builds(deadline());
    Check check = check_of_target(target_, streams);
    begun_ += unlimited_build_time();
    take_properties(properties_, check);
    if (!properties_.situations) check.properties.set_sample({}, UINT64_MAX);
    const PropertyChoice& properties = check.properties;
    for (const LivenessQuestion& one : properties.liveness) {
      if (one.is_sampled() && (may_sample_ || check.protocol->has_simulator())) continue;
      throw UsageError(fmt::format("{} cannot decide '{}'; accepted: check, or another --property",
                                   called_, one.name()));
    }
    require_heeded(target_, check, false);
    check.shown = shown_expressions(view_.shown, check);
    parse_values();
    require_separate_outputs();
    require_usable_outputs({{"--json", json_}, {"--trace", trace_}}, view_, check, streams);

    const SignalWatch signals;
    const Found outcome = search(check, signals.stop_requested(), streams);
    write_report(check, outcome, streams);
    if (!json_.empty()) write_text(json_, outcome.json(), streams);
    write_traces(trace_, view_, check,
                 traced_property(outcome.properties, properties.companions_stop), streams);
    if (signals.signal_number() != 0) return exit_signal_base + signals.signal_number();
    return exit_status_of(outcome.verdict);
  } catch (const WorkStopped& stopped) {
    return end_without_result(stopped, limits(), json_, streams);
  }

 protected:
  struct Found {
    Verdict verdict;
    std::vector<CheckedProperty> properties;
    std::string verdict_line;
    std::function<std::string(const std::vector<Story>&, const RenderOptions&)> report;
    std::function<std::string()> json = {};
    std::string seed = {};      // that repeats it
    bool is_simulated = false;  // each property is a finding, and the report is brief by itself
  };
  virtual Found search(Check& check, const std::atomic<bool>& stop, const Streams& streams) = 0;

  [[nodiscard]] virtual Limits limits() const = 0;
  [[nodiscard]] Deadline deadline() const { return Deadline::after(limits().time_max, begun_); }
  [[nodiscard]] double seconds() const {
    return Deadline::Seconds(Deadline::Clock::now() - begun_).count();
  }

  void add_recovery() {
    add_sample_options(*this, properties_,
                       "how many situations the property recovers samples; default: until a limit");
    may_sample_ = true;
  }
  // A sweep's simulation may have had a time between two ticks, and its command must repeat that.
  void round_times() { target_.rounds_times = true; }
  void add_json_option() { add(option::json, &json_); }
  void add_output_options() {
    add(option::trace, &trace_);
    add(option::quiet, &is_quiet_);
    add_view_options(*this, view_);
  }
  [[nodiscard]] bool keeps_going() const { return keeps_going_; }
  [[nodiscard]] bool is_quiet() const { return is_quiet_; }

 private:
  // Stricter than `require_different_files`: it also refuses hard links and a shared device.
  void require_separate_outputs() const {
    NamedFiles files = {{"--json", json_}, {"--trace", trace_}, {"--output", view_.output}};
    std::erase_if(files, [](const auto& one) { return one.second.empty() || one.second == "-"; });
    for (auto one = files.begin(); one != files.end(); ++one) {
      const auto& [option, file] = *one;
      refuse_option_as_file(option, file);
      std::error_code error;
      if (std::filesystem::equivalent(target_.name, file, error)) {
        throw UsageError(
            fmt::format("the settings file and {} are the same file, '{}'", option, file));
      }
      for (auto other = files.begin(); other != one; ++other) {
        if (place_of(other->second) != place_of(file)) continue;
        throw UsageError(
            fmt::format("{} and {} are the same file, '{}'", other->first, option, other->second));
      }
    }
  }

  // With something for programs on standard output, the report for people goes beside it.
  void write_report(const Check& check, const Found& outcome, const Streams& streams) const {
    const bool is_beside = json_ == "-" || trace_ == "-" || is_view_printed(view_);
    std::ostream& out = is_beside ? streams.err : streams.out;
    if (is_quiet_) {
      out << outcome.verdict_line << std::flush;
      return;
    }
    std::vector<Story> stories;
    if (!is_view_printed(view_) && !outcome.is_simulated)
      stories = counterexample_stories(check, outcome.properties);
    for (const CheckedProperty& one : outcome.properties) {
      if (!is_view_printed(view_) && outcome.is_simulated) stories.push_back(story_of(check, one));
    }
    const Terminal terminal = is_beside ? file_beside(streams.out_terminal) : streams.out_terminal;
    const RenderOptions view =
        render_options(view_, terminal, check.protocol->lanes(check.settings));
    const auto brief = brief_finding(check, stories, view, outcome.verdict_line);
    const std::string text =
        brief && !outcome.is_simulated ? *brief : outcome.report(stories, view);
    CheckArguments asked;
    asked.typed =
        outcome.seed.empty() ? command_line : with_option(command_line, "--seed", outcome.seed);
    asked.target = target_;
    asked.properties = properties_;
    asked.trace = trace_;
    out << fitted(text, view.columns, view.use_color, terminal.is_terminal)
        << command_text("next        ", next_after_search(asked, check, outcome.verdict),
                        view.columns)
        << std::flush;
  }

  const char* called_;
  std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
  Target target_;
  PropertyWords properties_;
  std::string json_;
  std::string trace_;
  bool may_sample_ = false;
  bool keeps_going_ = false;
  bool is_quiet_ = false;
  ViewOptions view_;
};

class HuntCommand final : public PartialSearchCommand {
 public:
  HuntCommand() : PartialSearchCommand(hunt_help, "a hunt", "") {
    add_recovery();
    add(option::threads, &options_.threads);
    add(option::max_states, &options_.limits.states_max);
    add(option::max_memory, &options_.limits.memory_bytes_max,
        "stop as incomplete at this much memory: 512M, 4G; default: 90% of the machine's");
    add(option::time_limit, &options_.limits.time_max,
        "stop as incomplete after this time: 30s, 10m, 1h; default: 1m");
    add_json_option();
    add_output_options();
  }

 private:
  [[nodiscard]] Limits limits() const override {
    Limits all = options_.limits;
    if (!all.time_max) all.time_max = usual_hunt_time;
    return all;
  }

  Found search(Check& check, const std::atomic<bool>& stop, const Streams& streams) override {
    check.limits = this->limits();
    Limits& limits = options_.limits;
    if (!limits.memory_bytes_max) limits.memory_bytes_max = default_memory_limit(options_.threads);
    options_.stop_requested = &stop;
    options_.continue_after_violation = keeps_going();
    ProgressLine progress(streams.err, streams.is_err_terminal);
    options_.progress_interval = progress.interval();
    options_.on_progress = [&](const Progress& one) {
      if (!is_quiet()) progress.show_text(hunt_progress_text(one));
    };
    SearchOptions left = options_;
    left.limits.time_max = deadline().time_max();
    HuntOutcome outcome = run_hunt(check, left);
    outcome.seconds = seconds();  // the first walks through a program may take most of them
    check.peak_memory_bytes = peak_memory_bytes();
    const std::string verdict = hunt_verdict(check, outcome);
    const auto report = [&check, end = hunt_details(check, outcome) + verdict](
                            const std::vector<Story>& stories, const RenderOptions& view) {
      return report_head(check, stories, view) + end;
    };
    const auto json = [&check, outcome] { return hunt_json(check, outcome); };
    return {outcome.verdict, outcome.properties, verdict, report, json};
  }

  SearchOptions options_;
};

class SimulateCommand final : public PartialSearchCommand {
 public:
  SimulateCommand()
      : PartialSearchCommand(simulate_help, "random walks",
                             "start each walk with this trace file, under its settings") {
    round_times();
    add(option::seed, &options_.seed);
    add(option::walks, &options_.walks_max);
    add(option::depth, &options_.depth_max);
    add(option::threads, &options_.threads);
    add(option::time_limit, &options_.time_max);
    add_output_options();
  }

 private:
  [[nodiscard]] Limits limits() const override { return {{}, {}, options_.time_max}; }

  Found search(Check& check, const std::atomic<bool>& stop, const Streams& streams) override {
    // A 32-bit number is random enough for a seed, and short enough to be typed again.
    if (!was_typed(option::seed)) options_.seed = std::random_device{}();
    options_.stop_requested = &stop;
    options_.continue_after_violation = keeps_going();
    ProgressLine progress(streams.err, streams.is_err_terminal);
    if (std::optional<Found> found = simulate_code(check, progress)) return *std::move(found);
    options_.progress_interval = progress.interval();
    options_.on_progress = [&](const SimulationProgress& one) {
      if (!is_quiet()) progress.show_text(progress_text(one, options_.walks_max));
    };
    SimulationOptions left = options_;
    left.time_max = deadline().time_max();
    const auto outcome = check.protocol->simulate(check.settings, check.properties, left);
    const auto report = [this, &check, outcome](const std::vector<Story>& stories,
                                                const RenderOptions& view) {
      return simulation_text(check, options_, outcome, stories, view);
    };
    return {outcome.verdict,
            outcome.properties,
            simulation_verdict(check, options_, outcome),
            report,
            nullptr,
            std::to_string(options_.seed)};
  }

  // Returns nothing if the target needs the walks instead.
  std::optional<Found> simulate_code(Check check, ProgressLine& progress) const {
    if (!check.protocol->has_simulator()) return std::nullopt;
    const bool needs_timers = check.properties.recovery() != nullptr;
    ask_for_simulation(check);
    check.simulation.seed = options_.seed;
    check.simulation.runs = options_.walks_max;
    check.simulation.depth_max = options_.depth_max;
    SearchOptions search;
    search.limits.time_max = deadline().time_max();
    search.threads = options_.threads;
    search.stop_requested = options_.stop_requested;
    search.continue_after_violation = keeps_going();
    search.progress_interval = progress.interval();
    if (!is_quiet())
      search.on_progress = [&](const Progress& one) {
        progress.show_text(hunt_progress_text(one));
      };
    // Only a walk gives the trace to a witness, and evaluates a property about messages.
    if (!needs_timers && check.properties.companions_stop &&
        !check.protocol->simulator(check)->tally().untested.empty())
      return std::nullopt;
    const Simulated result = run_simulation(check, search);
    const simulation::Tally& tally = *result.outcome.simulated;
    // A walk would run the patched client, and hide what the whole one lacks.
    if (!tally.obstacle.empty() && tally.void_runs.count > 0)
      throw kit::Refusal(tally.void_runs.first_reason);
    if (!needs_timers && !tally.obstacle.empty()) return std::nullopt;

    std::vector<CheckedProperty> shown;
    std::vector<std::string> causes;
    for (const simulation::Found& one : result.findings) {
      if (shown.empty() || keeps_going()) shown.push_back(one.property);
      causes.push_back(cause_text(one.cause));
    }
    // No search could prove `recovers`, so a sample of it alone is a full answer, as with `check`.
    const bool is_answer = check.properties.asked().size() == 1 && needs_timers &&
                           result.outcome.verdict == Verdict::sampled;
    const std::string verdict =
        simulated_verdict(result.outcome, result.findings, options_.seed, is_answer);
    const auto report = [check, tally, end = findings_text(causes) + verdict](
                            const std::vector<Story>& stories, const RenderOptions& view) {
      std::string text = printable(check.variant) + "\n\n";
      for (const Story& one : stories) text += text_of_trace(one, view) + '\n';
      if (!stories.empty() && !view.is_full) return text + end;
      return text + tally_text(tally, view.is_full) + assumptions_text(tally) + end;
    };
    return Found{is_answer || !shown.empty() ? result.outcome.verdict : Verdict::incomplete,
                 shown,
                 verdict,
                 report,
                 nullptr,
                 std::to_string(options_.seed),
                 true};
  }

  SimulationOptions options_;
};

}  // namespace

std::unique_ptr<Command> make_hunt_command() { return std::make_unique<HuntCommand>(); }
std::unique_ptr<Command> make_simulate_command() { return std::make_unique<SimulateCommand>(); }

}  // namespace scrutineer::cli
