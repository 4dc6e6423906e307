#include "programs/subject/program_subject.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "checks/check.h"
#include "checks/simulated_check.h"
#include "checks/subject/search_obstacle.h"
#include "explorer/work_clock.h"
#include "model/packed/known.h"
#include "programs/adapter/trial.h"
#include "programs/cache/coverage.h"
#include "programs/directed/directed_hunt.h"
#include "programs/properties/view_properties.h"
#include "programs/recovery/program_nodes.h"
#include "programs/simulation/findings/walks.h"
#include "programs/simulation/simulator.h"
#include "programs/subject/basis.h"
#include "programs/subject/first_exchanges.h"
#include "programs/subject/remarks.h"
#include "programs/sweep/program_offer.h"
#include "programs/traces/phrases.h"
#include "programs/traces/recording.h"
#include "traces/judge.h"

namespace scrutineer::node {
namespace {

// These constants limit the rows of the search's tables. Without `state`, every delivery reaches a
// new local state, so the limit is low. With a service, most rows need no request.
constexpr std::size_t table_rows_without_state = 8192;
constexpr std::size_t table_rows_with_service = std::size_t{1} << 22U;
// The default limit on states if a local state grows without limit.
constexpr std::uint64_t endless_states = 100'000;

// Throws if the trace needs rules that track announced ballots. `with_all_words` then restarts.
void require_announced(const Rules& rules, const Trace& trace) {
  if (rules.asks_for_announced(served::kit_path(trace).steps))
    throw kit::RuleFault("the run loses a term or a vote that its node has never announced");
}

// Prepends a start for each node that begins down. A stored finding may date from rules in which
// the first starts were not steps.
Schedule after_first_starts(const Rules& rules, Schedule schedule) {
  for (ServerId i = rules.servers(); i >= 1; --i) {
    if (!rules.is_up(rules.initial(i)))
      schedule.actions.insert(schedule.actions.begin(), fmt::format("Restart(n{})", i));
  }
  return schedule;
}

}  // namespace

ProgramSubject::ProgramSubject(const std::shared_ptr<CheckedProgram>& program)
    : ProgramSubject(program, CheckedProgram::served(program),
                     std::make_shared<const ProgramPhrases>(program)) {}

ProgramSubject::ProgramSubject(std::shared_ptr<CheckedProgram> program, ServedProtocol protocol,
                               std::shared_ptr<const served::Phrases> phrases)
    : KitSubject(std::move(protocol), phrases.get()),
      program_(std::move(program)),
      phrases_(std::move(phrases)),
      offer_(sweep_offer_of(program_)) {}

// The user's property may name a role or a member. If no walk can see them, an election shows them.
std::unique_ptr<served::KitSubject> ProgramSubject::copy_for(ServedProtocol protocol) const {
  const Values& usual = variants.front().settings;
  if (has_simulator() && program_->environment().has_sockets && program_->is_only_simulated(usual))
    program_->learn_views(try_election(*program_, usual, program_->pool().deadline).words);
  return std::unique_ptr<KitSubject>(new ProgramSubject(program_, std::move(protocol), phrases_));
}

Subject::Origin ProgramSubject::origin() const {
  const Command& command = program_->command();
  if (const Language* const language = find_language(command.code.language))
    return {language->name.data(), Origin::Form::folder, {command.code.path}};
  return {"node", Origin::Form::command, command.words, command.folder};
}

// ---- settings

// The view decides which properties there are.
Subject::Standing ProgramSubject::standing_of(const PropertyText& property) const {
  const Values& usual = variants.front().settings;
  program_->require_runnable(usual);
  return {is_default(usual, property.name),
          obstacle_to(program_->rules(usual)->words(), property.name)};
}

std::vector<std::string_view> ProgramSubject::simulated_defaults(const Values& values) const {
  if (!program_->rules(values)->words().has_clients) return {};
  return {no_lost_write};
}

std::string ProgramSubject::add_needed_bound(Values& values) const {
  const auto entries = starts_in_trace() ? std::nullopt : program_->needed_entries(values);
  if (!entries) return "";
  values.set(setting_named(values.table(), "max_entries"), *entries);
  return fmt::format(
      "the log has no end, so max_entries is {}; --set max_entries=N chooses another bound",
      *entries);
}

std::string ProgramSubject::obstacle_in_rules(const Values& values) const {
  if (!program_->rules(values)->program().lacks_state()) return "";
  return "the program gives no state, so each copy of a message leads to a new local state";
}

// ---- searches

// A search among peers lets each clock run by itself. So it would blame reads under a lease even
// after the user has ruled out pauses and wrong clocks.
void ProgramSubject::require_searchable(const Values& values, const PropertyChoice& choice) const {
  const auto refuse_if = [&](bool applies, std::string_view property, std::string_view why) {
    if (!applies || std::ranges::count(choice.names, property) == 0) return;
    throw kit::Refusal(fmt::format("only a simulation can decide {}{}{}", property, why,
                                   program_->has_simulation() ? ending_of_search_obstacle : ""));
  };
  refuse_if(true, no_lost_write, ", since it needs a steady leader");
  refuse_if(
      program_->rules_out_pauses(values) && program_->added_value(values, max_slowdown_key) == 1,
      linearizable, " for nodes whose clocks agree");
}

void ProgramSubject::confirm(const served::Settings& here, const Trace& trace) const {
  require_announced(*program_->rules_of(here.rules->extent()), trace);
  (void)run_of(*program_, here, served::kit_path(trace));
}

void ProgramSubject::count_calls(const Values& values, SearchOptions& options) const {
  if (!options.on_progress) return;
  options.on_progress = [cache = program_->program_for(values),
                         show = options.on_progress](Progress progress) {
    const kit::CallCounts counts = cache->counts();
    progress.calls = counts.calls;
    progress.local_states = counts.local_states;
    show(progress);
  };
}

// Adapts the options to the program. If a local state seems to grow without limit, it disables
// tables and returns a description of the growth.
std::string ProgramSubject::fit_options(const Values& values, CheckOptions& options) const {
  count_calls(values, options.search);
  std::string growth = program_->growth(values).text;
  program_->require_unrefused(values);
  const auto rules = program_->rules(values);
  // Without `state`, every delivery reaches a new local state, so most table rows would be wasted.
  if (!rules->program().has_state()) {
    options.closure_rows_max = 0;
    options.table_rows_max = options.table_rows_max.value_or(table_rows_without_state);
  }
  // Complete tables would pair each node with every reply of the service, and most never arrive.
  if (program_->environment().has_service()) {
    options.closure_rows_max = 0;
    options.table_rows_max = options.table_rows_max.value_or(table_rows_with_service);
  }
  // Each row of a database's table is a call of the server, and few rows occur in any run.
  if (program_->environment().has_connections) {
    options.table_rows_max = 0;
    options.guesses = false;
  }
  // Rules that read the whole cluster cannot have tables.
  if (rules->abilities().glances != nullptr) options.guesses = false;
  if (growth.empty()) return growth;
  options.closure_rows_max = options.table_rows_max = 0;
  options.guesses = false;
  Limits& limits = options.search.limits;
  if (!limits.states_max && !limits.time_max) limits.states_max = endless_states;
  return growth;
}

CheckOutcome ProgramSubject::search(const Values& values, const CheckOptions& options,
                                    FunctionRef<CheckOutcome(const CheckOptions&)> once) const {
  const auto begin = Deadline::Clock::now();
  CheckOutcome outcome;
  program_->with_all_words(values, options.search, [&] {
    CheckOptions left = options.left_since(begin);
    const std::string growth = fit_options(values, left);
    outcome = once(left);
    if (outcome.tables && program_->environment().has_connections)
      outcome.tables->obstacle = "each row would be a call of the database";
    if (growth.empty() || !outcome.tables) return;
    outcome.tables->obstacle = "the local states seem to have no end";
    outcome.tables->endless = growth;
  });
  return outcome;
}

CheckOutcome ProgramSubject::check(const Values& values, const PropertyChoice& choice,
                                   const CheckOptions& options,
                                   const ReductionNames& in_force) const {
  require_searchable(values, choice);
  return search(values, options, [&](const CheckOptions& left) {
    return check_in_stages(values, choice, left, in_force);
  });
}

CheckOutcome ProgramSubject::cover(const Values& values, const PropertyChoice& choice,
                                   const CheckOptions& options,
                                   const ReductionNames& in_force) const {
  require_searchable(values, choice);
  return search(values, options, [&](const CheckOptions& left) {
    return KitSubject::cover(values, choice, left, in_force);
  });
}

// Remembering who has led would multiply the states and rule out symmetry. So a second search looks
// for a handover, and ends at the first one. It reuses what the first search has learned.
CheckOutcome ProgramSubject::check_in_stages(const Values& values, const PropertyChoice& choice,
                                             const CheckOptions& options,
                                             const ReductionNames& in_force) const {
  PropertyChoice first = choice;
  const std::size_t later = std::erase_if(first.names, asks_for_handover) +
                            std::erase_if(first.witnesses, asks_for_handover);
  if (!program_->environment().has_service() || later == 0 || first.names.empty()) {
    return KitSubject::check(values, choice, options, in_force);
  }
  const auto begin = WorkClock::now();
  const auto first_rules = program_->rules(values);
  kit::Known known_values;
  CheckOptions both = options;
  both.known = &known_values;
  CheckOutcome outcome = KitSubject::check(values, first, both, in_force);
  CheckOutcome second;
  if (outcome.stop == StopReason::exhausted || outcome.stop == StopReason::witnessed ||
      outcome.stop == StopReason::constraint) {
    CheckOptions left = both.left_since(begin);
    // Another run of a suite may have extended the vocabulary, which changes how values are
    // encoded.
    if (program_->rules(values) != first_rules) left.known = nullptr;
    left.search.checkpoint = nullptr;
    left.graph_states_max.reset();
    PropertyChoice alone;
    alone.names = {handover};
    second = KitSubject::check(values, alone, left, {});
    if (is_limit(second.stop)) outcome.stop = second.stop;
  }
  const bool is_cut_short = is_limit(second.stop) && second.stop != StopReason::constraint;
  const std::vector<CheckedProperty> known = std::exchange(outcome.properties, {});
  for (const auto& one : rulebook()->chosen(choice, rulebook()->configured(values))) {
    CheckedProperty& merged = outcome.properties.emplace_back(CheckedProperty{summary_of(one)});
    if (!asks_for_handover(one.name)) {
      merged = *std::ranges::find(known, one.name, &CheckedProperty::name);
    } else if (!second.properties.empty()) {
      merged = second.properties[0];
      merged.name = one.name;
    }
    if (is_cut_short && !merged.trace) merged.verdict = PropertyVerdict::undecided;
  }
  return outcome;
}

LivenessResult ProgramSubject::check_liveness(const Values& values,
                                              const LivenessQuestion& question,
                                              const CheckOptions& options,
                                              const ReductionNames& in_force) const {
  const auto begin = Deadline::Clock::now();
  LivenessResult result;
  program_->with_all_words(values, options.search, [&] {
    result = KitSubject::check_liveness(values, question, options.left_since(begin), in_force);
  });
  return result;
}

std::string ProgramSubject::obstacle_to_recovery(const Values& values) const {
  if (program_->has_simulation() && starts_in_trace())
    return "its simulated runs cannot start in a trace";
  return KitSubject::obstacle_to_recovery(values);
}

std::unique_ptr<const recovery::Nodes> ProgramSubject::nodes_in(
    const served::Settings& here) const {
  return recovery_nodes(*program_, here);
}

CheckOutcome ProgramSubject::sample_recovery(const Values& values, const PropertyChoice& choice,
                                             const SearchOptions& options,
                                             recovery::Tally& tally) const {
  SCRUTINEER_REQUIRES(!has_simulator());
  require_searchable(values, choice);
  const Deadline deadline = options.deadline();
  CheckOutcome outcome;
  program_->with_all_words(values, options, [&] {
    SearchOptions left = options;
    left.limits.time_max = deadline.time_max();
    outcome = KitSubject::sample_recovery(values, choice, left, tally);
  });
  return outcome;
}

std::optional<std::string> ProgramSubject::objection_to_setback(
    const Values& values, const std::vector<std::string>& actions, const Setback& setback) const {
  std::optional<std::string> why;
  program_->with_all_words(
      values, {}, [&] { why = KitSubject::objection_to_setback(values, actions, setback); });
  return why;
}

WalkOutcome ProgramSubject::simulate(const Values& values, const PropertyChoice& choice,
                                     const SimulationOptions& options) const {
  require_searchable(values, choice);
  WalkOutcome outcome;
  const Deadline deadline = options.deadline();
  program_->with_all_words(values, {}, [&] {
    SimulationOptions left = options;
    left.time_max = deadline.time_max();
    outcome = KitSubject::simulate(values, choice, left);
  });
  return outcome;
}

std::unique_ptr<simulation::Simulator> ProgramSubject::simulator(const Check& check) const {
  return simulator(check, simulation::Measure::all);
}

std::unique_ptr<simulation::Simulator> ProgramSubject::simulator(
    const Check& check, simulation::Measure measure) const {
  std::vector<std::string> asked;
  for (const std::string_view one : check.properties.names)
    asked.push_back(asked_as(properties, one));
  const auto subject_of =
      [asked](const std::shared_ptr<CheckedProgram>& recorded) -> const Subject& {
    static std::mutex making;
    static std::deque<ProgramSubject> all;
    const std::lock_guard lock(making);
    return all.emplace_back(recorded).asking(asked);
  };
  return simulation::make_simulator(
      *program_, check, subject_of, view_errors(program_->rules(check.settings)->words(), check),
      [program = program_->program_for(check.settings), check] {
        return remarks_on_store(*program, check);
      },
      measure);
}

HuntOutcome ProgramSubject::direct_runs(const Values& values, const PropertyChoice& choice,
                                        const SearchOptions& options) const {
  const served::Settings here = rulebook()->configured(values, choice.names_and_witnesses());
  const auto prefix = served::path_after(served::Model(here), start_);
  DirectedHunt done(*program_, here, served::end_of(prefix), choice, options, options.deadline(),
                    true);
  done.outcome.properties = with_traces(here, prefix, std::move(done.found));
  return std::move(done.outcome);
}

HuntOutcome ProgramSubject::hunt(const Values& values, const PropertyChoice& choice,
                                 const SearchOptions& options) const {
  require_searchable(values, choice);
  const Deadline deadline = options.deadline();
  HuntOutcome outcome;
  program_->with_all_words(values, options, [&] {
    SearchOptions left = options;
    left.limits.time_max = deadline.time_max();
    count_calls(values, left);
    outcome = directed_runs_in(values) > 0 ? direct_runs(values, choice, left)
                                           : KitSubject::hunt(values, choice, left);
  });
  return outcome;
}

std::shared_ptr<const Coverage> ProgramSubject::coverage(const Values& values) const {
  return coverage_of(*program_->program_for(values));
}

// Among peers, only real timers can tell whether the cluster recovers.
bool ProgramSubject::simulates_walks() const {
  return has_simulator() && !program_->environment().has_time();
}

std::optional<CheckOutcome> ProgramSubject::follow_walk(const Values& values,
                                                        const Schedule& schedule) const {
  Run walk;
  program_->with_all_words(values, {}, [&] {
    const served::Settings here = rulebook()->for_traces(values, no_property);
    for (const Schedule& one : {schedule, after_first_starts(*program_->rules(values), schedule)}) {
      try {
        walk = run_of(*program_, here, served::path_after(served::Model(here), one.actions));
        return;
      } catch (const TraceRejected&) {  // The code may no longer have these steps.
      }
    }
  });
  if (walk.empty()) return std::nullopt;
  const auto [script, is_exact] =
      simulation::script_of_walk(walk, schedule.sequel.value().setback.value(), *program_, values);
  const auto runs = simulator({this, "", "", values});
  if (const auto found = runs->follow(script)) return outcome_with(*found, runs->tally());
  if (is_exact) return std::nullopt;
  throw ScheduleUndecided(
      "a simulation cannot take the steps of this trace, so its bug may still be there; sweep the "
      "code that had the bug again, and keep that trace instead");
}

std::optional<CheckOutcome> ProgramSubject::follow(const Values& values,
                                                   const PropertyChoice& choice,
                                                   const Schedule& schedule) const {
  if (simulates_walks() && choice.recovery() != nullptr && schedule.sequel &&
      schedule.sequel->setback)
    return follow_walk(values, schedule);
  std::optional<CheckOutcome> outcome;
  program_->with_all_words(values, {}, [&] {
    const auto rules = program_->rules(values);
    outcome = KitSubject::follow(values, choice, schedule);
    const Schedule longer = after_first_starts(*rules, schedule);
    if (!outcome && longer.actions != schedule.actions)
      outcome = KitSubject::follow(values, choice, longer);
    if (!outcome) return;
    for (const CheckedProperty& one : outcome->properties) {
      if (one.kind == PropertyKind::step_invariant) require_announced(*rules, *one.trace);
    }
  });
  return outcome;
}

// Shows the first exchanges, and tests the program in a short search. A panic ends the dry run.
CheckOutcome ProgramSubject::rehearse(Check trial, CheckOptions options,
                                      FunctionRef<void(const std::string&)> show) const {
  show(first_exchanges(*program_, rulebook()->configured(trial.settings)));
  choose_properties(trial, std::vector{std::string(no_panic)});
  // A growing local state has long histories, and each new transition replays one.
  const bool is_endless = !program_->growth(trial.settings).text.empty();
  options.search.limits.states_max = is_endless ? 300 : 5000;
  options.closure_rows_max = options.table_rows_max = 0;
  options.guesses = false;
  CheckOutcome outcome = trial.protocol->check(trial.settings, trial.properties, options, {});
  trial.reductions = {};
  if (outcome.verdict == Verdict::violated) {
    show("\n" + render_report(trial, outcome, {}, {}));
    return outcome;
  }
  const auto rules = program_->rules(trial.settings);
  outcome.basis = basis_of(*rules, make_spot_checks(*rules, trial, options, outcome));
  return outcome;
}

// ---- what a result is worth

// Remarks come last, because their searches may add transitions that the basis must not count.
void ProgramSubject::check_vacuity(const Check& check, const CheckOptions& options,
                                   CheckOutcome& outcome) const try {
  const auto rules = program_->rules(check.settings);
  // The bounds and the assumptions of a search say nothing about simulated runs.
  if (has_simulator() && check.properties.recovery() != nullptr && outcome.properties.size() == 1) {
    outcome.simulated = outcome.properties[0].liveness->simulated;
    KitSubject::check_vacuity(check, options, outcome);
    std::ranges::move(remarks_on_store(rules->program(), check),
                      std::back_inserter(outcome.remarks));
    for (const std::string& text : outcome.simulated->relies_on)
      outcome.remarks.push_back(notice("adapter", "the adapter assumes: " + text));
    return;
  }
  SpotCheckCounts tests;
  if (needs_spot_checks(check, outcome)) {
    tests = make_spot_checks(*rules, check, options, outcome);
  } else {
    test_histories(*rules, options, outcome);
  }
  outcome.basis = basis_of(*rules, tests);
  outcome.coverage = coverage_of(rules->program());
  KitSubject::check_vacuity(check, options, outcome);
  add_remarks(program_->rules(check.settings), check, options, tests, outcome);
  compare_with_whole_clients(check, options, outcome);
} catch (const WorkStopped& stopped) {
  std::erase_if(outcome.properties, [&](const CheckedProperty& one) {
    return std::ranges::count(check.properties.witnesses, one.name) > 0;
  });
  leave_undecided(outcome, stopped.reason);
}

}  // namespace scrutineer::node
