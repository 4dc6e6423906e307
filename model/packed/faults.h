// Faults on packed states: crashes, restarts, partitions, and links that fail or heal one by one.
//
// Definitions of `model/packed/model.h`, which includes this file.
#pragma once

#include "model/packed/model.h"

namespace scrutineer::kit {

template <std::size_t Count>
template <class Sink>
void PackedModel<Count>::all_faults(const State& s, const Parent& p, Sink& sink) const {
  faults(s, p, sink);
  if (tables_->bounds().max_cuts == 0) return;
  if (tables_->bounds().cut == CutKind::groups) {
    partitions(s, sink);
  } else {
    link_changes(s, sink);
  }
}

template <std::size_t Count>
template <class Sink>
void PackedModel<Count>::faults(const State& s, const Parent& p, Sink& sink) const {
  const BitField& crashes = tables_->layout().crashes;
  const auto count = crashes.read(s);
  const bool may_crash = count < static_cast<std::uint64_t>(tables_->bounds().max_crashes);
  for (std::size_t i = 1; may_crash && i <= servers_; ++i) {
    const Effect& effect = tables_->of_crash(id(i))[p.local[i]];
    if (!effect.is_possible()) continue;
    State next = seen(moved(s, i, p.local[i], effect, p.lost));
    crashes.write(next, count + 1);
    sink(action_of(tables_->kinds().crash, i), next);
  }
  for (std::size_t i = 1; i <= servers_; ++i) {
    const Effect& effect = tables_->of_restart(id(i))[p.local[i]];
    if (!effect.is_possible()) continue;
    sink(action_of(tables_->kinds().restart, i), seen(moved(s, i, p.local[i], effect, p.lost)));
  }
}

template <std::size_t Count>
void PackedModel<Count>::torn_deliveries(const State& s, const Parent& p, AnySink sink) const {
  const BitField& crashes = tables_->layout().crashes;
  const auto count = crashes.read(s);
  if (count >= static_cast<std::uint64_t>(tables_->bounds().max_crashes)) return;
  const auto tear = [&](std::uint16_t message, const State& taken) {
    const Envelope& envelope = tables_->messages()[message].envelope;
    if (!tables_->protocol().tears(envelope.type)) return;
    const auto to = static_cast<std::size_t>(envelope.to);
    const bool hears_any = tables_->protocol().listens(envelope.type) && hears(s, p, to);
    const std::size_t way = Way::torn | (hears_any ? Way::hearing : 0);
    const Effect& effect = tables_->of_delivery(message, way)[p.local[to]];
    if (!effect.is_possible()) return;
    State next = seen(moved(taken, to, p.local[to], effect, p.lost));
    crashes.write(next, count + 1);
    sink(action_of(tables_->kinds().torn, message), next);
  };
  if (has_queues_) {
    for (const Head& head : heads_of(s, p)) tear(head.message, without_head(s, head));
    return;
  }
  for (std::size_t w = 0; w < Count; ++w) {
    std::uint64_t rest = s[w] & all_messages_[w] & ~p.failed[w];
    for (; rest != 0; rest &= rest - 1) {
      State taken = s;
      if (!is_duplicating_) taken[w] ^= rest & (~rest + 1);
      tear(delivery_at_bit_[w * 64 + static_cast<std::size_t>(std::countr_zero(rest))].number,
           taken);
    }
  }
}

template <std::size_t Count>
template <class Sink>
void PackedModel<Count>::partitions(const State& s, Sink& sink) const {
  const Layout& layout = tables_->layout();
  const std::uint64_t cut = layout.cut.read(s);
  const std::uint64_t cuts = layout.cuts.read(s);
  const bool may_cut = cuts < static_cast<std::uint64_t>(tables_->bounds().max_cuts);
  const bool loses = tables_->bounds().cut_messages == CutMessages::lost;
  for (std::size_t code = 0; code < splits_; ++code) {
    const bool only_heals = only_heals_[cut * splits_ + code] != 0;
    if (code == cut || (!only_heals && !may_cut)) continue;
    State next = loses ? without(s, messages_over_[code]) : s;
    layout.cut.write(next, code);
    if (!only_heals) layout.cuts.write(next, cuts + 1);
    sink(action_of(tables_->kinds().partition, code), next);
  }
}

template <std::size_t Count>
template <class Sink>
void PackedModel<Count>::link_changes(const State& s, Sink& sink) const {
  const Layout& layout = tables_->layout();
  const std::uint64_t cut = layout.cut.read(s);
  const std::uint64_t cuts = layout.cuts.read(s);
  const bool may_cut = cuts < static_cast<std::uint64_t>(tables_->bounds().max_cuts);
  const bool loses = tables_->bounds().cut_messages == CutMessages::lost;
  const std::size_t links = messages_over_.size();
  for (std::size_t k = 0; may_cut && k < links; ++k) {
    if (((cut >> k) & 1U) != 0) continue;
    State next = loses ? without(s, messages_over_[k]) : s;
    layout.cut.write(next, cut | (std::uint64_t{1} << k));
    layout.cuts.write(next, cuts + 1);
    sink(action_of(tables_->kinds().cut_link, k), next);
  }
  for (std::size_t k = 0; k < links; ++k) {
    if (((cut >> k) & 1U) == 0) continue;
    State next = s;
    layout.cut.write(next, cut & ~(std::uint64_t{1} << k));
    sink(action_of(tables_->kinds().heal_link, k), next);
  }
}

}  // namespace scrutineer::kit
