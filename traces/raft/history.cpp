#include "traces/raft/history.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/raft/setting_table.h"

namespace scrutineer::raft {
namespace {

// Whether an answer was counted. Where the set already had the voter nothing shows it, but a vote
// of the present term is then as good as counted, and better than an old one of the same voter.
bool is_counted(const Guards& guards, const Server& before, const Server& after, const Message& m) {
  if (before.role != Role::leader && after.role == Role::leader) return true;
  if (after.votes.size() > before.votes.size()) return true;
  const bool is_known =
      guards.count_voters_once && before.votes.contains(m.from) && !before.removed.contains(m.from);
  const bool is_collecting = before.role == Role::candidate ||
                             (before.role == Role::follower && !guards.recheck_before_leading);
  return is_known && is_collecting && m.granted && m.term == before.term;
}

}  // namespace

History::History(const served::Settings& settings, const WorldPath& path,
                 const std::vector<std::size_t>& numbers)
    : Timeline(settings.rulebook->catalogue, *settings.machine, path, numbers),
      settings_(settings_of(settings.values)),
      codec_(settings.rules->extent()),
      members_(path.steps.size() + 1),
      ballots_(servers_max + 1),
      counted_at_(path.steps.size() + 1) {
  for (std::size_t k = 0; k <= length(); ++k) {
    for (ServerId i = 1; i <= settings_.servers; ++i) {
      const bool is_new = k == 0 || world(k).node[at(i)] != world(k - 1).node[at(i)];
      members_[k][at(i)] = is_new ? codec_.member(world(k).node[at(i)]) : members_[k - 1][at(i)];
    }
  }
  for (std::size_t k = 1; k <= length(); ++k) {
    if (actor(k) != no_server) follow(k);
    for (ServerId i = 1; i <= settings_.servers; ++i) {
      if (server(k, i).votes.is_empty()) ballots_[at(i)].clear();
    }
  }
}

void History::follow(std::size_t k) {
  using Kind = Ballot::Kind;
  const ServerId i = actor(k);
  const Server& b = server(k - 1, i);
  const Server& a = server(k, i);
  const bool stands = a.term > b.term && a.voted_for == i;
  const bool asks_first = a.role == Role::pre_candidate && is(k, "Timeout");
  const bool is_new = stands || asks_first;
  if (is_new && settings_.guards.clear_votes) {
    ballots_[at(i)].clear();
  } else if (is(k, "ReceiveVote") || is(k, "ReceivePreVote")) {
    const Message m = message(k);
    const Kind answer = m.granted ? Kind::vote : Kind::denial;
    if (is_new || is_counted(settings_.guards, b, a, m)) {
      count(i,
            {m.type == MessageType::vote ? answer : Kind::pre_vote, m.from, m.term, sent_at(k), k});
    }
  }
  if (is_new) count(i, {stands ? Kind::vote : Kind::pre_vote, i, a.term, k, k});
  counted_at_[k] = ballots_[at(i)];
}

// A set of voters holds the ballot of a voter that is worth most; a counter holds all.
void History::count(ServerId candidate, const Ballot& ballot) {
  auto& counted = ballots_[at(candidate)];
  if (settings_.guards.count_voters_once) {
    const auto same = std::find_if(counted.begin(), counted.end(),
                                   [&](const Ballot& b) { return b.voter == ballot.voter; });
    if (same != counted.end()) {
      if (same->supports(server(ballot.counted, candidate).term)) return;
      counted.erase(same);
    }
  } else if (static_cast<int>(counted.size()) >= settings_.servers) {
    return;
  }
  counted.push_back(ballot);
}

std::string History::noun(std::size_t k) const {
  switch (message(k).type) {
    case MessageType::request_vote: return "request for a vote";
    case MessageType::heartbeat: return "heartbeat";
    case MessageType::request_pre_vote:
    case MessageType::pre_vote: return "pre-vote";
    case MessageType::timeout_now: return "order to stand";
    default: return "answer";
  }
}

std::string History::removals_text(const Election& e, Citations& cite) const {
  std::vector<ServerId> gone;
  std::vector<std::size_t> told;
  for (std::size_t k = 1; k <= e.step; ++k) {
    if (!is(k, "RemovePeer", e.leader)) continue;
    gone.push_back(action(k).peer);
    told.push_back(k);
  }
  if (gone.empty()) return "";
  return fmt::format(
      "n{} had a quorum of the members that it knew of, without {}: the operator had announced the "
      "removal only to this server, at {}",
      e.leader, names_of(gone), cite.steps(told));
}

std::string History::excuse(const std::vector<Election>& elections, Citations& cite) const {
  std::vector<std::string> clauses;
  std::vector<ServerId> hasty;
  for (const Election& e : elections) {
    const int known = servers() - server(e.step - 1, e.leader).removed.size();
    const int quorum = quorum_size(settings_.guards.quorum, known);
    if (std::ssize(e.ballots) < quorum) {
      hasty.push_back(e.leader);
      continue;
    }
    const std::string text = known < servers()
                                 ? removals_text(e, cite)
                                 : fmt::format("the quorum rule asks for {} of {}",
                                               counted(quorum, "vote"), counted(known, "server"));
    if (std::ranges::count(clauses, text) == 0) clauses.push_back(text);
  }
  if (hasty.size() == 1) clauses.push_back(names_of(hasty) + " did not wait for a quorum");
  if (hasty.size() > 1) clauses.emplace_back("neither waited for a quorum");
  return fmt::format("{}", fmt::join(clauses, "; "));
}

}  // namespace scrutineer::raft
