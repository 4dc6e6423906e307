// The lock service, its clock and the clocks of the servers.
#include "model/raft/mitigations/surrounded.h"

namespace scrutineer::mitigations {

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

}  // namespace scrutineer::mitigations
