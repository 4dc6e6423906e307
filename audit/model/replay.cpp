#include "audit/model/run.h"

#include <algorithm>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "audit/cluster/gaps.h"
#include "audit/model/server.h"

namespace scrutineer::audit {
namespace {

using Event = ModelServers::Event;
using Kind = Event::Kind;

// A server and its lines so far.
struct ReplayedNode : Hypotheses {
  using Hypotheses::Hypotheses;
  std::size_t members = 0;  // voters that the last list of them has; 0 before the first
  std::int32_t needed = 0;  // votes, as it said last
  bool is_blamed_for_pre_vote = false;
  Place place;  // of the last line
};

class RunReplay {
 public:
  RunReplay(const Logs& logs, const Cluster& cluster, const ModelRules& rules)
      : logs_(logs),
        cluster_(cluster),
        count_(static_cast<int>(cluster.nodes.size())),
        model_(servers_under(rules, count_)),
        needs_pre_vote_(rules.settings.pre_vote),
        has_own_quorum_(rules.file != nullptr),
        gaps_(cluster) {
    for (int id = 0; id <= count_; ++id) nodes_.emplace_back(*model_, id, count_);
    for (const ClusterNode& node : cluster.nodes) {
      for (const Fact& fact : node.facts) {
        if (fact.peer == 0) continue;
        if (fact.kind == FactKind::vote_given) granted_.insert({fact.node, fact.peer, fact.term});
        if (fact.kind == FactKind::vote_received)
          counted_.insert({fact.peer, fact.node, fact.term});
      }
    }
  }

  ModelRun run(const std::vector<const Fact*>& order, std::size_t unexplained_max) {
    for (const Fact* const fact : order) {
      if (result_.unexplained.size() >= unexplained_max) break;
      ReplayedNode& node = nodes_[fact->node];
      if (fact->is_after_gap) node.servers.clear();
      if (fact->members != 0) node.members = logs_.member_lists[fact->members].size();
      if (fact->needed != 0) node.needed = fact->needed;
      fact_ = fact;
      if (fact->kind == FactKind::candidate && needs_pre_vote_) expect_pre_vote(node);
      take_or_see_gap(*fact, node);
      node.place = fact->place;
    }
    excuse_missing_votes();
    for (const ReplayedNode& node : nodes_) result_.steps += node.steps;
    return std::move(result_);
  }

 private:
  std::string name(ServerId id) const { return cluster_.node(static_cast<Name>(id)).name; }
  bool has_all_steps(const Fact& fact) const { return logs_.formats[fact.format].has_exact_steps; }

  void refuse(const ReplayedNode& node, const std::string& what, const std::string& why) {
    std::string text = fmt::format("{} {}", name(static_cast<ServerId>(fact_->node)), what);
    if (!why.empty()) text += ", but " + with_names(cluster_, why);
    result_.unexplained.push_back({text, {fact_->place, node.place}});
  }

  void note_gap(const ReplayedNode& node, std::string_view why) {
    result_.gaps.push_back(
        {fmt::format("lines of {} are missing: {}", name(own()), why), {fact_->place, node.place}});
  }

  // Where lines are missing, votes may be among them.
  void excuse_missing_votes() {
    if (result_.gaps.empty()) return;
    for (auto place = short_of_votes_.rbegin(); place != short_of_votes_.rend(); ++place) {
      const auto one = result_.unexplained.begin() + static_cast<std::ptrdiff_t>(*place);
      result_.gaps.push_back(std::move(*one));
      result_.unexplained.erase(one);
    }
  }

  // A line of one pre-vote may be missing. A server that logs none at all does not ask.
  void expect_pre_vote(ReplayedNode& node) {
    if (node.is_blamed_for_pre_vote) return;
    const auto& rules = logs_.formats[fact_->format].rules;
    const bool would_log_it = std::any_of(rules.begin(), rules.end(), [](const LineRule& rule) {
      return rule.kind == FactKind::pre_vote;
    });
    const auto& facts = cluster_.node(fact_->node).facts;
    const bool asks = std::any_of(facts.begin(), facts.end(),
                                  [](const Fact& fact) { return fact.kind == FactKind::pre_vote; });
    if (!would_log_it || asks) return;
    node.is_blamed_for_pre_vote = true;
    refuse(node, fmt::format("stands for term {}", fact_->term),
           "its log never shows it asking for pre-votes first (pre_vote)");
  }

