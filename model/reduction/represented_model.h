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
  /// Replaces a simplified state by its representative.
  template <class State>
  void rename(State& state) const {
    if (own) own->represent(state);
    if (symmetry) symmetry->represent(state);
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
    if (reductions_.facts) {
      rows_ = reductions_.facts->rows_of(parent);
      relevant_ = reductions_.facts->news_for(parent, rows_);
    }
  }
  /// True only if the step adds at most messages that make no difference.
  [[nodiscard]] __attribute__((always_inline)) bool is_idle(const State& parent,
                                                            const State& next) const {
    if constexpr (Count == 2) {  // these are not in vectors
      return (((parent[0] ^ next[0]) & relevant_[0]) | ((parent[1] ^ next[1]) & relevant_[1])) == 0;
    }
    return StateBits<Count>(next).flip(parent).keep(relevant_).is_empty();
  }
  /// The same as Reductions::simplified(next).
  [[nodiscard]] __attribute__((noinline)) State simplified(const State& parent,
                                                           const State& next) const {
    const Facts* const facts = reductions_.facts.get();
    if (facts == nullptr || facts->loses_any(parent, next)) return reductions_.simplified(next);
    return facts->merged(StateBits<Count>(next).keep(relevant_).words(), parent, rows_);
  }

 private:
  const Reductions& reductions_;
  State relevant_;
  Facts::Rows rows_{};
};

/// A TransitionSystem with representatives (see HasRepresentative and R7), or where nothing is in
/// force one with sleep sets. Immutable; any thread.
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
  void represent_simplified(State& state) const { reductions_.rename(state); }

 private:
  Reductions reductions_;
};

}  // namespace scrutineer::kit
