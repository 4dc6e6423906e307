#include "programs/rules/vocabulary.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/kit/fields.h"
#include "model/user_text.h"
#include "programs/wire/operations.h"

namespace scrutineer::node {
namespace {

// Returns whether the transition is a start, or the first step after it that changes anything.
bool is_beginning(const Transition& transition) {
  const Transition* before = transition.before;
  while (before != nullptr && before->is_idle()) before = before->before;
  return before == nullptr || before->before == nullptr;
}

}  // namespace

bool Vocabulary::leads(std::string_view role) const {
  return role == "leader" || (!is_literal && is_leader_word(role));
}

std::size_t Choices::of(const std::string& input) const {
  const auto found = of_inputs.find(input);
  return found == of_inputs.end() ? 0 : found->second;
}

std::string Vocabulary::text() const {
  std::string all = fmt::format("{} {} {} {} {} {}", inputs, types, start_points, members, roles,
                                leads_in_term_0);
  const Choices& delays = choices[kit::StepVariant::delay];
  if (!delays.of_inputs.empty()) all += fmt::format(" {}", delays.of_inputs);
  for (const kit::StepVariant one : kit::step_failures) {
    if (choices[one] == Choices()) continue;
    all += fmt::format(" {} {} {} {}", kit::operation_of(one), choices[one].of_inputs,
                       choices[one].of_reply, choices[one].of_start);
  }
  if (delays.of_start > 0) all += fmt::format(" start {}", delays.of_start);
  if (keeps_announced) all += " announced";
  if (has_clients) all += fmt::format(" clients {}", client_points);
  if (!has_service) return all;
  if (draws_first || draws_later) all += fmt::format(" {} {} {}", draws_first, draws_later, exits);
  return all + fmt::format(" {} {} {} {}", calls, service_members, reply_points, delays.of_reply);
}

void Vocabulary::add_choices(const Transition& transition, const kit::Bounds& bounds) {
  const Request& request = transition.request;
  if (request.choice > 0 || request.kind == Request::Kind::tick) return;
  const bool is_start = request.kind == Request::Kind::start;
  for (const kit::StepVariant one : kit::step_variants) {
    if (transition.answer->choices[one] == 0 || !bounds.allows(one)) continue;
    // Rules::asks_for_choices_of_start handles the preemptions of a start.
    if (is_start && one == kit::StepVariant::delay) continue;
    std::string input;
    if (request.kind == Request::Kind::input)
      input = nlohmann::json::parse(kit::datum_of(request.what).json);
    if (request.kind == Request::Kind::client)
      input = name_of_client_call(object_in(request.line())["type"] == "put");
    Choices& known = choices[one];
    std::size_t& most = is_start            ? known.of_start
                        : request.call != 0 ? known.of_reply
                                            : known.of_inputs[input];
    most = std::max(most, std::min(transition.answer->choices[one], choices_max(one)));
  }
}

void Vocabulary::add(const Transition& transition, const kit::Bounds& bounds) {
  const Answer& answer = *transition.answer;
  const Request& request = transition.request;
  has_service |= transition.server == no_server;
  if (!answer.goes_on()) return;
  for (const auto& [name, value] : answer.view) {
    (transition.server == no_server ? service_members : members).insert(name);
  }
  if (transition.server == no_server) return;
  has_clients |= answer.takes_clients;
  for (const std::string& name : answer.inputs) inputs.emplace(name, 0);
  for (const std::string& name : answer.signals) {
    if (bounds.has_budget(kit::row_of(fault_of_input(name).value()).budget))
      inputs.emplace(name, 0);
  }
  if (has_service && !answer.tokens.empty())
    (is_beginning(transition) ? draws_first : draws_later) = true;
  exits |= has_service && !answer.exit.empty();
  for (const Sent& one : answer.sent) {
    if (one.to == no_server) calls.insert(one.call);
    if (one.to != no_server) types.emplace(one.type, 0);
  }
  if (answer.leaves_it_up()) roles.insert(answer.role);
  leads_in_term_0 |= answer.term == 0 && leads(answer.role);
  add_choices(transition, bounds);
  // A step takes either a crash point or a variant, never both.
  if (answer.crash_points.empty() || bounds.max_crashes == 0 || request.choice > 0) return;
  if (request.kind == Request::Kind::tick) return;
  const nlohmann::json what = nlohmann::json::parse(kit::datum_of(request.what).json);
  std::size_t* points = &start_points;
  if (request.kind == Request::Kind::input) points = &inputs[what];
  if (request.kind == Request::Kind::client) points = &client_points;
  if (request.kind == Request::Kind::deliver) {
    points = request.call != 0 ? &reply_points : &types[type_of_body(what)];
  }
  *points = std::max(*points, answer.crash_points.size());
}

}  // namespace scrutineer::node
