// Pre-vote: a server asks whether it would be elected before it enters a new term (thesis, section
// 9.6). Whoever is asked changes nothing in itself. A grant carries the term that was asked about,
// a denial the term of the one who denies.
#include "model/raft/guard_list.h"
#include "model/raft/raft.h"

namespace scrutineer::raft {

void Raft::ask_first(Turn& t, const ServerSet& votes) const {
  Server& me = t.node();
  me.role = Role::pre_candidate;
  me.votes = votes;
  if (t.decides("forgets_vote",
                {t.that(me.voted_for != no_server, "n{} has [voted|voted for nobody]", t.me()),
                 t.is_off(rule("pre_vote_keeps_vote"),
                          "a pre-candidate [forgets|keeps] whom it voted for")},
                "n{} forgets whom it voted for", t.me())) {
    me.voted_for = no_server;
  }
  const kit::Entries& log = me.replica.log;
  broadcast(t, MessageType::request_pre_vote, me.term + 1,
            {.last_term = log.last_term(), .last_index = static_cast<std::uint8_t>(log.size())});
}

void Raft::receive_request_pre_vote(Turn& t, const Message& m) const {
  if (ignores(t, m)) return;
  const int mine = t.node().term;
  const bool is_silent = settings_.timeouts != Timeouts::suspect || !hears_leader(t);
  const bool grants = t.decides("grants",
                                {is_higher(t, m, "request"), is_log_good(t, m),
                                 t.that(is_silent, "n{} hears [no leader|a leader]", t.me())},
                                "n{} would vote for n{}", t.me(), m.from);
  t.send({MessageType::pre_vote, static_cast<std::uint8_t>(grants ? m.term : mine),
          static_cast<std::uint8_t>(t.me()), m.from, grants});
}

void Raft::receive_pre_vote(Turn& t, const Message& m) const {
  if (!m.granted) {
    if (t.decides("learns_term",
                  {is_higher(t, m, "answer"),
                   t.is_on(rule("pre_vote_tells_term"), "a denial [tells|does not tell] its term")},
                  "n{} learns of term {}", t.me(), m.term)) {
      steps_down(t, m, "answer");
    }
    return;
  }
  Server& me = t.node();
  const ServerId i = t.me();
  if (t.decides("counts",
                {t.that(me.role == Role::pre_candidate, "n{} is [a|no] pre-candidate", i),
                 t.that(m.term == me.term + 1, "the answer is [|not ]for the term after its own")},
                "n{} counts the answer", i)) {
    me.votes = counted(t, m.from);
    if (t.decides("stands", {reach_quorum(t, "the answers with this one")}, "n{} stands", i)) {
      stand(t, with_own_vote(t), false);
    }
    return;
  }
  if (!t.decides("takes_for_vote",
                 {t.is_off(rule("pre_vote_reply_is_no_vote"),
                           "an answer to a pre-vote [counts as a|is no] vote"),
                  t.that(me.role == Role::candidate && m.term == me.term,
                         "n{} [stands|does not stand] in that term", i)},
                 "n{} takes the answer for a vote", i)) {
    return;
  }
  me.votes = counted(t, m.from);
  if (t.decides("wins", {reach_quorum(t, "the votes with this one")}, "n{} wins term {}", i,
                me.term)) {
    lead(t);
  }
}

}  // namespace scrutineer::raft
