// `scrutineer sweep`: looks for a bug, and proves what it can, without bounds from the user.
#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <ostream>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checks/report/simulated.h"
#include "checks/report/text.h"
#include "checks/subject/exit_status.h"
#include "checks/sweep/offer.h"
#include "checks/sweep/page/page.h"
#include "checks/sweep/proved_runs.h"
#include "checks/sweep/real_searches.h"
#include "checks/sweep/recovering.h"
#include "checks/sweep/report.h"
#include "checks/sweep/schedule.h"
#include "checks/sweep/scheduler.h"
#include "checks/sweep/simulating.h"
#include "cli/commands/adapter_report.h"
#include "cli/commands/commands.h"
#include "cli/commands/next_command.h"
#include "cli/commands/sweep_screen.h"
#include "cli/files/coverage_file.h"
#include "cli/files/last_finding.h"
#include "cli/files/node_programs.h"
#include "cli/files/settings_file.h"
#include "cli/options/quantities.h"
#include "cli/options/target.h"
#include "cli/options/view.h"
#include "cli/suite/gate.h"
#include "cli/suite/outputs.h"
#include "cli/system/running_program.h"
#include "cli/system/signals.h"
#include "model/user_text.h"
#include "traces/text/decoding.h"

namespace scrutineer::cli {
namespace {

constexpr CommandHelp sweep_help = {
    .name = "sweep",
    .summary = "Find a bug in your code or model, and prove what time allows",
    .notes = R"(
The sweep tries growing bounds on servers, terms, entries and crashes, with partial searches (hunts)
and complete ones (proofs). It samples whether the cluster recovers once faults stop, and simulates
ordinary code with its real timers. A bound that you set stays fixed. For a lease in a store, it
tells bugs from the limits that any lease has, and measures how much delay, pause and clock drift
it survives. It lists each cause, the worst first. The commands show and replay take that one.)",
    .examples = R"(
  {0} sweep --time-limit 10s --trace found.json
  {0} sweep --time-limit 10s --write-suite proved.toml)",
    .ending = R"(
Exit status:
  0 holds: 3 servers are proved (for a lease, 2), and each property was put to the test;
    or passed: hundreds of simulated runs of real code met no bug
  1 a bug   2 too little evidence   3 the bounds cannot test a property
  others: {0} help)"};

bool lacks_terms(const sweep::SweepResult& result) {
  return !result.tables.empty() && result.tables[0].plan.lacks_terms;
}

class SweepCommand final : public Command {
 public:
  SweepCommand() : Command(sweep_help) {
    add_target_options(*this, target_);
    add(option::vary, &varied_);
    add(option::property, &properties_.named);
    add(option::holds, &properties_.holds);
    add(option::reaches, &properties_.reaches);
    add(option::recovery_seed, &seed_);
    add(option::prove, &options_.wants_proof);
    add(option::accept, &accepted_);
    add(option::no_recovery, &lacks_recovery_);
    add(option::keep_going, &options_.continues,
        "go on searching after a finding, and show the trace of each");
    add(option::threads, &check_options_.search.threads);
    add(option::max_memory, &limits_.memory_bytes_max,
        "the memory for each search: 512M, 4G; default: 90% of the machine's");
    add(option::time_limit, &limits_.time_max,
        "the time for all searches together: 30s, 10m, 1h; default: 2m; a lease takes about "
        "30s, and up to 5m if its pass needs that");
    add(option::json, &json_);
    add(option::trace, &trace_, "write the trace of the first finding to a file, for 'replay'");
    add(option::write_suite, &suite_file_);
    add(option::add_to_suite, &gate_file_);
    add(option::coverage, &coverage_);
    add_report_options(*this, outputs_, false);
    add(option::allow, &allowed_);
    add(option::quiet, &is_quiet_);
    add_view_options(*this, view_);
  }

  [[nodiscard]] bool is_search() const override { return true; }