  // Behind missing lines the server is what the next one says, and nothing before them counts.
  void take_or_see_gap(const Fact& fact, ReplayedNode& node) {
    const std::size_t known = result_.unexplained.size();
    const std::int64_t term = node.term;
    // No line is missing between a server and its next candidacy: it is the rules that forbid it.
    const bool is_next = fact.kind == FactKind::candidate && fact.term == term + 1 &&
                         !node.servers.empty() && node.servers.front().role != raft::Role::leader;
    take(fact, node);
    if (result_.unexplained.size() == known || is_next) return;
    auto gap = gaps_.before(fact, term, node.place);
    if (!gap) return;
    result_.unexplained.resize(known);
    while (!short_of_votes_.empty() && short_of_votes_.back() >= known) short_of_votes_.pop_back();
    result_.gaps.push_back(*std::move(gap));
    node.servers.clear();
    take(fact, node);
  }

  void take(const Fact& fact, ReplayedNode& node) {
    const bool is_known = !node.servers.empty();
    const auto peer = static_cast<ServerId>(fact.peer);
    switch (fact.kind) {
      case FactKind::start: return take_start(fact, node);
      case FactKind::follower: return take_follower(fact, node);
      case FactKind::candidate: return take_candidate(fact, node);
      case FactKind::leader: return take_leader(fact, node);
      case FactKind::newer_term:
        node.raised_to = fact.term;
        node.raised_by = peer;
        if (fact.peer != fact.node) return;
        return refuse(node, fmt::format("has a message of term {} from itself", fact.term), "");
      case FactKind::vote_given:
        if (is_known && has_term(node, "votes")) take_vote_given(fact, node);
        return;
      case FactKind::vote_received:
        if (is_known && has_term(node, "counts a vote")) take_vote_received(fact, node);
        return;
      case FactKind::vote_held:
        if (is_known && has_term(node, "has voted")) take_vote_held(node, peer);
        return;
      case FactKind::leader_seen:
        if (is_known) (void)has_term(node, "knows the leader");
        return;
      case FactKind::campaign:
      case FactKind::pre_vote:
      case FactKind::members:
      case FactKind::log: return;
    }
  }

  // Where every change of a term is logged, a line of another term is of no run.
  bool has_term(ReplayedNode& node, std::string_view what) {
    if (fact_->term == node.term) return true;
    refuse(node, fmt::format("{} in term {}", what, fact_->term),
           fmt::format("its term is {}", node.term));
    return false;
  }

  void take_start(const Fact& fact, ReplayedNode& node) {
    const bool is_new = fact.index == 0 && fact.term == 0;
    if (node.servers.empty()) {
      node.believe(raft::Role::follower, fact.term);
      if (is_new) node.servers.resize(1);  // it cannot have voted
      return;
    }
    const Event crash{.kind = Kind::crash};
    if (node.step(crash, [&](const ModelTurn& turn) { return turn.term == fact.term; })) return;
    refuse(node,
           fmt::format("starts again in term {}{}", fact.term,
                       is_new ? " with nothing on its disk" : ""),
           fact.term == node.term
               ? "it forgets its term there"
               : fmt::format("its term was {}, and is on stable storage (guards.persist_term)",
                             node.term));
    node.believe(raft::Role::follower, fact.term);
    if (is_new) node.servers.resize(1);
  }

  void take_follower(const Fact& fact, ReplayedNode& node) {
    if (node.servers.empty()) return node.believe(raft::Role::follower, fact.term);
    const auto is_it = [&](const ModelTurn& turn) {
      return turn.server.role == raft::Role::follower && turn.term == fact.term;
    };
    const std::int64_t raised_to = std::exchange(node.raised_to, unknown);
    if (raised_to != unknown) {
      const ServerId sender = node.raised_by == no_server ? other_than(fact.node) : node.raised_by;
      Event answer{.kind = Kind::message, .term = raised_to, .from = sender};
      // Its line does not say what the message was: a vote, or a heartbeat.
      if (node.step(answer, is_it)) return;
      answer.type = raft::MessageType::heartbeat;
      if (node.step(answer, is_it)) return;
      refuse(node, fmt::format("follows in term {}", fact.term),
             fmt::format("the message before it was of term {}", raised_to));
      return node.believe(raft::Role::follower, fact.term);
    }
    // A new cluster begins in term 1, which nobody stands for.
    if (node.term == 0 && fact.term == 1) {
      node.term = 1;
      return;
    }
    const Event lost{.kind = Kind::lost_quorum};
    const Event heartbeat{.kind = Kind::message,
                          .type = raft::MessageType::heartbeat,
                          .term = fact.term,
                          .from = other_than(fact.node)};
    if (node.step(lost, is_it)) return;
    if (fact.term == node.term && node.step(heartbeat, is_it)) return;
    refuse(node, fmt::format("follows in term {}", fact.term),
           fmt::format("its term is {}, and no message of another term arrived", node.term));
    node.believe(raft::Role::follower, fact.term);
  }

