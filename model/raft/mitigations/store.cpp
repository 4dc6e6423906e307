// The store outside of the cluster, its fencing, and the writes on their way to it.
#include <algorithm>

#include "model/raft/mitigations/surrounded.h"

namespace scrutineer::mitigations {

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
                 {asked_by(Fencing::expiring, t.that(t.node().token_left > 0,
                                                     "n{} has [a|no] token that lives", t.me())),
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

}  // namespace scrutineer::mitigations
