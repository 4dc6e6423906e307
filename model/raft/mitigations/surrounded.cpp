#include "model/raft/mitigations/surrounded.h"

namespace scrutineer::mitigations {

Mail mail_of(const raft::Message& m) {
  return {static_cast<MailType>(m.type), 0, m.term, m.from, m.to, m.granted, 0};
}

raft::Message message_in(const Mail& m) {
  return {static_cast<raft::MessageType>(m.type), m.term, m.from, m.to, m.granted};
}

// The election takes a turn on its part of the server. Forget: who no longer leads, or leads
// another term, has no lease and no answer on its way.
template <class Handler>
void Surrounded::elect(Turn& t, const Handler& handler) const {
  Member& me = t.node();
  const raft::Raft::Turn turn = t.with_part<raft::Raft::Turn>(me.server, handler);
  for (const raft::Message& m : turn.sent()) t.send(mail_of(m));
  const int term = me.server.term;
  me.server = turn.node();
  if (me.server.role == raft::Role::leader && me.server.term == term) return;
  me.reply = {};
  me.lease = {};
}

void Surrounded::time_out(Turn& t) const {
  elect(t, [&](raft::Raft::Turn& turn) { election_.time_out(turn); });
}
void Surrounded::send_heartbeats(Turn& t) const {
  elect(t, [&](raft::Raft::Turn& turn) { election_.send_heartbeats(turn); });
}
void Surrounded::receive(Turn& t, const Mail& m) const {
  elect(t, [&](raft::Raft::Turn& turn) { election_.receive(turn, message_in(m)); });
}
void Surrounded::crash(Turn& t) const {
  elect(t, [&](raft::Raft::Turn& turn) { election_.crash(turn); });
}
void Surrounded::lose_votes(Turn& t) const {
  elect(t, [&](raft::Raft::Turn& turn) { election_.lose_votes(turn); });
}

kit::Condition Surrounded::leads(const Turn& t) {
  return t.that(is_leader(t.node()), "n{} [leads|does not lead]", t.me());
}

kit::Condition Surrounded::believes(const Turn& t) const {
  kit::Condition one =
      Turn::by("mitigations.leases",
               t.that(t.node().lease.left > 0,
                      "n{} [believes|does not believe] that it holds the lease", t.me()));
  one.is_waived = !settings_.leases;
  return one;
}

kit::Condition Surrounded::below(const kit::TurnBase& t, std::string_view what, int value,
                                 std::string_view setting, int limit) {
  return Turn::by(setting, t.that(value < limit, "{} ({}) is [|not ]below {} ({})", what, value,
                                  setting, limit));
}

}  // namespace scrutineer::mitigations