  static ServerId other_than(Name node) { return node == 1 ? 2 : 1; }

  // Where nothing is known, it followed before: what it is then follows from the rules.
  void take_candidate(const Fact& fact, ReplayedNode& node) {
    const Event timeout{};
    const auto stands = [&] {
      return node.step(timeout, [&](const ModelTurn& turn) { return turn.term == fact.term; });
    };
    if (!node.servers.empty()) {
      if (stands()) return;
      std::string why = node.refusal(timeout, "stands");
      if (why.empty())
        why = fmt::format("its term is {}, so it can only stand for the next term", node.term);
      refuse(node, fmt::format("stands for term {}", fact.term), why);
    }
    node.believe(raft::Role::follower, fact.term - 1);
    if (!stands()) node.believe(raft::Role::candidate, fact.term, own());
  }

  ServerId own() const { return static_cast<ServerId>(fact_->node); }

  void take_leader(const Fact& fact, ReplayedNode& node) {
    if (node.servers.empty()) return node.believe(raft::Role::leader, fact.term, own());
    const auto leads = [&] { return node.servers.front().role == raft::Role::leader; };
    const bool is_candidate = node.servers.front().role == raft::Role::candidate;
    const bool is_exact = has_all_steps(fact);
    const bool is_its_term = fact.term == node.term;
    // The rules have all servers that there ever were; a smaller configuration has its own quorum.
    const std::size_t quorum =
        cluster_.quorum_then(node.members, node.needed, cluster_.common_time(fact));
    const bool is_smaller = quorum < cluster_.nodes.size() / 2 + 1;
    const auto votes = [&] { return static_cast<std::size_t>(node.servers.front().votes.size()); };
    const auto has_quorum = [&] { return is_smaller && votes() >= quorum; };
    const bool has_all_votes =
        is_exact && votes() >= quorum;  // if that is too few, none is missing
    if (is_its_term && !leads() && is_candidate && !has_quorum() && !has_all_votes) {
      count_silent_votes(node);
      // It would have logged each of them.
      if (is_exact && (leads() || has_quorum()))
        note_gap(node, "some of the votes that it won with are not logged");
    }
    if (is_its_term && leads()) return void(++node.steps);
    if (is_its_term && is_candidate && has_quorum()) {
      ++node.steps;
      return node.believe(raft::Role::leader, fact.term, own());
    }
    const bool has_own_vote = counted_.contains({fact.node, fact.node, fact.term});
    if (is_its_term && is_candidate && !has_own_vote && is_exact) {
      note_gap(node, "no line shows its vote for itself");
      return node.believe(raft::Role::leader, fact.term, own());
    }
    if (is_its_term && is_candidate) short_of_votes_.push_back(result_.unexplained.size());
    const std::string tally = has_own_quorum_
                                  ? fmt::format("the votes of {} of {} servers", votes(), count_)
                                  : fmt::format("{} of {} votes (guards.quorum)", votes(), quorum);
    const std::string state = leads() ? fmt::format("it leads in term {}", node.term)
                              : is_candidate
                                  ? fmt::format("it stands for term {}, with {}", node.term, tally)
                                  : fmt::format("it follows in term {}", node.term);
    refuse(node, fmt::format("leads in term {}", fact.term), state);
    node.believe(raft::Role::leader, fact.term, own());
  }

  // Votes that voters log and the candidate does not, for it had won when they came, or the line is
  // lost.
  void count_silent_votes(ReplayedNode& node) {
    const bool is_exact = has_all_steps(*fact_);
    for (int voter = 1; voter <= count_; ++voter) {
      const std::tuple vote_of(static_cast<Name>(voter), fact_->node, node.term);
      if (!cluster_.can_vote(std::get<0>(vote_of))) continue;
      if (!granted_.contains(vote_of) || (is_exact && counted_.contains(vote_of))) continue;
      const Event vote{.kind = Kind::message, .term = node.term, .from = voter, .granted = true};
      (void)node.step(vote, [](const ModelTurn&) { return true; });
    }
  }

