// The operator, who repairs by hand, and the monitor that calls for one.
#include <algorithm>

#include "model/raft/mitigations/surrounded.h"

namespace scrutineer::mitigations {

// `remove-peer j` typed at server i: only i hears of it.
void Surrounded::remove_peer(Turn& t, Operator& op, ServerId peer) const {
  ServerSet& removed = t.node().server.removed;
  if (t.needs({t.that(peer != t.me() && !removed.contains(peer),
                      "n{} is [another|no other] member, as far as n{} has heard", peer, t.me()),
               below(t, "the number of removals", op.removals, "mitigations.max_removals",
                     settings_.max_removals)})) {
    removed.insert(peer);
    ++op.removals;
  }
}

// Several leaders: one is kept, the others are stopped as by a crash that keeps what is on stable
// storage.
void Surrounded::repair(Turn& t, const kit::Chosen& kept) const {
  Member& me = t.node();
  if (kept.is_me) {
    (void)t.needs({leads(t)});
    return;
  }
  t.wants({leads(t)});
  if (!is_leader(me)) return;
  const int difference = raft::Raft::signal(me.server) - kept.signal;
  const bool is_lowest = settings_.repair_rule == RepairRule::lowest_term;
  if (!t.needs({Turn::by(
          "mitigations.repair_rule",
          t.that(is_lowest ? difference >= 0 : difference <= 0,
                 "the term of n{} is [not {}|{}] than that of the leader that is "
                 "kept",
                 t.me(), is_lowest ? "lower" : "higher", is_lowest ? "lower" : "higher"))})) {
    return;
  }
  me.server.role = raft::Role::follower;
  me.server.votes.clear();
  me.server.up = false;
  me.reply = {};
  me.lease = {};
}

// Wrong if a later term had already elected a leader.
void Surrounded::count_repair(kit::TurnBase& t, Operator& op, const kit::Chosen& kept) const {
  if (!t.needs({below(t, "the number of repairs", op.repairs, "mitigations.max_repairs",
                      settings_.max_repairs)})) {
    return;
  }
  ++op.repairs;
  const int term = kept.signal - 1;
  if (history_.has_misrepaired && kept.latest > term) op.misrepaired = true;
}

std::span<const std::string_view> Surrounded::sights() const {
  static constexpr std::array<std::string_view, 1> names = {"alerted"};
  return history_.has_alerted ? std::span<const std::string_view>(names)
                              : std::span<const std::string_view>();
}

// AlertMultipleLeaders.
unsigned Surrounded::seen_in(std::span<const int> signals) const {
  return std::count_if(signals.begin(), signals.end(), [](int one) { return one > 0; }) >= 2 ? 1
                                                                                             : 0;
}

}  // namespace scrutineer::mitigations
