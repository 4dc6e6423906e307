// Links that are queues, on packed states: a field for each, the codes of its messages side by
// side.
//
// Such a state has no bit for a message, and no sleep sets: the order of two sends to one link
// matters.
//
// Definitions of `model/packed/model.h`, which includes this file.
#pragma once

#include <algorithm>

#include "model/packed/model.h"

namespace scrutineer::kit {

template <std::size_t Count>
void PackedModel<Count>::settle(State& next, std::size_t i, std::uint32_t local,
                                const Effect& effect, const State& lost) const {
  if (has_queues_) enqueue_all(next, effect.gain, lost);
  const bool goes_down = is_down_[i][local] == 0 && is_down_[i][effect.next] != 0;
  if (goes_down) next = without(next, messages_of_[i]);
}

template <std::size_t Count>
void PackedModel<Count>::enqueue_all(State& next, std::uint32_t gain, const State& lost) const {
  const Layout& layout = tables_->layout();
  for (const std::uint16_t message : tables_->gains()[gain].sent) {
    if (layout.message_bit[message] != Layout::no_bit) continue;  // to a service
    const auto [link, code] = layout.place_in_queue[message];
    const Queue& queue = layout.queue[link];
    const std::uint64_t content = queue.place.read(next);
    // As `enqueue`, but without a branch on the content. A full queue has no free place.
    std::uint64_t added = 0;
    std::uint64_t waiting = code * std::uint64_t{queue.place.read(lost) == 0};
    for (unsigned shift = 0; shift < queue.place.width; shift += queue.code_bits) {
      const std::uint64_t here = waiting * std::uint64_t{(content >> shift) == 0};
      added |= here << shift;
      waiting ^= here;
    }
    for (std::size_t w = 0; w < Count; ++w) {
      next[w] |= added << queue.place.shift & word_masks[queue.place.word][w];
    }
  }
}

// Of the links that work, ascending.
template <std::size_t Count>
typename PackedModel<Count>::Heads PackedModel<Count>::heads_of(const State& s,
                                                                const Parent& p) const {
  Heads heads;
  const std::vector<Queue>& queues = tables_->layout().queue;
  for (std::size_t k = 0; k < queues.size(); ++k) {
    const std::uint64_t content = queues[k].place.read(s);
    if (content == 0 || queues[k].place.read(p.failed) != 0) continue;
    const std::uint64_t code = content & ((std::uint64_t{1} << queues[k].code_bits) - 1);
    heads.push_back({queues[k].message[code - 1], static_cast<std::uint16_t>(k)});
  }
  std::sort(heads.begin(), heads.end());
  return heads;
}

template <std::size_t Count>
typename PackedModel<Count>::State PackedModel<Count>::without_head(State s,
                                                                    const Head& head) const {
  const Queue& queue = tables_->layout().queue[head.queue];
  const std::uint64_t content = queue.place.read(s);
  const std::uint64_t flipped = (content ^ content >> queue.code_bits) << queue.place.shift;
  for (std::size_t w = 0; w < Count; ++w) s[w] ^= flipped & word_masks[queue.place.word][w];
  return s;
}

template <std::size_t Count>
template <class Sink>
void PackedModel<Count>::queue_deliveries(const State& s, const Parent& p, Sink& sink) const {
  for (const Head& head : heads_of(s, p)) {
    const Envelope& envelope = tables_->messages()[head.message].envelope;
    const auto to = static_cast<std::uint32_t>(envelope.to);
    const Effect* const hearing = has_listeners_ ? effects_hearing(head.message) : nullptr;
    const Effect& effect =
        effect_of(s, p, {0, 0, to, tables_->of_delivery(head.message).data(), hearing});
    if (!effect.is_possible()) continue;  // its receiver is down
    sink(action_of(tables_->kinds().delivery_of(envelope.type), head.message),
         seen(moved(without_head(s, head), to, p.local[to], effect, p.lost)));
  }
}

}  // namespace scrutineer::kit
