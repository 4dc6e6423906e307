#include "model/node/vocabulary.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/kit/fields.h"
#include "model/user_text.h"

namespace scrutineer::node {

bool Vocabulary::leads(std::string_view role) const {
  return role == "leader" || (!is_literal && is_leader_word(role));
}

std::size_t Vocabulary::choices_of(const std::string& input) const {
  const auto found = choices.find(input);
  return found == choices.end() ? 0 : found->second;
}

std::string Vocabulary::text() const {
  std::string all = fmt::format("{} {} {} {} {} {}", inputs, types, start_points, members, roles,
                                leads_in_term_0);
  if (!choices.empty()) all += fmt::format(" {}", choices);
  if (!has_service) return all;
  return all + fmt::format(" {} {} {} {}", calls, service_members, reply_points, reply_choices);
}

void Vocabulary::add_choices(const History& row, const kit::Bounds& bounds) {
  const Request& request = row.request;
  if (row.answer->choices == 0 || !bounds.has_delays() || request.choice > 0) return;
  if (request.kind == Request::Kind::start || request.kind == Request::Kind::tick) return;
  std::string input;
  if (request.kind == Request::Kind::input)
    input = nlohmann::json::parse(kit::datum_of(request.what).json);
  std::size_t& most = request.call != 0 ? reply_choices : choices[input];
  most = std::max(most, std::min(row.answer->choices, choices_max));
}

void Vocabulary::add(const History& row, const kit::Bounds& bounds) {
  const Answer& answer = *row.answer;
  const Request& request = row.request;
  has_service |= row.server == no_server;
  if (!answer.goes_on()) return;
  for (const auto& [name, value] : answer.view) {
    (row.server == no_server ? service_members : members).insert(name);
  }
  if (row.server == no_server) return;
  for (const std::string& name : answer.inputs) inputs.emplace(name, 0);
  for (const Sent& one : answer.sent) {
    if (one.to == no_server) calls.insert(one.call);
    if (one.to != no_server) types.emplace(one.type, 0);
  }
  roles.insert(answer.role);
  leads_in_term_0 |= answer.term == 0 && leads(answer.role);
  add_choices(row, bounds);
  // A step takes one crash point or one choice.
  if (answer.crash_points.empty() || bounds.max_crashes == 0 || request.choice > 0) return;
  if (request.kind == Request::Kind::tick) return;
  const nlohmann::json what = nlohmann::json::parse(kit::datum_of(request.what).json);
  std::size_t* points = &start_points;
  if (request.kind == Request::Kind::input) points = &inputs[what];
  if (request.kind == Request::Kind::deliver) {
    points = request.call != 0 ? &reply_points : &types[type_of_body(what)];
  }
  *points = std::max(*points, answer.crash_points.size());
}

}  // namespace scrutineer::node
