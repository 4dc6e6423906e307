// The judge of traps: all that can follow one is looked at, and none of it has the goal.
#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/liveness/futures.h"
#include "checks/liveness/judges.h"
#include "checks/liveness/later_terms.h"
#include "explorer/base/small_search.h"
#include "model/kit/condition.h"
#include "properties/lua/question_text.h"
#include "traces/text/amounts.h"

namespace scrutineer::served {
namespace {

std::optional<Objection> objection_to_trap(const Settings& settings, const Path<Model>& path,
                                           const LivenessQuestion& question, const Sequel& sequel) {
  const int losses_max = settings.values["max_losses"];
  if (sequel.losses() > static_cast<std::size_t>(losses_max)) {
    return Objection{fmt::format("it has more losses than max_losses ({})", losses_max)};
  }
  const State trap = after_losses(*settings.machine, end_of(path), sequel);
  if (question.kind == LivenessKind::unrepaired && !has_majority(*settings.machine, trap)) {
    return Objection{
        "no majority is up and connected at its end, so the question does not apply there"};
  }
  CalmFuture future = calm_future(settings, trap, question);
  if (!future.way && !future.is_at_bound) return std::nullopt;
  // A way out may use later terms than a trace has.
  const bool is_later = !future.way && !settings.rules->abilities().has_last_term;
  const Settings wide = is_later ? with_many_terms(settings) : settings;
  if (is_later) future = later_future(settings, wide, trap, question);
  if (!future.way) return Objection{"a bound blocks a step that may lead out"};
  std::vector<std::string> texts;
  for (const Action& one : *future.way) texts.push_back(describe(one, wide));
  if (is_later) future.way->clear();
  if (texts.empty()) return Objection{fmt::format("{} is true at its end", question.goal)};
  return Objection{
      fmt::format("{} becomes true after {}: {}", question.goal,
                  count_text(texts.size(), "more step", "more steps"), fmt::join(texts, ", ")),
      *std::move(future.way)};
}

}  // namespace

CalmFuture calm_future(const Settings& settings, const State& begin,
                       const LivenessQuestion& question, std::size_t states_max) {
  CalmFuture future = bounded_future(settings, begin, question, tried_states_max);
  if (!future.way && !future.is_at_bound && !future.is_whole && states_max > tried_states_max) {
    future = bounded_future(settings, begin, question, states_max);
  }
  if (future.way || !future.is_at_bound || settings.rules->abilities().has_last_term) return future;
  if (LaterTerms(settings, question).rules_out_goal(begin)) {
    future.is_at_bound = false;
    future.is_whole = future.is_endless = true;
    future.end.reset();
    return future;
  }
  CalmFuture later = later_future(settings, with_many_terms(settings), begin, question);
  later.end.reset();
  if (!later.way && later.is_whole && !later.is_at_bound) return later;
  return future.is_whole ? future : bounded_future(settings, begin, question, states_max);
}

CalmFuture later_future(const Settings& settings, const Settings& wide, const State& begin,
                        const LivenessQuestion& question) {
  CalmFuture future;
  future.is_at_bound = true;
  const State state = moved(*settings.machine, begin, *wide.machine);
  (void)kit::fault_in([&] { future = bounded_future(wide, state, question, tried_states_max); });
  return future;
}

CalmFuture bounded_future(const Settings& settings, const State& begin,
                          const LivenessQuestion& question, std::size_t states_max) {
  const kit::Machine& machine = *settings.machine;
  const Property<kit::Cluster> goal = goal_of(settings, question);
  const bool is_relative = kit::has_relative_terms(settings.values);
  TermBound bound(machine);
  SmallSearch<State, Action> search(machine.with_faults_spent(begin));
  CalmFuture future;
  while (search.next()) {
    const State& state = search.state();
    if (goal.holds(state)) {
      future.way = search.actions_to(state);
      return future;
    }
    if (question.steps_max > 0 && search.depth() == question.steps_max) continue;
    future.is_whole = search.size() < states_max;
    if (!future.is_whole) continue;
    future.is_at_bound = future.is_at_bound || bound.stops_any(state) || bound.fills_queue(state);
    bool is_end = true;
    machine.for_each_step(state, [&](const Action& action, State next) {
      if (is_relative) next = lowered(machine.protocol(), std::move(next), ServerSet::all());
      if (!may_help(machine.kinds(), action.kind, question)) return;
      is_end = is_end && next == state;
      search.add(next, action);
    });
    if (is_end && !future.end) future.end = state;
  }
  future.states = search.size();
  return future;
}

State after_losses(const kit::Machine& machine, const State& state, const Sequel& sequel) {
  const auto all = losses_after(machine, state, sequel);
  return all.empty() ? state : all.back().second;
}

std::vector<Sequel> all_losses(const kit::Machine& machine, const State& state, int losses_max) {
  std::vector<Sequel> all(1);
  if (losses_max == 0 || state.messages.empty()) return all;
  std::set<std::pair<int, int>> links;
  for (const kit::Value message : state.messages) {
    if (const auto link = link_of(machine.protocol(), message)) links.insert(*link);
  }
  for (std::size_t k = 0; k < all.size(); ++k) {
    const auto some = all[k].lost_links;
    if (some.size() == static_cast<std::size_t>(losses_max)) break;
    for (const auto& link : links) {
      if (!some.empty() && link <= some.back()) continue;
      all.emplace_back().lost_links = some;
      all.back().lost_links.push_back(link);
    }
  }
  all.emplace_back().loses_all = true;
  return all;
}

bool is_answerable(const KitTrace& trace) {
  const LivenessQuestion question = question_of(trace);
  const std::string& goal = question.goal;
  try {
    const auto named =
        named_question(trace.settings.rulebook->catalogue.questions, trace.sequel->name);
    if ((named ? named->spelled_out() : trace.sequel->name) != question.spelled_out()) return false;
  } catch (const UnknownProperty&) {
    return false;
  }
  const auto all = trace.settings.rulebook->properties(trace.settings);
  return std::any_of(all.begin(), all.end(), [&](const auto& one) {
    return one.name == goal && one.kind == PropertyKind::reachable;
  });
}

std::optional<Objection> objection_to(const KitTrace& trace) {
  const LivenessQuestion question = question_of(trace);
  const auto judge = question.is_of_end() ? objection_to_loop : objection_to_trap;
  return judge(trace.settings, trace.path, question, *trace.sequel);
}

}  // namespace scrutineer::served
