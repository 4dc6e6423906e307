// Leaders and followers that look at whom they hear: a leader without a quorum steps down
// (CheckQuorum), and whoever hears a leader ignores requests for votes (thesis, section 4.2.3).
// What etcd calls CheckQuorum is both.
#include "model/raft/guard_list.h"
#include "model/raft/raft.h"

namespace scrutineer::raft {

// With `timeouts = suspect` only where it is so: see `company`.
void Raft::lose_quorum(Turn& t) const {
  Server& me = t.node();
  if (!t.needs({t.that(me.role == Role::leader, "n{} is [|no ]leader", t.me())})) return;
  me.role = Role::follower;
  me.replica.match = {};
  if (t.decides("forgets_vote",
                {t.is_off(rule("keep_vote_on_step_down"),
                          "a leader that steps down [forgets|keeps] whom it voted for")},
                "n{} forgets whom it voted for", t.me())) {
    me.voted_for = no_server;
  }
}

int Raft::company(const Server& s) const { return quorum_of(s); }

bool Raft::listens(unsigned type) const {
  const auto which = static_cast<MessageType>(type);
  const bool asks_first = which == MessageType::request_pre_vote;
  return (settings_.sticky_votes && (asks_first || which == MessageType::request_vote)) ||
         (asks_first && settings_.pre_vote && settings_.timeouts == Timeouts::suspect);
}

// It leads itself, or hears a live leader of its own or a later term.
bool Raft::hears_leader(const Turn& t) { return t.node().role == Role::leader || t.hears(); }

// Nothing is answered, and nothing changes.
bool Raft::ignores(Turn& t, const Message& m) const {
  return settings_.sticky_votes &&
         t.decides("ignores",
                   {t.that(!m.news.force, "the request follows from [a timeout|a transfer]"),
                    is_higher(t, m, "request"),
                    t.that(hears_leader(t), "n{} hears [a|no] leader", t.me())},
                   "n{} ignores the request", t.me());
}

}  // namespace scrutineer::raft
