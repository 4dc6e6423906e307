// What may be true of one server, as its lines are taken one by one.
//
// What it did before its log begins is not known. So every vote is a hypothesis, and those that a
// later line contradicts are dropped.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "audit/fact.h"
#include "audit/model/server.h"

namespace scrutineer::audit {

class Hypotheses {
 public:
  using Event = ModelServers::Event;

  /// `rules` must outlive it. `count`: of all servers.
  Hypotheses(const ModelServers& rules, ServerId me, int count)
      : rules_(&rules), me_(me), count_(count) {}

  std::vector<ModelServer> servers;  // none: nothing is known yet
  std::int64_t term = 0;             // the same in all of them
  std::int64_t raised_to = unknown;  // by a message that the next line of a follower is about
  ServerId raised_by = no_server;
  std::uint64_t steps = 0;  // that the rules allowed

  /// Whatever it was before, it is this, and voted for `vote`, or for anybody.
  void believe(raft::Role role, std::int64_t its_term, ServerId vote = no_server);

  /// Keeps the hypotheses under which the event has the result. If there is none, nothing changes.
  template <class IsWanted>
  bool step(const Event& event, const IsWanted& is_wanted) {
    std::vector<ModelServer> kept;
    std::int64_t next_term = term;
    for (const ModelServer& server : servers) {
      ModelTurn turn = rules_->turn(me_, server, term, event);
      if (!turn.is_possible || !is_wanted(turn)) continue;
      next_term = turn.term;
      if (std::find(kept.begin(), kept.end(), turn.server) != kept.end()) continue;
      kept.push_back(std::move(turn.server));
    }
    if (kept.empty()) return false;
    servers = std::move(kept);
    term = next_term;
    ++steps;
    return true;
  }

  /// Why the event does not have what the rules call `decision`. REQUIRES: something is known.
  [[nodiscard]] std::string refusal(const Event& event, std::string_view decision) const {
    return rules_->turn(me_, servers.front(), term, event, decision).refusal;
  }

 private:
  const ModelServers* rules_;
  ServerId me_;
  int count_;
};

}  // namespace scrutineer::audit
