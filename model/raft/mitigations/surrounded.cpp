#include "model/raft/mitigations/surrounded.h"

#include <algorithm>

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

// -------------------------------------------------------------------------------------------------
// The lock service, its clock and the clocks of the servers.

// The lock service answers a leader, if the lock is free or already its own. A new holder gets the
// next epoch.
void Surrounded::acquire(Turn& t, Lock& lock) const {
  Member& me = t.node();
  const ServerId i = t.me();
  const bool is_free = lock.left == 0;
  if (!t.needs({Turn::by("mitigations.leases", t.that(settings_.leases, "there are [|no ]leases")),
                leads(t), t.that(me.reply == Reply{}, "[no|an] answer is on its way to n{}", i),
                below(t, "what is left of its lease", me.lease.left, "mitigations.lease_ticks",
                      settings_.lease_ticks),
                t.that(is_free || lock.holder == i, "the lock is [free or held by n{}|held by n{}]",
                       i, lock.holder)})) {
    return;
  }
  if (is_free && !t.needs({below(t, "the number of the last lease", lock.epoch,
                                 "mitigations.max_grants", settings_.max_grants)})) {
    return;
  }
  if (is_free) ++lock.epoch;
  lock.holder = static_cast<std::uint8_t>(i);
  lock.left = static_cast<std::uint8_t>(settings_.lease_ticks);
  me.reply = {lock.epoch, lock.left};
}

// An answer that was too long on its way is worth nothing.
void Surrounded::receive_lease(Turn& t) const {
  Member& me = t.node();
  if (!t.needs({t.that(!(me.reply == Reply{}), "[an|no] answer is on its way to n{}", t.me()),
                leads(t)})) {
    return;
  }
  me.lease = me.reply.left == 0 ? Lease{} : Lease{me.reply.epoch, me.reply.left, 0};
  me.reply = {};
}

// One tick of real time. A server that is late does not notice it.
void Surrounded::tick(Turn& t, const kit::Chosen& late) const {
  Member& me = t.node();
  const bool is_counting = me.lease.left > 0;
  if (late.is_me && !t.needs({t.that(is_counting, "n{} counts [a|no] lease down", t.me()),
                              below(t, "the number of ticks that its clock missed", me.lease.lag,
                                    "mitigations.max_drift", settings_.max_drift)})) {
    return;
  }
  t.wants({t.that(is_counting || me.token_left > 0, "[a|no] lease or token of n{} is running",
                  t.me())});
  if (settings_.lease_from == LeaseFrom::request && me.reply.left > 0) --me.reply.left;
  if (late.is_me) {
    ++me.lease.lag;
  } else if (me.lease.left > 1) {
    --me.lease.left;
  } else {
    me.lease = {};
  }
  if (me.token_left > 0) --me.token_left;
}

void Surrounded::tick_lock(kit::TurnBase& t, Lock& lock, const kit::Chosen&) const {
  t.wants({t.that(lock.left > 0, "the lock is [held|free]")});
  if (lock.left <= 1) lock.holder = no_server;
  if (lock.left > 0) --lock.left;
}

// -------------------------------------------------------------------------------------------------
// The store outside of the cluster, its fencing, and the writes on their way to it.

// The store will take a server's writes for a while.
void Surrounded::register_token(Turn& t) const {
  if (t.needs({Turn::by("mitigations.fencing",
                        t.that(has_tokens(settings_), "there are [|no ]tokens that expire")),
               leads(t), believes(t),
               below(t, "what is left of its token", t.node().token_left, "mitigations.token_ticks",
                     settings_.token_ticks)})) {
    t.node().token_left = static_cast<std::uint8_t>(settings_.token_ticks);
  }
}

// Marked with its leader's epoch: the lease's, or the term where there are no leases.
void Surrounded::send_write(Turn& t, Store& store) const {
  const Member& me = t.node();
  const auto i = static_cast<std::uint8_t>(t.me());
  if (!t.needs({below(t, "the number of writes sent", store.sent, "mitigations.max_writes",
                      settings_.max_writes),
                leads(t), believes(t)})) {
    return;
  }
  const std::uint8_t token = settings_.leases ? me.lease.epoch : me.server.term;
  t.send({MailType::write, store.sent, 0, i, i, false, token});
  ++store.sent;
}

// Taken or refused; `stale` remembers that a write was taken after one with a higher mark.
void Surrounded::receive_write(Turn& t, Store& store, const Mail& write) const {
  const auto asked_by = [&](Fencing fencing, kit::Condition one) {
    one.setting = "mitigations.fencing";
    one.is_waived = settings_.fencing != fencing;
    return one;
  };
  if (!t.decides("takes",
                 {asked_by(Fencing::expiring,
                           t.that(t.node().token_left > 0, "n{} has [a|no] live token", t.me())),
                  asked_by(Fencing::monotonic,
                           t.that(write.token >= store.highest,
                                  "its mark (#{}) is [not |]below the highest seen (#{})",
                                  write.token, store.highest))},
                 "the store takes the write")) {
    return;
  }
  if (history_.has_stale && write.token < store.highest) store.stale = true;
  store.highest = std::max(store.highest, write.token);
}

// -------------------------------------------------------------------------------------------------
// The operator, who repairs by hand, and the monitor that calls for one.

// `remove-peer j` typed at server i: only i hears of it.
void Surrounded::remove_peer(Turn& t, Operator& op, ServerId peer) const {
  ServerSet& removed = t.node().server.removed;
  if (t.needs({t.that(peer != t.me() && !removed.contains(peer),
                      "n{} is [another|not another] member, as far as n{} has heard", peer, t.me()),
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