  int run(const Streams& streams) override try {
    const SignalWatch signals;
    const auto counting = take_budget_in_calls();
    limit_builds(Deadline::after(limits_.time_max, begun_));
    if (limits_.time_max) options_.time_of_lease = *limits_.time_max;
    options_.accepts_causes = !accepted_.empty();
    const bool has_own_limit = limits_.time_max.has_value();
    if (!has_own_limit) limits_.time_max = std::chrono::minutes(2);
    limit_programs(Deadline::after(limits_.time_max, begun_), limits_.memory_bytes_max);
    limit_first_walks();
    const Check check = first_check(streams);
    // A sampled lease ends as soon as it has a pass, and a client with a slow start needs longer.
    if (!has_own_limit && !options_.wants_proof && check.protocol->has_simulator() &&
        sweep::offer_of(check).finds_margins()) {
      limits_.time_max = std::chrono::minutes(5);
      limit_programs(Deadline::after(limits_.time_max, begun_), limits_.memory_bytes_max);
    }
    const sweep::Target target{
        [&](const sweep::Assignments& more) { return check_with(more, streams); },
        check.simulation.given_keys};
    begun_ += unlimited_build_time();
    invocation_ = invocation_of(check);
    SweepScreen screen(check, invocation_, view_, streams,
                       {reports_to_stderr(), counting != nullptr});
    const sweep::SweepResult result = sweep_all(target, check, signals, screen);
    screen.end_news();
    if (!result.tables.empty() && !result.tables[0].plan.raised.empty()) {
      invocation_ = invocation_of(usual_check(result.tables[0].plan.raised, streams));
    }
    if (const sweep::Offer* const offer = check.protocol->sweep_offer())
      invocation_.warnings = offer->warnings(check);
    std::erase_if(invocation_.not_varied, [&](const auto& one) {
      return !result.tables.empty() && result.tables[0].plan.axis_of(one.first) != nullptr;
    });
    write_results(result, check, screen, streams);
    if (signals.signal_number() != 0) return exit_signal_base + signals.signal_number();
    return exit_status_of(result.verdict);
  } catch (const WorkStopped& stopped) {
    return end_without_result(stopped, limits_, json_, streams);
  }

 private:
  // ---- settings

