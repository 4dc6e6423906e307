#include "programs/rules/announcements.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "programs/wire/reading.h"

namespace scrutineer::node {
namespace {

using nlohmann::json;

ServerId node_in(const json& name) {
  return name.is_string() ? server_named(name.get<std::string>()) : no_server;
}

// A reply may quote its call, but the peer learns nothing from that.
bool names_term(const json& value, std::uint64_t term, const std::string& name = "") {
  if (!value.is_structured()) {
    const std::string letters = letters_of(name);
    return value == term && (letters.ends_with("term") || letters.ends_with("epoch"));
  }
  for (const auto& [key, one] : value.items()) {
    if (key != "in_reply_to" && names_term(one, term, key)) return true;
  }
  return false;
}

}  // namespace

Ballot ballot_announced_by(std::string_view answer, ServerId me, const Ballot& last) {
  if (answer.find(R"("view_at_send")") == answer.npos) return last;
  const json all = object_in(answer);
  const json& view = member_of(all, "view_at_send");
  if (view.is_null()) return last;
  const json& vote = member_of(view, "voted_for");
  if (!view.is_object() || (!vote.is_null() && node_in(vote) == no_server))
    reject("view_at_send", view, R"({"term": NUMBER, "voted_for": NAME or null})");
  const Ballot earlier{count_in(member_of(view, "term"), "view_at_send.term"), node_in(vote)};

  // Code may also send its term or its vote first, and assign it afterwards.
  const auto tells = [&](const json& message) {
    if (earlier.term != last.term) return names_term(member_of(message, "body"), last.term);
    return last.vote == me || last.vote == node_in(member_of(message, "dest"));
  };
  const bool is_told = std::ranges::any_of(list_in(all, "send"), tells);
  return is_told || !last.may_follow(earlier) ? last : earlier;
}

}  // namespace scrutineer::node
