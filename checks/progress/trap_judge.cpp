// The judge of traps: all that can follow one is looked at, and none of it has the goal.
#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/progress/futures.h"
#include "checks/progress/judges.h"
#include "checks/protocols/kit_subject.h"
#include "explorer/base/state_index.h"
#include "properties/lua/question_text.h"
#include "traces/text/amounts.h"

namespace scrutineer::served {
namespace {

// Nothing for what goes to a service.
std::optional<std::pair<int, int>> link_of(const kit::Protocol& rules, kit::Value message) {
  const kit::Envelope envelope = rules.envelope(message);
  if (rules.service_of(envelope.type) >= 0) return std::nullopt;
  return std::pair(envelope.from, envelope.to);
}

std::optional<Objection> objection_to_trap(const Settings& settings, const Path<Model>& path,
                                           const FutureQuestion& question, const Sequel& sequel) {
  const int losses_max = settings.values["max_losses"];
  if (sequel.losses() > static_cast<std::size_t>(losses_max)) {
    return Objection{fmt::format("it has more losses than max_losses ({})", losses_max)};
  }
  const State trap = after_losses(*settings.machine, end_of(path), sequel);
  if (question.kind == FutureKind::unrepaired && !has_majority(*settings.machine, trap)) {
    return Objection{"no majority is up and connected at its end, so nothing is asked there"};
  }
  CalmFuture future = calm_future(settings, trap, question);
  if (!future.way && future.is_at_bound) {
    return Objection{"max_term or max_queue withholds a step that may lead out"};
  }
  if (!future.way) return std::nullopt;
  std::vector<std::string> texts;
  for (const Action& one : *future.way) texts.push_back(describe(one, settings));
  if (texts.empty()) return Objection{fmt::format("{} is true at its end", question.goal)};
  return Objection{
      fmt::format("{} comes about after {}: {}", question.goal,
                  count_text(texts.size(), "more step", "more steps"), fmt::join(texts, ", ")),
      *std::move(future.way)};
}

}  // namespace

CalmFuture calm_future(const Settings& settings, const State& begin, const FutureQuestion& question,
                       std::size_t states_max) {
  const kit::Machine& machine = *settings.machine;
  const Property<kit::Cluster> goal = goal_of(settings, question);
  const bool has_repairs = question.kind == FutureKind::possible;
  const bool is_relative = kit::has_relative_terms(settings.values);
  TermBound bound(machine);
  StateIndex<State> known;
  known.insert(machine.with_faults_spent(begin));
  struct Origin {
    std::uint32_t from, steps;
    Action action;
  };
  std::vector<Origin> origins = {{0, 0, {}}};
  CalmFuture future;
  for (std::uint32_t k = 0; k < known.size(); ++k) {
    const State state = known[k];
    if (goal.holds(state)) {
      std::vector<Action>& way = future.way.emplace();
      for (std::uint32_t at = k; at != 0; at = origins[at].from) way.push_back(origins[at].action);
      std::reverse(way.begin(), way.end());
      return future;
    }
    if (question.steps_max > 0 && origins[k].steps == question.steps_max) continue;
    future.is_whole = known.size() < states_max;
    if (!future.is_whole) continue;
    future.is_at_bound = future.is_at_bound || bound.stops_any(state) || bound.fills_queue(state);
    bool is_end = true;
    machine.for_each_step(state, [&](const Action& action, State next) {
      if (is_relative) next = lowered(machine.protocol(), std::move(next), ServerSet::all());
      if (!has_repairs && machine.kinds().is_fault(action.kind)) return;
      is_end = is_end && next == state;
      if (known.insert(next).second) origins.push_back({k, origins[k].steps + 1, action});
    });
    if (is_end && !future.end) future.end = state;
  }
  future.states = known.size();
  return future;
}

std::vector<std::pair<std::string, State>> losses_after(const kit::Machine& machine, State state,
                                                        const Sequel& sequel) {
  std::vector<std::pair<std::string, State>> all;
  if (sequel.loses_all) {
    state.messages.clear();
    all.emplace_back("Lose(all)", state);
  }
  for (const auto& link : sequel.lost_links) {
    std::erase_if(state.messages,
                  [&](kit::Value one) { return link_of(machine.protocol(), one) == link; });
    all.emplace_back(fmt::format("Lose(n{}>n{})", link.first, link.second), state);
  }
  return all;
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

FutureQuestion question_of(const TraceFile& trace) {
  FutureQuestion question = future_question(trace.sequel->question).value();
  if (is_question(question.goal)) question.goal = read_question(question.goal).name;
  return question;
}

bool is_answerable(const TraceFile& trace) {
  const FutureQuestion question = question_of(trace);
  const std::string& goal = question.goal;
  try {
    const auto named = named_question(trace.settings.services->questions(), trace.sequel->name);
    if ((named ? named->spelled_out() : trace.sequel->name) != question.spelled_out()) return false;
  } catch (const UnknownProperty&) {
    return false;
  }
  const auto all = trace.settings.services->clusters(extent_of(trace.settings));
  return std::any_of(all.begin(), all.end(), [&](const auto& one) {
    return one.name == goal && one.kind == PropertyKind::reachable;
  });
}

std::optional<Objection> objection_to(const TraceFile& trace) {
  const FutureQuestion question = question_of(trace);
  const auto judge = question.is_of_end() ? objection_to_loop : objection_to_trap;
  return judge(trace.settings, trace.path, question, *trace.sequel);
}

std::optional<std::string> fault_of_sequel(const TraceFile& trace) {
  const std::optional<Objection> objection = objection_to(trace);
  if (!objection) return std::nullopt;
  return fmt::format("it does not violate {}: {}", trace.sequel->name, objection->text);
}

}  // namespace scrutineer::served
