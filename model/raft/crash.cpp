// What a crash leaves of a server, and a crash between two writes.
#include "model/raft/guard_list.h"
#include "model/raft/raft.h"

namespace scrutineer::raft {

// Raft section 5.2, Figure 2 "Persistent state": term and vote are on stable storage, the role
// and the votes gathered are not.
void Raft::crash(Turn& t) const {
  Server& me = t.node();
  me.role = Role::follower;
  me.votes.clear();
  const auto is_lost = [&](unsigned guard, std::string_view what) {
    return t.is_off(guard, "the {} is [in memory only|on stable storage]", what);
  };
  if (t.decides("forgets_vote",
                {t.that(me.voted_for != no_server, "n{} has [voted|voted for nobody]", t.me()),
                 is_lost(rule("persist_vote"), "vote")},
                "n{} forgets its vote", t.me())) {
    me.voted_for = no_server;
  }
  if (t.decides("forgets_term",
                {t.that(me.term > 0, "n{} has [left|not left] term 0", t.me()),
                 is_lost(rule("persist_term"), "term")},
                "n{} forgets its term", t.me())) {
    me.term = 0;
  }
  Replica& kept = me.replica;
  kept = {.log = guards_.persist_log ? kept.log : kit::Entries(), .last_vote = kept.last_vote};
}

// Thesis, section 3.8: a server must write term and vote before it answers. Written one after the
// other, the term may be there with the vote of an earlier one. Nobody is answered.
void Raft::receive_torn(Turn& t, const Message& m) const {
  Server& me = t.node();
  Turn whole = t;
  receive_request_vote(whole, m);
  const bool grants = !whole.sent().empty() && whole.sent().front().granted;
  if (!t.needs({t.that(m.term > me.term, "the term of the request is [|not ]new to n{}", t.me()),
                t.that(grants, "n{} [grants|denies] its vote", t.me())})) {
    return;
  }
  me.term = m.term;
  me.voted_for = me.replica.last_vote;
  crash(t);
}

bool Raft::tears(unsigned type) const {
  return !guards_.persist_together && static_cast<MessageType>(type) == MessageType::request_vote;
}

}  // namespace scrutineer::raft
