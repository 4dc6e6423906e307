#include "checks/protocols/node_checks.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/protocols/kit_subject.h"
#include "checks/safety/learner.h"
#include "model/user_text.h"
#include "properties/node/view_properties.h"

namespace scrutineer::node {
namespace {

std::string exchange_text(const std::string& request, const std::string& answer) {
  constexpr std::size_t size_max = 600;
  return fmt::format("  > {}\n  < {}{}\n", printable(request),
                     printable(answer.substr(0, size_max)), answer.size() > size_max ? "..." : "");
}

// A view decides which properties there are, and a slip in it must not pass for a verdict.
void remark_on_view(CheckedProgram& program, const Check& check, std::vector<Remark>& remarks) {
  const Vocabulary words = program.rules(check.settings)->words();
  const std::set<std::string_view> asked(check.properties.names.begin(),
                                         check.properties.names.end());
  for (const std::string_view name : check.properties.names) {
    for (const std::string_view premise : check.protocol->premises_of(name)) {
      const std::string why = obstacle_to(words, premise);
      if (why.empty()) continue;
      remarks.push_back(
          {std::string(name),
           fmt::format("nobody has looked whether {} was put to the test: {}", name, why)});
    }
  }
  for (const std::string member : {"id", "up"}) {
    if (!words.has(member) || std::ranges::none_of(asked, is_users_question)) continue;
    remarks.push_back(
        {"view",
         fmt::format("the view's {0} is view_{0} to a question; {0} is Scrutineer's own", member)});
  }
  if (asked != default_properties(program.first_words(check.settings), check.settings)) return;
  if (const std::string why = obstacle_to(words, "election_safety"); !why.empty()) {
    remarks.push_back({"election_safety", "election_safety is off: " + why});
  }
  for (const std::string_view name : default_properties(words, check.settings)) {
    if (asked.contains(name)) continue;
    remarks.push_back({"view",
                       fmt::format("{} was not checked, since the first views lack what it reads; "
                                   "give every view all members",
                                   name),
                       true});
    return;
  }
}

void remark_on_settings(const Rules& rules, const Check& check, std::vector<Remark>& remarks) {
  for (const auto& [name, most] : kit::bounds_of(check.settings).max_inputs) {
    const Setting& row = setting_named(check.settings.table(), "max_inputs." + name);
    if (rules.words().inputs.contains(name) || most == row.usual) continue;
    remarks.push_back({"max_inputs",
                       fmt::format("{} bounds nothing: no node has offered this input", row.key),
                       true});
  }
  for (const std::string& name : rules.program().dialect.left_out) {
    if (rules.program().has_in_state(name)) continue;
    remarks.push_back(
        {"leave_out", fmt::format("{}{} leaves nothing out: no state has had this member",
                                  leave_out_prefix, printable(name))});
  }
}

}  // namespace

std::string fit_options(const served::Rulebook& rulebook, const Settings& values,
                        CheckOptions& options) {
  constexpr std::uint64_t states_max = 100'000;
  constexpr std::size_t history_rows_max = 8192;
  const auto& program = rulebook.described.program;
  if (program == nullptr) return "";
  std::string growth = program->growth(values);
  // Without `state` every delivery leads somewhere new, so most rows would be asked in vain.
  if (!program->rules(values)->program().has_state()) {
    options.closure_rows_max = 0;
    options.table_rows_max = options.table_rows_max.value_or(history_rows_max);
  }
  if (growth.empty()) return growth;
  options.closure_rows_max = options.table_rows_max = 0;
  options.guesses = false;
  Limits& limits = options.search.limits;
  if (!limits.states_max && !limits.time_max) limits.states_max = states_max;
  return growth;
}

void vouch_for(const served::Rulebook& rulebook, const Check& check, const CheckOptions& options,
               CheckOutcome& outcome, bool is_trial) {
  const auto rules = rulebook.described.program->rules(check.settings);
  remark_on_view(*rulebook.described.program, check, outcome.remarks);
  remark_on_settings(*rules, check, outcome.remarks);
  const auto speaks_of_all = [](const CheckedProperty& one) {
    return one.liveness != nullptr && !is_limit(one.liveness->stop) &&
           one.liveness->stop != StopReason::violation;
  };
  std::uint64_t tests = 0;
  if (is_trial || outcome.stop == StopReason::exhausted ||
      std::ranges::any_of(outcome.properties, speaks_of_all)) {
    Learner limited(options.left_since(
        std::chrono::steady_clock::now() -
        std::chrono::duration_cast<std::chrono::milliseconds>(
            std::chrono::duration<double>(outcome.seconds - outcome.seconds_before))));
    try {
      tests =
          rules->program().test_states([&](std::size_t count, FunctionRef<void(std::size_t)> body) {
            limited.share(count, true, body);
          });
    } catch (const WorkStopped& stopped) {
      outcome.stop = stopped.reason;
      if (outcome.verdict != Verdict::violated) outcome.verdict = Verdict::incomplete;
      for (CheckedProperty& one : outcome.properties) {
        if (!one.trace) one.verdict = PropertyVerdict::undecided;
      }
    }
  }
  const Evidence all = rules->program().evidence();
  outcome.code = {all.calls, all.local_states, all.replays,
                  tests,     all.has_state,    all.has_crash_points};
}

std::string first_exchanges(const served::Rulebook& rulebook, const Settings& values) {
  constexpr std::size_t steps_max = 4;
  const served::Settings here = rulebook.configured(values);
  // An input, then deliveries that change something, as long as there are any.
  Path<served::Model> path{{here.machine->initial(), {}}};
  while (path.steps.size() < steps_max) {
    const kit::World now = end_of(path);
    std::optional<std::pair<kit::Action, kit::World>> step;
    const kit::ActionKinds& kinds = here.machine->kinds();
    (void)kit::fault_in([&] {
      here.machine->for_each_step(now, [&](const kit::Action& action, const kit::World& next) {
        if (next == now || kinds.is_fault(action.kind)) return;
        const bool is_better =
            !step || (kinds.is_delivery(action.kind) &&
                      (!kinds.is_delivery(step->first.kind) || action.kind > step->first.kind));
        if (is_better) step.emplace(action, next);
      });
    });
    if (!step) break;
    path.steps.push_back(*std::move(step));
  }
  CheckedProgram& program = *rulebook.described.program;
  std::string text = "the first exchanges; each node has a process of its own\n";
  text += exchange_text(program.hello_for(values), program.greeting());
  for (const Exchange& one : run_of(here, path)) {
    if (one.step > 0) text += fmt::format("  n{}:\n", one.server);
    text += exchange_text(one.request.line(), one.answer->line);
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

served::Settings settings_of(const TraceFile& trace) {
  return static_cast<const served::KitSubject&>(trace.model->protocol)
      .rulebook()
      .configured(trace.model->settings);
}

}  // namespace scrutineer::node
