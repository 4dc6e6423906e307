// Deliveries on packed states, where a link is a set with a bit for each message.
//
// Definitions of `model/packed/model.h`, which includes this file.
#pragma once

#include "model/packed/model.h"

namespace scrutineer::kit {

template <std::size_t Count>
template <bool IsPlain, class Sink>
void PackedModel<Count>::deliveries(const State& s, const Parent& p, Sink& sink) const {
  State ready;
  for (std::size_t w = 0; w < Count; ++w) ready[w] = s[w] & all_messages_[w] & ~p.failed[w];
  const BitList list(ready);
  if constexpr (is_in_vectors) {  // their tables are larger than the cache
    for (const std::uint16_t bit : list) {
      const Delivery& delivery = delivery_at_bit_[bit];
      __builtin_prefetch(&delivery.effects[p.local[delivery.to]]);
    }
  }
  State consumed = s;
  const State& taken = is_duplicating_ ? s : consumed;
  for (const std::uint16_t bit : list) {
    const Delivery& delivery = delivery_at_bit_[bit];
    const std::uint32_t here = p.local[delivery.to];
    const Effect& effect = IsPlain ? delivery.effects[here] : effect_of(s, p, delivery);
    if (!effect.is_possible()) continue;  // its receiver is down
    if (!is_duplicating_) {
      if constexpr (Count % 2 == 0) {
        consumed = StateBits<Count>(s).flip_bit(bit).words();
      } else {
        consumed = s;
        consumed[bit / 64] ^= std::uint64_t{1} << (bit % 64);
      }
    }
    const Action action = action_of(delivery.kind, delivery.number);
    if constexpr (IsPlain) {
      sink(action, after(taken, delivery.to, here, effect, p.lost));
    } else {
      sink(action, seen(moved(taken, delivery.to, here, effect, p.lost)));
    }
  }
}

}  // namespace scrutineer::kit
