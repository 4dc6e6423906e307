// Events in which others take part, on packed states: inputs with a service or about another
// server, those that all nodes take together, and messages to services.
//
// Definitions of `model/packed/model.h`, which includes this file.
#pragma once

#include "model/packed/model.h"

namespace scrutineer::kit {

// The bit of an input. (Two that share one are looked at together.)
[[nodiscard]] constexpr std::uint64_t bit_of_input(unsigned kind) {
  return std::uint64_t{1} << (kind % 64);
}

template <std::size_t Count>
void PackedModel<Count>::index_shared() {
  const ActionKinds& kinds = tables_->kinds();
  for (std::size_t k = 0; k < tables_->protocol().services().size(); ++k) {
    may_want_[k].resize(tables_->service_states(k).size());
  }
  for (unsigned kind = kinds.first_shared; kind < kinds.first_post; ++kind) {
    const unsigned input = kinds.input_of(kind);
    const bool is_common = tables_->protocol().inputs()[input].is_common;
    for (std::size_t i = 1; i <= servers_; ++i) {
      may_share_[i].resize(tables_->locals(id(i)).size());
      for (const SharedEffects& by_service : tables_->of_shared(input, id(i))) {
        for (const std::vector<SharedEffect>& effects : by_service) {
          for (std::size_t l = 0; l < effects.size(); ++l) {
            const bool matters = effects[l].is_possible() && (effects[l].is_wanted || !is_common);
            if (matters) may_share_[i][l] |= bit_of_input(kind);
          }
        }
      }
    }
    const int service = tables_->protocol().inputs()[input].service;
    for (const std::vector<SharedEffect>& effects : tables_->all_service_turns(input)) {
      for (std::size_t s = 0; s < effects.size(); ++s) {
        const bool matters = effects[s].is_possible() && effects[s].is_wanted;
        if (matters) may_want_[static_cast<std::size_t>(service)][s] |= bit_of_input(kind);
      }
    }
  }
}

template <std::size_t Count>
void PackedModel<Count>::shared_inputs(const State& s, const Parent& p, AnySink sink) const {
  const ActionKinds& kinds = tables_->kinds();
  std::uint64_t possible = 0;
  for (std::size_t k = 0; k < tables_->protocol().services().size(); ++k) {
    possible |= may_want_[k][tables_->layout().service[k].read(s)];
  }
  for (std::size_t i = 1; i <= servers_; ++i) possible |= may_share_[i][p.local[i]];
  for (unsigned kind = kinds.first_shared; kind < kinds.first_post; ++kind) {
    if ((possible & bit_of_input(kind)) == 0) continue;
    const unsigned input = kinds.input_of(kind);
    const InputText& text = tables_->protocol().inputs()[input];
    if (text.is_common) {
      common_input(s, p, input, sink);
      continue;
    }
    for (std::size_t i = 1; i <= servers_; ++i) {
      if ((may_share_[i][p.local[i]] & bit_of_input(kind)) == 0) continue;
      const std::span<const SharedEffects> all = tables_->of_shared(input, id(i));
      for (std::size_t way = 0; way < all.size(); ++way) {
        std::size_t parameter = text.has_peer ? i << peer_bits | (way + 1) : i;
        if (text.amounts > 0) parameter = i << peer_bits | way;
        shared(s, p, i, text.service, all[way], action_of(kind, parameter), sink);
      }
    }
  }
}

template <std::size_t Count>
void PackedModel<Count>::shared(const State& s, const Parent& p, std::size_t i, int service,
                                const SharedEffects& effects, const Action& action,
                                AnySink sink) const {
  const BitField place =
      service < 0 ? BitField{} : tables_->layout().service[static_cast<std::size_t>(service)];
  const SharedEffect& effect = effects[place.read(s)][p.local[i]];
  if (!effect.is_possible()) return;
  State next = moved(s, i, p.local[i], effect, p.lost);
  if (service >= 0) place.write(next, effect.service);
  sink(action, seen(next));
}

template <std::size_t Count>
void PackedModel<Count>::common_input(const State& s, const Parent& p, unsigned input,
                                      AnySink sink) const {
  const InputText& text = tables_->protocol().inputs()[input];
  if (text.chooses_one) {
    for (std::size_t k = 1; k <= servers_; ++k) {
      const int signal = signal_[k][p.local[k]];
      taken_by_all(s, p, input, ServerSet::from_mask(std::uint64_t{1} << (k - 1)), signal, sink);
    }
    return;
  }
  // Whoever may be chosen, and who has to be.
  std::uint64_t may = 0;
  std::uint64_t must = 0;
  for (std::size_t i = 1; i <= servers_; ++i) {
    const std::span<const SharedEffects> all = tables_->of_shared(input, id(i));
    const std::uint64_t bit = std::uint64_t{1} << (i - 1);
    if (!text.chosen.empty() && all[1][0][p.local[i]].is_possible()) may |= bit;
    if (!all[0][0][p.local[i]].is_possible()) must |= bit;
  }
  for (std::uint64_t chosen = 0;; chosen = (chosen - may) & may) {
    if ((must & ~chosen) == 0) {
      taken_by_all(s, p, input, ServerSet::from_mask(chosen), 0, sink);
    }
    if (chosen == may) return;
  }
}

template <std::size_t Count>
void PackedModel<Count>::taken_by_all(const State& s, const Parent& p, unsigned input,
                                      ServerSet chosen, int signal, AnySink sink) const {
  State next = s;
  bool is_wanted = false;
  for (std::size_t i = 1; i <= servers_; ++i) {
    const std::size_t way = Tables::place_of({chosen.contains(id(i)), signal, 0});
    const SharedEffect& effect = tables_->of_shared(input, id(i))[way][0][p.local[i]];
    if (!effect.is_possible()) return;
    is_wanted = is_wanted || effect.is_wanted;
    next = moved(next, i, p.local[i], effect, p.lost);
  }
  const int service = tables_->protocol().inputs()[input].service;
  if (service >= 0) {
    const Layout& layout = tables_->layout();
    int latest = static_cast<int>(layout.record.size());
    while (latest > 0 && layout.record[static_cast<std::size_t>(latest) - 1].read(s) == 0) --latest;
    const BitField& place = layout.service[static_cast<std::size_t>(service)];
    const SharedEffect& effect = tables_->of_service(input, {false, signal, latest})[place.read(s)];
    if (!effect.is_possible()) return;
    is_wanted = is_wanted || effect.is_wanted;
    place.write(next, effect.service);
  }
  if (is_wanted) sink(action_of(tables_->kinds().kind_of(input), chosen.mask()), seen(next));
}

template <std::size_t Count>
void PackedModel<Count>::post_deliveries(const State& s, const Parent& p, AnySink sink) const {
  for (std::size_t w = 0; w < Count; ++w) {
    for (std::uint64_t rest = s[w] & all_posts_[w]; rest != 0; rest &= rest - 1) {
      const Delivery& delivery =
          delivery_at_bit_[w * 64 + static_cast<std::size_t>(std::countr_zero(rest))];
      State taken = s;
      taken[w] ^= rest & (~rest + 1);
      shared(taken, p, delivery.to, tables_->messages()[delivery.number].service,
             tables_->of_post(delivery.number), action_of(delivery.kind, delivery.number), sink);
    }
  }
}

template <std::size_t Count>
void PackedModel<Count>::look(State& next) const {
  std::array<int, servers_max> signals{};
  for (std::size_t i = 1; i <= servers_; ++i) signals[i - 1] = signal_[i][local(next, i)];
  const BitField& place = tables_->layout().seen;
  place.write(next, place.read(next) | tables_->protocol().seen_in({signals.data(), servers_}));
}

}  // namespace scrutineer::kit
