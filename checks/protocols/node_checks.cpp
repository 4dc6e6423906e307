#include "checks/protocols/node_checks.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/protocols/kit_subject.h"
#include "checks/safety/learner.h"
#include "checks/safety/thresholds.h"
#include "checks/subject/evidence.h"
#include "checks/vacuity/small_searches.h"
#include "model/user_text.h"
#include "programs/properties/view_properties.h"
#include "programs/rows/coverage.h"
#include "programs/spot_checks/spot_checks.h"
#include "properties/lua/question_text.h"
#include "traces/text/amounts.h"

namespace scrutineer::node {
namespace {

std::string exchange_text(const std::string& request, const std::string& answer) {
  constexpr std::size_t size_max = 600;
  return fmt::format("  > {}\n  < {}{}\n", printable(request),
                     printable(answer.substr(0, size_max)), answer.size() > size_max ? "..." : "");
}

// A view decides which properties there are, and a slip in it must not pass for a verdict.
void remark_on_defaults(const Vocabulary& words, const Check& check, std::vector<Remark>& remarks) {
  const auto misses = near_misses(words);
  for (const auto& [member, meant] : misses) {
    remarks.push_back(
        {"view",
         fmt::format("the view has {0} and no {1}, so the properties that read {1} are "
                     "off; rename {0} to {1}, or name what to check with --property",
                     member, meant),
         true});
    remarks.back().is_final = true;  // without a term, the search may have no end
  }
  if (words.has_service && !words.has("role") && misses.empty()) {
    remarks.push_back(
        {"view",
         fmt::format(
             "{} is off: the view has no role; add it, or name what to check with --property",
             without_terms),
         true});
    remarks.back().is_final = true;
  }
  if (const std::string why = obstacle_to(words, "election_safety");
      !why.empty() && !words.has_service) {
    const bool needs_advice = (words.has("role") || words.has("term")) && misses.empty();
    const std::string advice =
        words.has("role") ? fmt::format("; add it, or ask for --property {}", without_terms)
                          : "; add it, or name what to check with --property";
    remarks.push_back({"election_safety",
                       fmt::format("election_safety is off: {}{}", why, needs_advice ? advice : ""),
                       needs_advice});
    remarks.back().is_final = needs_advice;
  }
  if (words.has("log") && !words.has("commit") && misses.empty()) {
    remarks.push_back(notice("view", "the properties of commits are off: the view has no commit"));
  }
  for (const std::string_view name : default_properties(words, check.settings)) {
    if (std::ranges::count(check.properties.names, name) > 0) continue;
    remarks.push_back({"view",
                       fmt::format("{} was not checked, since the first views lack what it reads; "
                                   "give every view all members",
                                   name),
                       true});
    return;
  }
}

// The roles go into the verdict's line if a premise has failed there.
void remark_on_roles(const Vocabulary& words, CheckOutcome& outcome) {
  const auto leads = [&](const std::string& role) { return words.leads(role); };
  if (!words.has("role") || outcome.stop != StopReason::exhausted) return;
  const auto elected =
      std::ranges::find(outcome.properties, someone_elected, &CheckedProperty::name);
  const bool is_unmet = elected != outcome.properties.end() && !elected->trace;
  if (!is_unmet && std::ranges::any_of(words.roles, leads)) return;
  std::string text = roles_text(words);
  const auto decisive = std::ranges::find_if(outcome.remarks, &Remark::is_decisive);
  if (decisive != outcome.remarks.end()) {
    decisive->text += "; " + text;
  } else {
    outcome.remarks.push_back(notice("view", std::move(text)));
    outcome.remarks.back().is_decisive = is_unmet;
  }
}

void remark_on_view(const Vocabulary& words, const Check& check, std::vector<Remark>& remarks) {
  const std::vector<std::string_view>& asked = check.properties.names;
  for (const std::string_view name : asked) {
    for (const std::string_view premise : check.protocol->premises_of(name)) {
      const std::string why = obstacle_to(words, premise);
      if (why.empty()) continue;
      remarks.push_back(
          {std::string(name),
           fmt::format("nobody has looked whether {} was put to the test: {}", name, why)});
    }
  }
  const auto is_users = [&](std::string_view name) {
    return is_question(asked_as(check.protocol->properties, name));
  };
  for (const std::string member : {"id", "up"}) {
    if (!words.has(member) || std::ranges::none_of(asked, is_users)) continue;
    remarks.push_back(
        {"view",
         fmt::format("the view's {0} is view_{0} to a question; {0} is Scrutineer's own", member)});
  }
}

void remark_on_events(const Rules& rules, const Check& check, CheckOutcome& outcome) {
  struct EventWords {
    std::string_view budget, left_out, idle;
  };
  static constexpr std::array<EventWords, 4> events = {
      {{kit::detour_texts[kit::Detour::delay].budget, "the races inside a node",
        "no step has had choices"},
       {kit::signal_budget, "the signals that the code listens for",
        "no node has listened for a signal"},
       {kit::detour_texts[kit::Detour::failed_write].budget, "that a write to the disk may fail",
        "no node has written to its disk"},
       {kit::detour_texts[kit::Detour::failed_dial].budget, "that a dial may fail",
        "no node has dialled"}}};
  if (outcome.stop != StopReason::exhausted) return;
  const kit::Bounds bounds = kit::bounds_of(check.settings);
  for (const auto& [budget, left_out, idle] : events) {
    const bool is_set = bounds.has_budget(budget);
    if (is_set == rules.program().has_event(budget)) continue;
    const std::string key = kit::budget_key(budget);
    outcome.remarks.push_back(
        is_set ? Remark{key, fmt::format("{} tests nothing: {}", key, idle), true}
               : notice(key, fmt::format("{} 0 leaves out {}", key, left_out)));
  }
}

bool awaits_renewal(const Rules& rules, const kit::World& world) {
  const History* const service = rules.history_in(no_server, world.service[0]);
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    for (const OpenCall& call : rules.pending_in(world.node[at(i)]).slots) {
      if (call.phase != OpenCall::Phase::asked) continue;
      const Request request{Request::Kind::deliver, i, call.body, 0, 0, 0, call.age};
      if (rules.program().row(service, request)->answer->renews == true) return true;
    }
  }
  return false;
}

// Tables also ask the service about calls that no run makes, so a renewal needs a real run.
void remark_on_renewals(const std::shared_ptr<const Rules>& rules, const Check& check,
                        const CheckOptions& options, CheckOutcome& outcome) {
  const Program& program = rules->program();
  if (outcome.stop != StopReason::exhausted || !program.tells_renewals()) return;
  const kit::Machine machine(rules, kit::bounds_of(check.settings));
  const auto is_renewing = [&](const kit::World& world) { return awaits_renewal(*rules, world); };
  served::Sought sought = served::Sought::impossible;
  if (program.has_renewal()) {
    (void)kit::fault_in([&] {
      sought = served::seek_state(machine, machine.initial(), is_renewing,
                                  options.search.stop_requested);
    });
  }
  if (sought == served::Sought::found) return;
  outcome.remarks.push_back(notice(
      "renewal",
      sought == served::Sought::impossible
          ? "no holder was ever seen to renew the lease, so a faulty renewal would not show"
          : "a partial search saw no holder renew the lease, so a faulty renewal may not show"));
}

// The verdict does not need it, so it is left out if the time is over.
std::shared_ptr<const Coverage> coverage_if_any(Program& program) try {
  if (program.dialect.coverage.empty() || !program.is_live()) return nullptr;
  return std::make_shared<const Coverage>(coverage_of(program));
} catch (const WorkStopped&) {
  return nullptr;
}

void remark_on_settings(const Rules& rules, const Check& check, CheckOutcome& outcome) {
  std::vector<Remark>& remarks = outcome.remarks;
  for (const auto& [name, most] : kit::bounds_of(check.settings).max_inputs) {
    const Setting& row = setting_named(check.settings.table(), kit::budget_key(name));
    if (!row.key.starts_with(kit::budget_prefix)) continue;
    if (rules.words().inputs.contains(name) || most == row.usual) continue;
    remarks.push_back({"max_inputs",
                       fmt::format("{} bounds nothing: no node has offered this input", row.key),
                       true});
  }
  if (rules.environment().has_service() && !rules.environment().has_time()) {
    remarks.push_back({"tick",
                       R"(no time passes, so nothing expires; add "tick": "1s" to the answer to )"
                       "hello, or pass --allow tick",
                       true});
  }
  for (const std::string& name : rules.program().dialect.left_out) {
    const std::string key = fmt::format("{}{}", leave_out_prefix, printable(name));
    if (!rules.program().has_in_state(name)) {
      remarks.push_back({"leave_out", key + " leaves nothing out: no state has had this member"});
    } else if (outcome.code && outcome.code->state_tests > 0) {
      remarks.push_back(notice(
          "leave_out", fmt::format("{}: if this member matters, the verdict may be wrong; {} spot "
                                   "checks were aimed at what is left out",
                                   key, count_text(outcome.code->aimed_tests))));
    }
  }
}

}  // namespace