  // Tests replace the time limit by a budget in calls, so that a sweep repeats (`work_clock.h`).
  // Returns null if there is no budget.
  [[nodiscard]] std::unique_ptr<WorkClock::Counting> take_budget_in_calls() {
    constexpr const char* variable = "SCRUTINEER_SWEEP_CALLS";
    const char* const text = std::getenv(variable);
    if (text == nullptr || *text == '\0') return nullptr;
    const auto calls = static_cast<std::int64_t>(parse_count_up_to(1'000'000'000, variable, text));
    limits_.time_max = std::chrono::ceil<std::chrono::milliseconds>(calls * WorkClock::call);
    if (!was_typed(option::threads)) check_options_.search.threads = 1;
    auto counting = std::make_unique<WorkClock::Counting>();
    begun_ = WorkClock::now();
    return counting;
  }

  [[nodiscard]] Check usual_check(const sweep::Assignments& more, const Streams& streams) const {
    Target target = target_;
    target.chosen = more;
    target.rounds_times = true;
    Check check = check_of_target(target, streams);
    take_properties(properties_, check);
    check.allowed.merge(allowed_words(allowed_));
    check.simulation.accepted = {accepted_.begin(), accepted_.end()};
    check.shown = shown_expressions(view_.shown, check);
    return check;
  }

  [[nodiscard]] Check check_with(const sweep::Assignments& more, const Streams& streams) const try {
    return usual_check(more, streams);
  } catch (const ConfigurationError& error) {
    throw sweep::Unfit(error.what());
  } catch (const kit::Refusal& error) {
    throw sweep::Unfit(error.what());
  }

  // Validates all options now, so that no usage error comes after minutes of searching.
  [[nodiscard]] Check first_check(const Streams& streams) {
    Check check = usual_check({}, streams);
    if (check.properties.recovery() != nullptr) {
      throw UsageError(
          "every sweep samples recovers by itself; accepted: a sweep without that name, or check");
    }
    if (!check.properties.liveness.empty() || check.protocol->leaves_states_out) {
      throw UsageError(fmt::format("a sweep cannot decide {}; accepted: check",
                                   check.properties.liveness.empty()
                                       ? "what is within a constraint"
                                       : "'" + check.properties.liveness.front().name() + "'"));
    }
    if (std::ranges::all_of(check.properties.names, [&](std::string_view name) {
          return std::ranges::find(check.protocol->properties, name, &PropertyText::name)->kind ==
                 PropertyKind::reachable;
        })) {
      throw UsageError(
          "a sweep needs an invariant, and none is asked; accepted: --property or --holds with "
          "one, or the command check");
    }
    if (!accepted_.empty() && !check.protocol->has_simulator())
      throw UsageError(
          "--accept needs code that can be simulated; accepted: --go, --python or --java");
    require_heeded(target_, check, true);
    for (std::string& key : varied_) key = usual_key(check.settings.table(), key);
    for (const auto& [key, value] : target_.settings()) {
      if (std::ranges::count(varied_, usual_key(check.settings.table(), key)) == 0) continue;
      throw UsageError(fmt::format("{} is both set and varied; accepted: one of the two", key));
    }
    for (const std::string& key : varied_) {
      if (std::ranges::count(varied_, key) > 1)
        throw UsageError(fmt::format("--vary has {} twice", key));
    }
    NamedFiles files = {{"--json", json_},
                        {"--trace", trace_},
                        {"--write-suite", suite_file_},
                        {"--coverage", coverage_}};
    // Both options may name the same file, since a sweep writes either proofs or a finding.
    if (gate_file_ != suite_file_) files.emplace_back("--add-to-suite", gate_file_);
    require_coverage(coverage_, {&check.protocol, 1});
    for (const auto& [name, file] : files) refuse_option_as_file(name, file);
    require_usable_outputs(files, view_, check, streams);
    files.emplace_back("--output", view_.output);
    if (is_file_name(target_.name)) files.emplace_back("the target", target_.name);
    std::erase_if(files, [](const auto& one) { return one.second.empty() || one.second == "-"; });
    require_outputs(outputs_, files);
    if (gate_file_ == "-" || is_special(gate_file_)) {
      throw UsageError(fmt::format(
          "--add-to-suite is '{}'; accepted: a file, since the trace goes beside it", gate_file_));
    }
    for (const std::string& file : {gate_file_, suite_file_}) {
      if (!file.empty()) require_gate(file, *check.protocol);
    }
    return check;
  }

  [[nodiscard]] sweep::Invocation invocation_of(const Check& check) const {
    sweep::Invocation all;
    all.program = program_name();
    all.target = target_words(target_);
    all.settings = check.settings.table();
    all.has_usual_properties = !lacks_recovery_ && !check.properties.companions_stop;
    const sweep::Offer* const offer = check.protocol->sweep_offer();
    if (offer == nullptr) return all;
    for (const Setting& setting : offer->own_settings()) {
      if (std::ranges::count(varied_, setting.key) > 0) continue;
      if (setting.is_optional && check.settings[setting.key] == setting.usual) continue;
      all.not_varied.emplace_back(setting.key, value_text(setting, check.settings[setting.key]));
    }
    all.assumptions = offer->assumptions(check);
    all.relies_on = offer->relies_on(check);
    return all;
  }

  // ---- the sweep

  // If standard output carries JSON or another file, the report goes to standard error.
  [[nodiscard]] bool reports_to_stderr() const {
    return json_ == "-" || trace_ == "-" || suite_file_ == "-" || is_view_printed(view_);
  }

  // Returns the command to suggest next: for example a gate after a proof, or more time after a
  // limit. No command helps if neither a search nor a simulation can run.
  [[nodiscard]] Words next_after(const sweep::SweepResult& result, const Check& check) const {
    if (!result.findings.empty()) {
      if (!gate_file_.empty()) return {program_name(), "suite", gate_file_};
      if (is_saved_ && (trace_.empty() || trace_ == "-"))
        return {program_name(), "show", "--output", unused_name("trace", ".html")};
      return next_after_violation(command_for(result.findings.front(), invocation_), trace_);
    }
    if (!result.search_obstacle.empty() && !result.tables.empty() &&
        !result.tables[0].simulation_obstacle.empty())
      return {};
    // More time cannot prove an election without terms, or code that no search can run.
    const bool wants_gate =
        !suite_file_.empty() ||
        (options_.wants_proof && (!result.search_obstacle.empty() || lacks_terms(result)));
    if (result.verdict == Verdict::incomplete &&
        !(wants_gate && obstacle_to_gate(result).empty())) {
      const auto minutes = std::chrono::ceil<std::chrono::minutes>(*limits_.time_max * 5);
      return with_option(command_line, "--time-limit", fmt::format("{}m", minutes.count()));
    }
    if (result.verdict == Verdict::expectation_not_met) {
      Words words = {program_name(), "check", "--dry-run"};
      std::ranges::move(invocation_.target_for(check, {}), std::inserter(words, words.begin() + 2));
      return words;
    }
    if (suite_file_.empty() || suite_file_ == "-") {
      return with_option(command_line, "--write-suite", unused_name("suite", ".toml"));
    }
    return {program_name(), "suite", suite_file_};
  }

  sweep::SweepResult sweep_all(const sweep::Target& target, const Check& check,
                               const SignalWatch& signals, SweepScreen& screen) try {
    SearchOptions& search = check_options_.search;
    search.limits.memory_bytes_max =
        limits_.memory_bytes_max ? limits_.memory_bytes_max : default_memory_limit(search.threads);
    search.level_folder = default_level_folder();
    search.stop_requested = &signals.stop_requested();
    search.progress_interval = screen.progress.interval();
    const auto show = [&](const std::string& name, Method method, const Progress& one) {
      if (!is_quiet_) screen.show_progress(name, method, one);
    };
    if (!is_quiet_) screen.listen(options_);
    const auto variations = sweep::variations(check.settings, varied_);
    const std::string about = check.protocol->without_promise(check.description);
    if (!is_quiet_) {
      screen.print(printable(check.variant + (about.empty() ? "" : ": ") + about) + "\n\n");
    }
    adapter_ = AdapterReport(check, Deadline(sweep::Clock::now(), &signals.stop_requested())
                                        .later_by(*limits_.time_max * sweep::schedule::little));
    if (!is_quiet_) screen.print(adapter_.opening_text());
    sweep::RealSearches searches(target, check_options_, begun_ + *limits_.time_max, show);
    sweep::Strategies strategies = sweep::offer_of(check).strategies();
    strategies.push_back(sweep::simulating(seed_, !lacks_recovery_));
    if (!lacks_recovery_) strategies.push_back(sweep::recovering(seed_));
    return sweep::Scheduler(searches, options_).run(variations, strategies);
  } catch (const SettingError& error) {
    throw ConfigurationError(error.what());
  } catch (const kit::RuleFault& fault) {
    throw ConfigurationError(with_place(fault.what(), check.questions));
  }

  // ---- results

  void write_report(const sweep::SweepResult& result, const Check& check,
                    SweepScreen& screen) const {
    if (is_quiet_) return screen.print(verdict_text(result));
    std::string text =
        (screen.is_brief ? sweep::summary_text : sweep::table_text)(result, invocation_);
    text += gate_.report;
    if (screen.is_brief) screen.print(std::exchange(text, {}));
    for (const sweep::Finding& one : result.findings) {
      if (check.protocol->runs_code()) screen.print_once(one);
    }
    for (const sweep::Finding& one : result.others) {
      if (screen.is_brief) break;
      screen.print(std::exchange(text, {}));
      screen.print_command("also broken  ", command_for(one, invocation_));
    }
    screen.print(text + causes_text(result) + adapter_.closing_text(result) + verdict_text(result));
  }

  void report_next(const sweep::SweepResult& result, const Check& check,
                   SweepScreen& screen) const {
    const Words next = next_after(result, check);
    if (next.empty()) return;
    if (screen.is_brief && !result.findings.empty()) {
      const node::Language* const language = node::find_language(check.protocol->origin().key);
      screen.print(std::string("see also     show --full") +
                   (language == nullptr || language->has_debugger ? "; replay --debug" : "") +
                   (gate_file_.empty() ? "; sweep --add-to-suite FILE\n" : "\n"));
    }
    const bool may_lack_term = result.findings.empty() && lacks_terms(result);
    if (may_lack_term)
      screen.print(
          "next         add term to the view, and sweep again. Only if there are no terms:\n");
    screen.print_command(may_lack_term ? "             " : "next         ", next);
  }

  void write_results(const sweep::SweepResult& result, const Check& check, SweepScreen& screen,
                     const Streams& streams) {
    const sweep::Finding* const first =
        result.findings.empty() ? nullptr : &result.findings.front();
    if (!suite_file_.empty() && obstacle_to_gate(result).empty()) {
      edit_gate(
          [&] { gate_ = gate_after(result, *check.protocol, properties_.names(), suite_file_); });
    }
    write_report(result, check, screen);
    if (first != nullptr) {
      Story story = story_of(first->attempt.check, first->property());
      story.margins = margin_texts(result);
      is_saved_ = save_last_finding(story, node_options().words(), streams);
    }
    if (!gate_file_.empty()) edit_gate([&] { add_findings(result, screen, streams); });
    if (!is_quiet_ && gate_error_.empty()) report_next(result, check, screen);
    if (!json_.empty()) write_text(json_, json_text(result, invocation_), streams);
    write_traces(trace_, view_, first != nullptr ? first->attempt.check : check,
                 first != nullptr ? &first->property() : nullptr, streams, margin_texts(result));
    if (!suite_file_.empty() && (first == nullptr || suite_file_ != gate_file_))
      write_suite(result, streams);
    write_coverage(coverage_, coverage_of(result), streams);
    SuiteReport suite_report = suite_report_of(result, check);
    suite_report.suite.file = is_file_name(target_.name) ? target_.name : "sweep";
    suite_report.anchor = file_of_target(check);
    suite_report.repository = repository_around(
        suite_report.anchor->empty() ? suite_report.suite.file : *suite_report.anchor);
    suite_report.seconds = sweep::Seconds(sweep::Clock::now() - begun_).count();
    write_outputs(outputs_, suite_report, {}, streams, [&](const SuiteReport& runs) {
      return sweep::sweep_html(result, invocation_, runs);
    });
    if (!gate_error_.empty()) throw ConfigurationError(gate_error_);
  }

  // An error in the gate waits, so that the sweep's other results are not lost.
  void edit_gate(FunctionRef<void()> edit) try { edit(); } catch (const ConfigurationError& error) {
    gate_error_ = error.what();
  }

  // Returns the settings file, the protocol file, the script or the adapter; empty if there is
  // none.
  [[nodiscard]] std::string file_of_target(const Check& check) const {
    const Subject::Origin origin = check.protocol->origin();
    Words files(origin.words.rbegin(), origin.words.rend());
    if (origin.form == Subject::Origin::Form::folder)
      files.push_back(std::filesystem::path(files[0]) / "scrutineer.go");
    if (is_file_name(target_.name)) files.insert(files.begin(), target_.name);
    std::error_code error;  // a path that cannot be examined does not count as a file
    const auto found = std::ranges::find_if(files, [&](const std::string& one) {
      return std::filesystem::is_regular_file(one, error);
    });
    return found == files.end() ? "" : *found;
  }

  void add_findings(const sweep::SweepResult& result, SweepScreen& screen,
                    const Streams& streams) const {
    if (result.findings.empty() && gate_file_ != suite_file_) {
      streams.err << fmt::format("scrutineer: nothing was added to {}: no property is violated\n",
                                 printable(gate_file_));
    }
    const std::string settings_file = has_ending(target_.name, ".toml") ? target_.name : "";
    for (const sweep::Finding& one : result.findings) {
      const std::string done = add_to_gate(gate_file_, one, settings_file);
      if (!is_quiet_) screen.print("gate         " + printable(done) + "\n");
    }
    if (!is_quiet_ && !result.others.empty())
      screen.print("             it does not test for the others, so sweep again after the fix\n");
  }

  // Returns why no gate may be written. A gate must not pass despite a known bug, or for lack of
  // runs.
  [[nodiscard]] static std::string obstacle_to_gate(const sweep::SweepResult& result) {
    if (!result.findings.empty()) return "a property is violated";
    if (!gate_runs(result).empty()) return "";
    std::string why = proved_runs(result).empty()
                          ? "nothing is proved, and no sample is complete"
                          : "the sweep is incomplete, so its proofs would make a weak gate";
    for (const sweep::ResultTable& table : result.tables) {
      for (const sweep::Attempt& one : table.simulations) {
        if (const std::string more = one.outcome.simulated->shortcoming(); !more.empty())
          return fmt::format("{}; and in the simulation, {}", why, more);
      }
    }
    return why;
  }

  void write_suite(const sweep::SweepResult& result, const Streams& streams) const {
    if (const std::string why = obstacle_to_gate(result); !why.empty()) {
      streams.err << fmt::format("scrutineer: {} was not written: {}\n", printable(suite_file_),
                                 why);
      return;
    }
    if (!gate_.text.empty()) write_text(suite_file_, gate_.text, streams);
    if (!was_typed(option::node_timeout)) return;
    streams.err
        << "scrutineer: a suite's file has no --node-timeout; give it to the command suite\n";
  }

  sweep::Clock::time_point begun_ = sweep::Clock::now();
  Target target_;
  PropertyWords properties_;
  std::vector<std::string> varied_, allowed_, accepted_;
  Limits limits_;
  std::string json_, trace_, suite_file_, gate_file_, coverage_;
  SuiteOutputs outputs_;
  ViewOptions view_;
  std::uint64_t seed_ = usual_seed;
  bool lacks_recovery_ = false;
  bool is_quiet_ = false;
  bool is_saved_ = false;  // the finding was saved for `show` and `replay`
  CheckOptions check_options_;
  sweep::SweepOptions options_;
  sweep::Invocation invocation_;
  AdapterReport adapter_;
  WrittenGate gate_;
  std::string gate_error_;
};

}  // namespace

std::unique_ptr<Command> make_sweep_command() { return std::make_unique<SweepCommand>(); }

}  // namespace scrutineer::cli
