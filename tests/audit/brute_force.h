// Whether Raft has a run with all lines of some logs, by trying every order. It shares nothing with
// the audit but the facts that are read: the rules are written here once more, as plainly as they
// can be. Only for some 30 facts.
//
// A move takes the next line of some server, or is a vote that its voter does not log. Servers
// whose format leaves out steps may come into a term that another server had.
#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <tuple>
#include <vector>

#include "audit/verdict/judgement.h"

namespace scrutineer::test {

class BruteForce {
 public:
  explicit BruteForce(const audit::Audit& audit) : audit_(audit) {
    for (const audit::ClusterNode& node : audit.cluster.nodes) {
      const bool has_log = !node.facts.empty();
      logs_votes_.push_back(has_log && format_of(node.facts[0]).has_all_votes);
      is_exact_.push_back(has_log && format_of(node.facts[0]).has_exact_steps);
      for (const audit::Fact& fact : node.facts) {
        if (fact.peer != 0) heard_of_.insert({fact.peer - 1, fact.term});
      }
    }
  }

  [[nodiscard]] bool finds_run() {
    World first;
    first.servers.resize(audit_.cluster.nodes.size());
    return reaches_end(first);
  }

 private:
  using Term = std::int64_t;
  enum class Role : std::uint8_t { follower, candidate, leader };
  enum class Said : std::uint8_t { had_term, stood, voted, led };

  struct Server {
    std::size_t next = 0;  // line
    Term term = 0;
    Term campaign = 0;  // that it may have stood for
    Role role = Role::follower;
    bool is_known = false;
    auto operator<=>(const Server&) const = default;
  };
  struct World {
    std::vector<Server> servers;
    std::set<std::tuple<Said, std::size_t, Term, std::size_t>>
        said;  // who, in which term, for whom
    auto operator<=>(const World&) const = default;
  };

  const audit::LogFormat& format_of(const audit::Fact& fact) const {
    return audit_.logs.formats[fact.format];
  }

  bool reaches_end(const World& world) {
    if (!seen_.insert(world).second) return false;
    bool is_end = true;
    for (std::size_t me = 0; me < world.servers.size(); ++me) {
      const auto& facts = audit_.cluster.nodes[me].facts;
      if (world.servers[me].next == facts.size()) continue;
      is_end = false;
      World after = world;
      const audit::Fact& fact = facts[after.servers[me].next++];
      if (takes(after, me, fact) && reaches_end(after)) return true;
    }
    return is_end || reaches_end_by_votes(world);
  }

  // Votes that nobody logs, for those who stood, and candidacies of the same kind. Behind its last
  // line a server may do anything.
  bool reaches_end_by_votes(const World& world) {
    for (std::size_t me = 0; me < world.servers.size(); ++me) {
      const Server& server = world.servers[me];
      const bool is_over = server.next == audit_.cluster.nodes[me].facts.size();
      const Term term = is_over ? server.term + 1 : server.campaign;
      if ((is_exact_[me] && !is_over) || term <= server.term || server.role == Role::leader)
        continue;
      World after = world;
      if ((!is_over || is_heard_of(me, term)) && stands(after, me, term) && reaches_end(after))
        return true;
    }
    for (const auto& [what, candidate, term, whom] : world.said) {
      for (std::size_t me = 0; me < world.servers.size() && what == Said::stood; ++me) {
        const Server& server = world.servers[me];
        const bool is_over = server.next == audit_.cluster.nodes[me].facts.size();
        if (me == candidate || (logs_votes_[me] && !is_over) || server.term > term) continue;
        World after = world;
        if (votes(after, me, term, candidate) && after.said != world.said && reaches_end(after)) {
          return true;
        }
      }
    }
    return false;
  }

  bool is_heard_of(std::size_t me, Term term) const {
    const auto heard = heard_of_.lower_bound({me, term});
    return heard != heard_of_.end() && heard->first == me;
  }

  static bool is_said(const World& world, Said what, std::size_t who, Term term,
                      std::size_t whom = 0) {
    return world.said.contains({what, who, term, whom});
  }
  static bool had_another(const World& world, std::size_t me, Term term) {
    for (std::size_t other = 0; other < world.servers.size(); ++other) {
      if (other != me && is_said(world, Said::had_term, other, term)) return true;
    }
    return false;
  }

