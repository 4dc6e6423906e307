#include "programs/spot_checks/transition_graph.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/kit/fields.h"

namespace scrutineer::node {
namespace {

// The parts of a request that decide its kind.
struct Outline {
  std::string text;  // An input's name, or a body's type followed by its booleans.
  std::optional<std::uint64_t> term = {};
};

void add_truth_values(const nlohmann::json& value, std::string& text) {
  if (value.is_boolean() || value.is_null()) text += text_of_json(value);
  if (!value.is_object()) return;
  for (const nlohmann::json& member : value) add_truth_values(member, text);
}

Outline outline_of(const Request& request) {
  const std::string& text = kit::datum_of(request.what).json;
  if (request.kind == Request::Kind::start) return {request.what == 0 ? "start" : "restart"};
  if (request.kind != Request::Kind::deliver || request.what == 0) return {text};
  const nlohmann::json body = object_in(text);
  Outline outline{type_of_body(body)};
  add_truth_values(body, outline.text);
  const auto term = body.find("term");
  if (term != body.end() && term->is_number_unsigned()) outline.term = term->get<std::uint64_t>();
  return outline;
}

std::uint64_t hash_of_kind(const Transition& transition, const Outline& outline) {
  if (transition.before == nullptr) return kit::hash_of_text(outline.text);
  const Answer &before = *transition.before->answer, &after = *transition.answer;
  const std::uint64_t term = outline.term.value_or(before.term);
  const bool is_older = term<before.term, is_newer = term> before.term;
  const std::string step_variant = fmt::format("{}{}", transition.request.choice > 0,
                                               kit::operation_of(transition.request.step_variant));
  std::set<std::string> sent;
  for (const Sent& one : after.sent) sent.insert(one.type);
  return kit::hash_of_text(fmt::format("{} {} {} {} {} {} {} {} {} {}", before.role,
                                       static_cast<int>(transition.request.kind), outline.text,
                                       step_variant, is_older, is_newer, transition.is_idle(),
                                       after.role, after.term != before.term, sent));
}

}  // namespace

TransitionGraph::TransitionGraph(const std::vector<const Transition*>& transitions,
                                 KindNumbers& numbers) {
  std::unordered_map<std::uint64_t, std::size_t> places = {{0, 0}};
  const auto place_of = [&](std::uint64_t local) {
    return places.try_emplace(local, places.size()).first->second;
  };
  std::map<std::pair<Request::Kind, std::uint64_t>, Outline> outlines;
  for (const Transition* transition : transitions) {
    // Skip steps that end the process, since each try would need a new one.
    if (transition->answer->is_end) continue;
    const auto [outline, is_new] =
        outlines.try_emplace({transition->request.kind, transition->request.what});
    if (is_new) outline->second = outline_of(transition->request);
    const auto kind =
        numbers.try_emplace(hash_of_kind(*transition, outline->second), numbers.size());
    edges.push_back(
        {transition, place_of(transition->before == nullptr ? 0 : transition->before->local),
         transition->local == 0 ? nowhere : place_of(transition->local), kind.first->second});
  }
  locals.resize(places.size());
  by_kind.resize(numbers.size());
  for (const Edge& edge : edges) {
    (edge.is_idle() ? locals[edge.from].idle : locals[edge.from].changing).push_back(&edge);
  }
  locals[0].depth = 0;
  std::vector<std::size_t> queue = {0};
  for (std::size_t k = 0; k < queue.size(); ++k) {
    const Local& here = locals[queue[k]];
    for (const Edge* edge : here.idle) by_kind[edge->kind].push_back(edge);
    for (const Edge* edge : here.changing) {
      by_kind[edge->kind].push_back(edge);
      if (edge->to == nowhere) continue;
      Local& there = locals[edge->to];
      there.incoming.push_back(edge);
      if (there.depth != nowhere) continue;
      there.depth = here.depth + 1;
      queue.push_back(edge->to);
    }
  }
}

const TransitionGraph::Edge* TransitionGraph::repeated(const Edge& edge) const {
  if (edge.is_idle()) return &edge;
  if (edge.to == nowhere) return nullptr;
  const auto is_same = [&](const Edge* other) {
    return other->transition->request == edge.transition->request;
  };
  for (const Edges* some : {&locals[edge.to].idle, &locals[edge.to].changing}) {
    if (const auto found = std::ranges::find_if(*some, is_same); found != some->end())
      return *found;
  }
  return nullptr;
}

}  // namespace scrutineer::node