void count_calls(const served::Rulebook& rulebook, const Settings& values, SearchOptions& options) {
  if (rulebook.described.program == nullptr || !options.on_progress) return;
  options.on_progress = [program = rulebook.described.program->program_for(values),
                         show = options.on_progress](Progress progress) {
    const kit::CallCounts counts = program->counts();
    progress.calls = counts.calls;
    progress.local_states = counts.local_states;
    show(progress);
  };
}

std::string fit_options(const served::Rulebook& rulebook, const Settings& values,
                        CheckOptions& options) {
  const auto& program = rulebook.described.program;
  if (program == nullptr) return "";
  count_calls(rulebook, values, options.search);
  std::string growth = program->growth(values).text;
  program->require_unrefused(values);
  // Without `state` every delivery leads somewhere new, so most rows would be asked in vain.
  if (!program->rules(values)->program().has_state()) {
    options.closure_rows_max = 0;
    options.table_rows_max = options.table_rows_max.value_or(threshold::history_rows);
  }
  // A closure would bring each node the replies of all states of the service, and most never come.
  if (program->environment().has_service()) {
    options.closure_rows_max = 0;
    options.table_rows_max = options.table_rows_max.value_or(threshold::service_rows);
  }
  if (program->rules(values)->glances()) options.guesses = false;  // it has no tables
  if (growth.empty()) return growth;
  options.closure_rows_max = options.table_rows_max = 0;
  options.guesses = false;
  Limits& limits = options.search.limits;
  if (!limits.states_max && !limits.time_max) limits.states_max = threshold::endless_states;
  return growth;
}