  void take_vote_given(const Fact& fact, ReplayedNode& node) {
    const bool stands = node.servers.front().role != raft::Role::follower;
    if (fact.peer == fact.node && !stands && has_all_steps(fact)) {
      return refuse(node, fmt::format("votes for itself in term {}", fact.term),
                    "it does not stand");
    }
    const auto compared = [](std::int64_t other, std::int64_t mine) {
      return other == unknown || mine == unknown ? 0 : other < mine ? -1 : other > mine ? 1 : 0;
    };
    const Event request{.kind = Kind::message,
                        .type = raft::MessageType::request_vote,
                        .term = fact.term,
                        .from = static_cast<ServerId>(fact.peer),
                        .log = {compared(fact.peer_log_term, fact.log_term),
                                compared(fact.peer_index, fact.index)}};
    if (node.step(request, [](const ModelTurn& turn) { return turn.grants; })) return;
    std::string why = node.refusal(request, "grants");
    if (request.log.term != 0 || request.log.index != 0) {
      const bool is_behind =
          request.log.term < 0 || (request.log.term == 0 && request.log.index < 0);
      if (is_behind) {
        why = fmt::format(
            "the candidate's log ends at {} of term {}, before its own at {} of term "
            "{} (guards.check_log)",
            fact.peer_index, fact.peer_log_term, fact.index, fact.log_term);
      }
    }
    refuse(
        node,
        fmt::format("votes for {} in term {}", name(static_cast<ServerId>(fact.peer)), fact.term),
        why);
    node.believe(raft::Role::follower, fact.term, static_cast<ServerId>(fact.peer));
  }

  void take_vote_received(const Fact& fact, ReplayedNode& node) {
    if (fact.peer == 0 || fact.peer == fact.node || !cluster_.can_vote(fact.peer)) return;
    const auto voter = static_cast<ServerId>(fact.peer);
    const Event vote{.kind = Kind::message, .term = fact.term, .from = voter, .granted = true};
    const auto is_counted = [&](const ModelTurn& turn) {
      return turn.server.role == raft::Role::leader || turn.server.votes.contains(voter);
    };
    if (node.step(vote, is_counted)) return;
    refuse(node, fmt::format("counts a vote of {} in term {}", name(voter), fact.term),
           node.refusal(vote, "counts"));
  }

  void take_vote_held(ReplayedNode& node, ServerId whom) {
    std::vector<ModelServer> kept;
    for (const ModelServer& server : node.servers) {
      if (server.voted_for == whom) kept.push_back(server);
    }
    if (!kept.empty()) {
      node.servers = std::move(kept);
      return;
    }
    const int voted = node.servers.front().voted_for;
    if (voted == no_server && counted_.contains({fact_->node, fact_->peer, node.term})) {
      note_gap(node, fmt::format("no line shows its vote for {}", name(whom)));
      return node.believe(raft::Role::follower, node.term, whom);
    }
    refuse(node, fmt::format("has voted for {} in term {}", name(whom), node.term),
           voted == no_server ? "it has not voted in that term"
                              : fmt::format("it voted for {}", name(voted)));
  }

  const Logs& logs_;
  const Cluster& cluster_;
  int count_;
  std::unique_ptr<const ModelServers> model_;
  bool needs_pre_vote_;
  bool has_own_quorum_;              // that of a protocol file
  std::vector<ReplayedNode> nodes_;  // by number of a node
  const Fact* fact_ = nullptr;       // the line that is taken
  LogGaps gaps_;
  std::set<std::tuple<Name, Name, std::int64_t>> granted_, counted_;  // voter, candidate, term
  ModelRun result_;
  std::vector<std::size_t> short_of_votes_;  // the places of leaders among what is not explained
};

}  // namespace

ModelRun replay_run(const Logs& logs, const Cluster& cluster, const ModelRules& rules,
                    const std::vector<const Fact*>& order, std::size_t unexplained_max) {
  return RunReplay(logs, cluster, rules).run(order, unexplained_max);
}

}  // namespace scrutineer::audit