  static void enter(World& world, std::size_t me, Term term) {
    Server& server = world.servers[me];
    if (term != server.term) server.role = Role::follower;
    server.term = term;
    server.is_known = true;
    world.said.insert({Said::had_term, me, term, 0});
  }

  static bool votes(World& world, std::size_t me, Term term, std::size_t whom) {
    for (std::size_t other = 0; other < world.servers.size(); ++other) {
      if (other != whom && is_said(world, Said::voted, me, term, other)) return false;
    }
    enter(world, me, term);
    world.said.insert({Said::voted, me, term, whom});
    return true;
  }

  bool stands(World& world, std::size_t me, Term term) const {
    Server& server = world.servers[me];
    if (is_said(world, Said::stood, me, term) && server.term == term) return true;
    const bool is_next = !server.is_known || term == server.term + 1;
    const bool may_have_come = !is_exact_[me] && term > server.term &&
                               (server.campaign >= term - 1 || had_another(world, me, term - 1));
    if (server.role == Role::leader || (!is_next && !may_have_come)) return false;
    if (!votes(world, me, term, me)) return false;
    server.role = Role::candidate;
    world.said.insert({Said::stood, me, term, 0});
    return true;
  }

  bool leads(World& world, std::size_t me, Term term) const {
    if (!stands(world, me, term)) return false;
    std::size_t count = 0;
    for (std::size_t other = 0; other < world.servers.size(); ++other) {
      const bool is_silent = audit_.cluster.nodes[other].facts.empty();
      if (is_silent || is_said(world, Said::voted, other, term, me)) ++count;
    }
    world.servers[me].role = Role::leader;
    world.said.insert({Said::led, me, term, 0});
    return count >= audit_.cluster.quorum();
  }

  bool follows(World& world, std::size_t me, Term term) const {
    Server& server = world.servers[me];
    const bool is_new_cluster = server.term == 0 && term == 1;
    const bool is_possible = !server.is_known || is_new_cluster || term == server.term ||
                             (term > server.term && had_another(world, me, term));
    enter(world, me, term);
    server.role = Role::follower;
    return is_possible;
  }

  bool takes(World& world, std::size_t me, const audit::Fact& fact) const {
    using audit::FactKind;
    Server& server = world.servers[me];
    const std::size_t peer = fact.peer == 0 ? me : fact.peer - std::size_t{1};
    const bool has_term = fact.term != audit::unknown;
    const Term term = has_term ? fact.term : std::max(server.campaign, server.term);
    const bool is_of_term = !is_exact_[me] || !server.is_known || term == server.term;
    switch (fact.kind) {
      case FactKind::start: {
        const bool is_kept = !server.is_known || !has_term || term == server.term;
        if (has_term) enter(world, me, term);
        server.role = Role::follower;
        return is_kept;
      }
      case FactKind::follower:
        server.role = Role::follower;
        return !has_term || follows(world, me, term);
      case FactKind::campaign:
        if (server.role == Role::leader || term < server.campaign) return false;
        server.campaign = term;
        return true;
      case FactKind::candidate: return stands(world, me, term);
      case FactKind::leader: return leads(world, me, term);
      case FactKind::leader_seen: return is_of_term && is_said(world, Said::led, peer, term);
      case FactKind::newer_term: return !has_term || is_said(world, Said::had_term, peer, term);
      case FactKind::vote_given:
        return is_of_term && is_said(world, Said::stood, peer, term) && has_good_log(fact) &&
               votes(world, me, term, peer);
      case FactKind::vote_held: return is_of_term && votes(world, me, term, peer);
      case FactKind::vote_received:
        return is_of_term && stands(world, me, term) && is_said(world, Said::voted, peer, term, me);
      case FactKind::pre_vote:
      case FactKind::members:
      case FactKind::log: return true;
    }
    return true;
  }

  // Raft section 5.4.1, where the line names the ends of both logs.
  static bool has_good_log(const audit::Fact& fact) {
    if (fact.peer_log_term == audit::unknown || fact.log_term == audit::unknown) return true;
    return std::pair(fact.peer_log_term, fact.peer_index) >= std::pair(fact.log_term, fact.index);
  }

  const audit::Audit& audit_;
  std::vector<bool> logs_votes_;
  std::vector<bool> is_exact_;
  std::set<std::pair<std::size_t, Term>> heard_of_;  // the server and its term, by others
  std::set<World> seen_;
};

}  // namespace scrutineer::test