void vouch_for(const served::Rulebook& rulebook, const Check& check, const CheckOptions& options,
               CheckOutcome& outcome, bool is_trial) {
  const auto rules = rulebook.described.program->rules(check.settings);
  const auto speaks_of_all = [](const CheckedProperty& one) {
    return one.liveness != nullptr && !is_limit(one.liveness->stop) &&
           one.liveness->stop != StopReason::violation;
  };
  SpotCheckCounts tests;
  const bool is_whole = check.properties.has_search() && outcome.stop == StopReason::exhausted;
  if (is_trial || is_whole || std::ranges::any_of(outcome.properties, speaks_of_all)) {
    const auto begin = std::chrono::steady_clock::now();
    const std::chrono::duration<double> spent(outcome.seconds - outcome.seconds_before);
    CheckOptions left =
        options.left_since(begin - std::chrono::duration_cast<std::chrono::milliseconds>(spent));
    left.search.ranks = &Ranks::alone();  // only the first rank judges
    Learner learner(left);
    const auto share = [&](std::size_t count, FunctionRef<void(std::size_t)> body) {
      learner.share(count, true, body);
    };
    const auto stop = learner.limited([&] {
      tests = spot_check(rules->program(), kit::bounds_of(check.settings), share, 1,
                         spot_check_factor(check.settings));
    });
    outcome.seconds +=
        std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
    if (stop) {
      outcome.stop = *stop;
      if (outcome.stop_before_answers) outcome.stop_before_answers = stop;
      for (CheckedProperty& one : outcome.properties) {
        if (!one.trace) one.verdict = PropertyVerdict::undecided;
      }
      outcome.verdict = earned_verdict(outcome);
    }
  }
  Evidence all = rules->program().evidence();
  outcome.code = {all.calls,     all.local_states,     all.replays, tests.all,
                  all.has_state, all.has_crash_points, tests.aimed, std::move(all.assumptions)};
  outcome.code->has_service = rules->environment().has_service();
  if (!is_trial) outcome.code->coverage = coverage_if_any(rules->program());
}

void add_remarks(const served::Rulebook& rulebook, const Check& check, const CheckOptions& options,
                 CheckOutcome& outcome) {
  const auto rules = rulebook.described.program->rules(check.settings);
  remark_on_roles(rules->words(), outcome);
  remark_on_view(rules->words(), check, outcome.remarks);
  if (!check.properties.companions_stop) remark_on_defaults(rules->words(), check, outcome.remarks);
  remark_on_settings(*rules, check, outcome);
  remark_on_events(*rules, check, outcome);
  remark_on_renewals(rules, check, options, outcome);
}

