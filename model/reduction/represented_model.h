// A packed model up to what is found in its protocol's tables: dead messages, messages that amount
// to the same, and the names of servers. Or up to what the protocol itself says.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "model/reduction/messages.h"
#include "model/reduction/representatives.h"
#include "model/reduction/sleep_lists.h"
#include "model/reduction/sleeping.h"
#include "model/reduction/symmetry.h"
#include "model/reductions.h"

namespace scrutineer::kit {

/// What is to be in force. Each may be null.
struct Reductions {
  std::shared_ptr<const DeadMessages> dead_messages;
  std::shared_ptr<const Facts> facts;
  std::shared_ptr<const Symmetry> symmetry;    // which knows the facts in force
  std::shared_ptr<const Representatives> own;  // then none of the others is
  std::vector<SwitchedOff> switched_off;       // that were asked for, and are null

  [[nodiscard]] bool is_any() const {
    return dead_messages != nullptr || facts != nullptr || symmetry != nullptr || own != nullptr;
  }
  /// Under the same names of servers.
  template <class State>
  [[nodiscard]] State simplified(const State& state) const {
    if (facts) return facts->merged(state);  // they know the dead messages too
    return dead_messages ? dead_messages->removed_from(state) : state;
  }
  template <class State>
  [[nodiscard]] State represented(const State& state) const {
    State simple = simplified(state);
    rename(simple);
    return simple;
  }
  /// Replaces a simplified state by its representative, and returns the order of its servers.
  template <class State>
  ServerOrder rename(State& state) const {
    if (own) return own->represent(state);
    return symmetry ? symmetry->represent(state) : unchanged_order;
  }
};

/// Simplifies the successors of a state, and does once what they have in common. Many steps only
/// send what is dead or covered already; one mask recognises them. One thread.
template <std::size_t Count>
class Simplifier {
 public:
  using State = Words<Count>;

  /// `reductions` must outlive it.
  explicit Simplifier(const Reductions& reductions) : reductions_(reductions) {
    relevant_.fill(~std::uint64_t{0});
  }

  /// The following calls are about successors of this state. REQUIRES: it is simplified.
  void begin(const State& parent) {
    parent_ = parent;
    if (reductions_.facts) {
      relevant_ = reductions_.facts->news_for(parent, inboxes_);
    } else if (reductions_.own) {
      State needless{};
      reductions_.own->find_needless(parent, needless);
      for (std::size_t w = 0; w < Count; ++w) relevant_[w] = ~needless[w] | parent[w];
    }
  }
  /// True only if the step adds at most messages that make no difference.
  [[nodiscard]] __attribute__((always_inline)) bool is_idle(const State& next) const {
    if constexpr (Count == 2) {  // these are not in vectors
      const auto changed = [&](std::size_t w) { return (parent_[w] ^ next[w]) & relevant_[w]; };
      return (changed(0) | changed(1)) == 0;
    }
    return StateBits<Count>(next).flip(parent_).keep(relevant_).is_empty();
  }
  /// Writes Reductions::simplified(next), and returns false if that is idle.
  [[nodiscard]] __attribute__((noinline)) bool simplify(const State& next, State& simple) const {
    const Facts* const facts = reductions_.facts.get();
    if (facts == nullptr || facts->loses_any(parent_, next)) {
      simple = reductions_.simplified(next);
    } else {
      simple = facts->merged(StateBits<Count>(next).keep(relevant_).words(), parent_, inboxes_);
    }
    return !is_idle(simple);
  }

 private:
  alignas(64) State parent_{};
  alignas(64) State relevant_;
  const Reductions& reductions_;
  Facts::Inboxes inboxes_;
};

/// A TransitionSystem with representatives (see HasRepresentative and R7), and with sleep sets.
/// Those of `Sleeping` serve if no reduction is in force. Immutable; any thread.
template <std::size_t Count>
class RepresentedModel : public Sleeping<PackedModel<Count>> {
 public:
  using State = Words<Count>;

  /// `within`: see PackedModel::constrain; null for no constraint. Steps commute only where both
  /// orders are taken, so there are no sleep sets with one.
  RepresentedModel(const std::shared_ptr<const Tables>& tables, Reductions reductions,
                   std::function<bool(const State&)> within = nullptr)
      : Sleeping<PackedModel<Count>>(SetUse{!reductions.is_any() && within == nullptr}, tables),
        reductions_(std::move(reductions)) {
    if (is_reduced() && within == nullptr && this->are_events_apart(*tables) &&
        (!reductions_.own || reductions_.own->keeps_meanings()))
      codes_.emplace(*tables);
    this->constrain(std::move(within));
  }

  /// For the visited set, which folds wide states.
  [[nodiscard]] std::vector<State> state_parts() const {
    std::vector<State> parts;
    for (const auto& bits : this->tables().bits_by_sender()) {
      std::copy(bits.begin(), bits.end(), parts.emplace_back().begin());
    }
    return parts;
  }

  [[nodiscard]] bool is_reduced() const { return reductions_.is_any(); }
  [[nodiscard]] State representative(const State& state) const {
    return reductions_.represented(state);
  }
  /// For the cheap part of the way there. It must not outlive the model.
  [[nodiscard]] Simplifier<Count> simplifier() const { return Simplifier<Count>(reductions_); }
  ServerOrder represent_simplified(State& state) const { return reductions_.rename(state); }

  [[nodiscard]] State sleep_bits() const {
    State bits = Sleeping<PackedModel<Count>>::sleep_bits();
    if (codes_)
      std::fill_n(bits.begin(), std::min(Count, SleepLists::words_max), ~std::uint64_t{0});
    return bits;
  }
  /// It must not outlive the model.
  [[nodiscard]] SleepLists sleep_lists() const { return SleepLists(codes_ ? &*codes_ : nullptr); }
  /// Returns what is asleep in the representative that a note is about.
  [[nodiscard]] State asleep_in(const State& state, const SleepLists& lists,
                                const SleepLists::Note& note) const {
    const auto rename = [&](std::span<std::uint16_t> bits, const NewNames& names) {
      if (reductions_.own) reductions_.own->rename_messages(bits, names);
      if (reductions_.symmetry) reductions_.symmetry->rename_messages(bits, names, state);
    };
    State list{};
    lists.write(note, rename, list);
    return list;
  }

 private:
  Reductions reductions_;
  std::optional<StepCodes> codes_;
};

}  // namespace scrutineer::kit
