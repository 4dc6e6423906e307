#include "audit/model/server.h"

#include <algorithm>

#include <fmt/format.h>

#include "model/raft/guard_list.h"
#include "model/raft/raft.h"

namespace scrutineer::audit {
namespace {

std::string refusal_of(const kit::TurnNotes& notes, std::string_view decision) {
  std::string text;
  const auto add = [&](const std::vector<kit::Condition>& conditions) {
    for (const kit::Condition& one : conditions) {
      if (one.is_met()) continue;
      text += (text.empty() ? "" : ", and ") + one.denial;
      if (!one.setting.empty()) text += fmt::format(" ({})", one.setting);
    }
  };
  add(notes.needs);
  for (const kit::Decision& one : notes.decisions) {
    if (one.name == decision) add(one.conditions);
  }
  return text;
}

raft::Settings settings_for(int servers, const raft::Guards& guards) {
  raft::Settings settings;
  settings.servers = servers;
  settings.max_term = SmallTerms::greatest(2);  // its own and that of a message
  settings.guards = guards;
  settings.check_quorum = true;
  settings.max_entries = kit::Entries::usual_room;  // so that logs are compared
  return settings;
}

// The handlers that `check` searches.
class BuiltInServers final : public ModelServers {
 public:
  BuiltInServers(int servers, const raft::Guards& guards)
      : settings_(settings_for(servers, guards)),
        guards_{raft::guard_keys, raft::guards_off(guards)},
        rules_(settings_, true) {}

  [[nodiscard]] ModelTurn turn(ServerId me, const ModelServer& server, std::int64_t term,
                               const Event& event, std::string_view decision) const override {
    const SmallTerms terms = {term, event.term};
    raft::Server before = static_cast<const raft::Server&>(server);
    before.term = static_cast<std::uint8_t>(terms.small(term));
    before.replica = {};
    before.replica.log.push_back({1, 1});
    before.replica.log.push_back({2, 1});
    kit::TurnNotes notes;
    const kit::Extent extent{settings_.servers, settings_.max_term, 0};
    raft::Raft::Turn t(before, me, extent, guards_, decision.empty() ? nullptr : &notes);
    run(t, event, static_cast<std::uint8_t>(terms.small(event.term)));

    ModelTurn result;
    result.server = {t.node()};
    result.term = terms.real(t.node().term);
    result.is_possible = t.is_possible();
    result.grants = std::any_of(t.sent().begin(), t.sent().end(), [](const raft::Message& m) {
      return m.type == raft::MessageType::vote && m.granted;
    });
    if (!decision.empty()) result.refusal = terms.with_real_terms(refusal_of(notes, decision));
    return result;
  }

 private:
  void run(raft::Raft::Turn& t, const Event& event, std::uint8_t term) const {
    switch (event.kind) {
      case Event::Kind::timeout: return rules_.time_out(t);
      case Event::Kind::crash: return rules_.crash(t);
      case Event::Kind::message: break;
      case Event::Kind::lost_quorum:
        for (const kit::Input<raft::Raft>& input : rules_.inputs()) {
          if (input.text.name == "LoseQuorum") input.run(rules_, t, {});
        }
        return;
    }
    raft::Message message{event.type, term, static_cast<std::uint8_t>(event.from),
                          static_cast<std::uint8_t>(t.me()), event.granted};
    // The server has two entries, the last one of term 2; the other log is as the line says.
    message.news.last_term = static_cast<std::uint8_t>(2 + event.log.term);
    message.news.last_index = static_cast<std::uint8_t>(2 + event.log.index);
    rules_.receive(t, message);
  }

  raft::Settings settings_;
  kit::GuardList guards_;
  raft::Raft rules_;
};

}  // namespace

std::unique_ptr<const ModelServers> servers_under(const ModelRules& rules, int servers) {
  if (rules.file) return servers_of_file(rules, servers);
  return std::make_unique<const BuiltInServers>(servers, rules.settings.guards);
}

void SmallTerms::add(std::int64_t term) {
  const auto place = std::lower_bound(terms_.begin(), terms_.end(), term);
  if (term > 0 && (place == terms_.end() || *place != term)) terms_.insert(place, term);
}

int SmallTerms::small(std::int64_t term) const {
  std::int64_t before = 0;
  int small = 0;
  for (const std::int64_t one : terms_) {
    if (before >= term) break;
    small = one - before < far ? small + static_cast<int>(one - before)
                               : std::max(small + far, first_far);
    before = one;
  }
  return small;
}

std::int64_t SmallTerms::real(int small_one) const {
  std::int64_t base = 0;
  for (const std::int64_t one : terms_) {
    if (small(one) <= small_one) base = one;
  }
  return base + small_one - small(base);
}

// "the term of the vote (23) is not that of n2 (20)", with the terms of the logs.
std::string SmallTerms::with_real_terms(const std::string& text) const {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  std::string result;
  for (std::size_t at = 0; at < text.size();) {
    std::size_t end = at;
    while (end < text.size() && is_digit(text[end])) ++end;
    const bool is_number = end == at + 2 && (at == 0 || text[at - 1] != 'n');
    const int value = is_number ? (text[at] - '0') * 10 + text[at + 1] - '0' : 0;
    end = std::max(end, at + 1);
    result += value >= first_far ? std::to_string(real(value)) : text.substr(at, end - at);
    at = end;
  }
  return result;
}

void Hypotheses::believe(raft::Role role, std::int64_t its_term, ServerId vote) {
  ModelServer server;
  server.role = role;
  if (role == raft::Role::candidate) server.votes.insert(me_);
  servers.clear();
  for (int id = 0; id <= count_; ++id) {
    if (vote != no_server && id != vote) continue;
    server.voted_for = static_cast<std::uint8_t>(id);
    servers.push_back(server);
  }
  term = its_term;
  raised_to = unknown;
}

}  // namespace scrutineer::audit
