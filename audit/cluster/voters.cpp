// Who voted for the winners: those that lines name, and those that must have.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "audit/cluster/history.h"

namespace scrutineer::audit {
namespace {

void collect_voters(const Cluster& cluster, History& history) {
  std::map<std::pair<Name, std::int64_t>, std::vector<std::size_t>> wins;
  for (std::size_t k = 0; k < history.wins.size(); ++k) {
    wins[{history.wins[k].node, history.wins[k].term}].push_back(k);
  }
  for (const auto& [voter_and_term, votes] : history.votes) {
    for (const Vote& vote : votes) {
      const auto found = wins.find({vote.candidate, voter_and_term.second});
      const Name voter = voter_and_term.first;
      if (found == wins.end() || (voter != vote.candidate && !cluster.can_vote(voter))) continue;
      for (const std::size_t k : found->second) {
        auto& voters = history.wins[k].voters;
        if (voters.empty() || voters.back() != voter) voters.push_back(voter);
        history.wins[k].has_votes |= !vote.is_implied;
      }
    }
  }
}

bool has(const std::vector<Name>& names, Name name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

// A vote that comes when the server leads did not make it leader, unless it came before too.
class LateVotes {
 public:
  LateVotes(const Logs& logs, const Cluster& cluster, std::vector<Win>& wins)
      : logs_(logs), cluster_(cluster), wins_(wins), counts_(cluster.nodes.size() + 1) {}

  void find(const std::vector<const Fact*>& order) {
    std::size_t next_win = 0;
    for (const Fact* const fact : order) {
      Count& count = counts_[fact->node];
      switch (fact->kind) {
        case FactKind::leader: take_win(wins_[next_win++], count); break;
        case FactKind::start:
        case FactKind::campaign:
          count.term = unknown;
          count.win = nullptr;
          break;
        case FactKind::follower:
        case FactKind::candidate: count.win = nullptr; break;
        case FactKind::vote_received: take_counted(*fact, count); break;
        case FactKind::vote_given: take_given(*fact, counts_[fact->peer]); break;
        default: break;
      }
      count.last = fact->place;
    }
    // Clocks can be wrong. They count for those leaders that say themselves that votes came late.
    for (const auto& [win, voter] : given_late_) {
      if (!win->late_voters.empty()) add_once(win->late_voters, voter);
      if (win->late_voters.empty() && win->counted_voters.empty() && win->tally == 0) {
        add_once(win->later_voters, voter);
      }
    }
  }

 private:
  struct Count {
    Win* win = nullptr;  // while it leads
    std::int64_t term = unknown;
    std::vector<Name> voters;   // whose votes it counted in that term, before it led
    std::vector<Name> tallied;  // the same with its own, where it says how many it has
    std::int32_t tally = 0;
    std::int32_t repeated = 0;  // votes that made more of them, from voters that it had
    Place last;                 // of its last line
  };

  static void add_once(std::vector<Name>& names, Name name) {
    if (!has(names, name)) names.push_back(name);
  }

  static void take_win(Win& win, Count& count) {
    count.win = &win;
    if (count.term == win.term) win.counted_voters = count.voters;
    if (count.term == win.term && win.tally > count.repeated) win.tally -= count.repeated;
  }

  static void take_tally(const Fact& fact, Count& count) {
    if (fact.tally <= count.tally) return;
    count.tally = fact.tally;
    if (has(count.tallied, fact.peer)) ++count.repeated;
    add_once(count.tallied, fact.peer);
  }

  void take_counted(const Fact& fact, Count& count) const {
    if (fact.peer == 0 || fact.term == unknown) return;
    if (count.term != fact.term) count = {count.win, fact.term, {}, {}, 0, 0, count.last};
    take_tally(fact, count);
    if (fact.peer == fact.node || !cluster_.can_vote(fact.peer)) return;
    const bool is_that_of_win = count.win != nullptr && count.last == count.win->place &&
                                logs_.formats[fact.format].has_late_vote;
    if (count.win == nullptr || is_that_of_win) {
      add_once(count.voters, fact.peer);
      if (count.win != nullptr) add_once(count.win->counted_voters, fact.peer);
    } else if (fact.term == count.win->term && !has(count.voters, fact.peer)) {
      add_once(count.win->late_voters, fact.peer);
    }
  }

  void take_given(const Fact& fact, const Count& leader) {
    if (leader.win == nullptr || fact.term != leader.win->term || fact.time == no_time) return;
    const ClusterNode& voter = cluster_.node(fact.node);
    const ClusterNode& winner = cluster_.node(leader.win->node);
    const Time doubt = voter.resolution + voter.doubt + winner.resolution + winner.doubt;
    const bool is_late = cluster_.common_time(fact) > leader.win->time + winner.offset + doubt;
    if (!is_late || has(leader.voters, fact.node) || !cluster_.can_vote(fact.node)) return;
    given_late_.emplace_back(leader.win, fact.node);
  }

  const Logs& logs_;
  const Cluster& cluster_;
  std::vector<Win>& wins_;
  std::vector<Count> counts_;  // by number of a node; that of 0 leads nothing
  std::vector<std::pair<Win*, Name>> given_late_;
};

// The members up to the first line that shows more or fewer. (A server may not hear at once who the
// members are.) Nobody knows them if a log is missing.
struct FirstMembers {
  FirstMembers(const Logs& logs, const Cluster& cluster, const std::vector<const Fact*>& order) {
    if (!std::ranges::all_of(cluster.nodes, &ClusterNode::has_log)) return;
    for (const Fact* const fact : order) {
      if (fact->members != 0) {
        const std::size_t size = logs.member_lists[fact->members].size();
        if (count == 0) count = size;
        if (size != count) {
          // One server comes or goes at a time. So there was a change before, that no line tells
          // of.
          if (size > count + 1 || size + 1 < count) wins = 0;
          return;
        }
      }
      if (fact->kind == FactKind::leader) ++wins;
    }
  }
  std::size_t count = 0;
  std::size_t wins = 0;  // of these members
};

// A server that has lines of the votes that it counts did not count the others. If it needs them,
// it led too early, or a line is missing.
void find_uncounted_votes(const Cluster& cluster, History& history, Win& win) {
  if (win.counted_voters.empty() && win.late_voters.empty()) return;
  for (const Name voter : win.voters) {
    if (voter == win.node || has(win.counted_voters, voter) || has(win.late_voters, voter))
      continue;
    win.uncounted_voters.push_back(voter);
  }
  if (win.votes() >= win.quorum || win.votes() + win.uncounted_voters.size() < win.quorum) return;
  const Name voter = win.uncounted_voters.front();
  history.missing_lines.push_back(
      {fmt::format("{} leads in term {} but no line says that it counted the vote of {}",
                   cluster.node(win.node).name, win.term, cluster.node(voter).name),
       {win.place, history.votes.at({voter, win.term}).front().place}});
}

// Of those who voted for nobody else, and whose format would not show it.
void find_unseen_votes(const Logs& logs, const Cluster& cluster, const History& history, Win& win) {
  if (win.term == unknown || win.voters.size() >= win.quorum) return;
  for (Name node = 1; node <= cluster.nodes.size(); ++node) {
    const ClusterNode& voter = cluster.node(node);
    const bool logs_votes =
        !voter.facts.empty() && logs.formats[voter.facts.front().format].has_all_votes;
    if (voter.is_member && !logs_votes && !history.votes.contains({node, win.term})) {
      win.unseen_voters.push_back(node);
    }
  }
  win.unseen_votes = win.quorum - win.voters.size();
  if (win.unseen_voters.size() >= win.unseen_votes) return;
  win.unseen_votes = 0;
  win.unseen_voters.clear();
}

}  // namespace

void find_voters(const Logs& logs, const Cluster& cluster, const std::vector<const Fact*>& order,
                 History& history) {
  LateVotes(logs, cluster, history.wins).find(order);
  collect_voters(cluster, history);
  const FirstMembers first(logs, cluster, order);
  for (std::size_t k = 0; k < history.wins.size(); ++k) {
    Win& win = history.wins[k];
    const Time then = win.time == no_time ? no_time : win.time + cluster.node(win.node).offset;
    win.quorum = cluster.quorum_then(win.members, win.needed, then);
    const bool is_sure = k < first.wins && win.members != 0 && win.members == first.count;
    if (is_sure) {
      win.quorum = std::max(win.quorum, first.count / 2 + 1);
      win.needed = static_cast<std::int32_t>(win.quorum);
    }
    find_uncounted_votes(cluster, history, win);
    find_unseen_votes(logs, cluster, history, win);
  }
}

void find_one_sided_lines(const Cluster& cluster, const std::vector<const Fact*>& order,
                          History& history) {
  std::set<std::pair<std::int64_t, Name>> leaders;
  for (const Win& win : history.wins) leaders.insert({win.term, win.node});
  std::map<Name, const Fact*> asked;
  for (const Fact* const fact : order) {
    if (fact->kind == FactKind::pre_vote) asked.try_emplace(fact->node, fact);
    if (fact->kind == FactKind::candidate) asked.erase(fact->node);
    if (fact->kind != FactKind::leader_seen || fact->peer == 0 || fact->term == unknown) continue;
    if (!leaders.insert({fact->term, fact->peer}).second) continue;
    history.seen_leaders.push_back({*fact, cluster.node(fact->peer).name});
  }
  for (const auto& [node, fact] : asked) history.vain_pre_votes.push_back(*fact);
}

}  // namespace scrutineer::audit