std::string first_exchanges(const served::Rulebook& rulebook, const Settings& values) {
  constexpr std::size_t steps_max = 4;
  const served::Settings here = rulebook.configured(values);
  CheckedProgram& program = *rulebook.described.program;
  // An input, then calls and deliveries that change something, as long as there are any.
  Path<served::Model> path{{here.machine->initial(), {}}};
  while (path.steps.size() < steps_max) {
    const kit::World now = end_of(path);
    std::optional<std::pair<kit::Action, kit::World>> step;
    const kit::ActionKinds& kinds = here.machine->kinds();
    const auto rank_of = [&](const kit::Action& action) {
      if (kinds.is_delivery(action.kind)) return action.kind + 1;
      if (!kinds.is_input(action.kind)) return 0U;
      const Meaning::Step what =
          program.rules(values)->meaning_of(kinds.input_of(action.kind)).step;
      return what == Meaning::Step::serve || what == Meaning::Step::reply ? kinds.count + 1 : 0U;
    };
    (void)kit::fault_in([&] {
      here.machine->for_each_step(now, [&](const kit::Action& action, const kit::World& next) {
        if (next == now || kinds.is_fault(action.kind)) return;
        if (!step || rank_of(action) > rank_of(step->first)) step.emplace(action, next);
      });
    });
    if (!step) break;
    path.steps.push_back(*std::move(step));
  }
  std::string text = "the first exchanges; each node has a process of its own\n";
  text += exchange_text(program.hello_for(values), program.greeting());
  for (const Exchange& one : run_of(here, path)) {
    if (one.step > 0) text += fmt::format("  {}:\n", program.environment().name_of(one.server));
    text += exchange_text(one.text(), one.answer->line());
  }
  const Vocabulary& words = program.rules(values)->words();
  const auto names_in = [](const auto& map) {
    std::vector<std::string> names;
    for (const auto& [name, points] : map) names.push_back(printable(name));
    return fmt::format("{}", fmt::join(names, ", "));
  };
  return text + fmt::format("inputs      {}\nmessages    {}\nview        {}\n",
                            names_in(words.inputs), names_in(words.types),
                            printable(fmt::format("{}", fmt::join(words.members, ", "))));
}

std::optional<Departure> departure_from(const Run& run, Program& program) {
  Run again = run;
  std::array<std::uint64_t, servers_max + 1> disks{};
  std::array<const Answer*, servers_max + 1> last{};
  std::optional<Departure> found;
  const auto depart = [&](const Exchange& one, const std::string& text) {
    if (!found && !text.empty()) {
      found = {one.step, program.dialect.environment.name_of(one.server) + " " + text};
    }
  };
  const auto prepare = [&](Exchange& one) {
    if (one.request.kind == Request::Kind::start) one.request.what = disks[at(one.server)];
    if (one.request.kind != Request::Kind::input) return;
    const auto name = nlohmann::json::parse(kit::datum_of(one.request.what).json);
    const Answer& now = *last[at(one.server)];
    if (now.inputs.contains(name) || now.signals.contains(name)) return;
    depart(one, "no longer offers this input");
  };
  const auto compare = [&](const Exchange& one) {
    const Answer& now = *(last[at(one.server)] = one.answer);
    if (!now.fault.empty())
      throw kit::ProgramFault("the node program's answer is wrong: " + now.fault);
    const Answer& old = *run[static_cast<std::size_t>(&one - again.data())].answer;
    const std::string difference = visible_difference(now, old, one.is_preview);
    if (!difference.empty()) depart(one, "now does otherwise: " + difference);
    if (one.crash_point > now.crash_points.size()) depart(one, "no longer has this crash point");
    if (found) return false;
    if (one.is_preview) return true;
    disks[at(one.server)] =
        one.crash_point == 0 ? now.disk : now.crash_points[one.crash_point - 1].disk;
    if (one.crash_point == 0) return true;
    if (old.crash_points.at(one.crash_point - 1).sent !=
        now.crash_points[one.crash_point - 1].sent) {
      depart(one, "has now sent other messages by this crash point");
    }
    return !found;
  };
  program.play(again, prepare, compare);
  return found;
}

served::Settings settings_of(const TraceFile& trace) {
  return static_cast<const served::KitSubject&>(trace.model->protocol)
      .rulebook()
      .configured(trace.model->settings);
}

}  // namespace scrutineer::node
