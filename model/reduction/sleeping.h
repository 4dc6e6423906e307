// A packed model with what it knows of events that commute.
//
// Idea: an event of one node reads and writes its own variables, takes one message from the network
// and adds others. So events of two nodes commute, unless one takes a message that the other sends
// again (a set has it once: sent after it was taken it is there, before, it is gone). Events of one
// node commute in some of its local states: two stale messages, say.
// Both are found by trying, once for each local state and pair of events, on the tables; what is
// left for a step are two masks.
//
// Faults are in no set of events (`event_sets.h`); after a crash or a restart the other nodes'
// events are as they were. A cut takes messages away, and where calls end with a crash, so does a
// crash: after it nothing is known.
//
// How a search uses it, and why nothing is lost: explorer/search/sleep_sets.h. Source: Godefroid,
// "Partial-Order Methods for the Verification of Concurrent Systems", LNCS 1032, 1996, chapter 5.
// Rejected: independence by node alone (two thirds of all steps are then left, not a quarter).
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "model/reduction/event_sets.h"

namespace scrutineer::kit {

/// `Base`, a PackedModel, with sleep sets (see HasSleepSets and R8). Immutable; any thread.
template <class Base>
class Sleeping : public EventSets<Base> {
  using Sets = EventSets<Base>;
  using typename Sets::Event;
  using typename Sets::EventPlace;
  using typename Sets::KindMask;
  template <std::size_t Used>
  using Set = Words<Used>;

 public:
  using State = typename Sets::State;
  using Action = typename Sets::Action;
  using Sets::word_count;

  template <class... Args>
  explicit Sleeping(Args&&... args) : Sleeping(SetUse{}, std::forward<Args>(args)...) {}
  template <class... Args>
  explicit Sleeping(SetUse use, Args&&... args) : Sets(use, std::forward<Args>(args)...) {
    if (!this->has_sets()) return;
    if (table_bytes() > table_bytes_max) {
      this->forget_sets();
      return;
    }
    first_step_.resize(this->events_.size());
    first_again_.resize(this->events_.size());
    sent_again_.push_back(State{});  // of events without a message
    for (std::size_t i = 1; i <= this->servers_; ++i) index_node(i);
  }

  /// The bits that sets of actions may have; none if there are no sets under these bounds.
  [[nodiscard]] State sleep_bits() const {
    State bits{};
    for (std::size_t e = 0; e < this->event_count_; ++e) Sets::add(bits, e);
    return bits;
  }
  /// See R8. REQUIRES: counts.size() is the number of action kinds.
  template <class Sink>
  void for_each_awake(const State& state, const State& asleep, std::span<std::uint64_t> counts,
                      Sink&& sink) const {
    if (this->event_count_ == 0) {
      take_all(state, counts, sink);
    } else if (this->event_count_ <= 64) {
      awake<1>(state, asleep, counts, sink);
    } else {
      awake<word_count>(state, asleep, counts, sink);
    }
  }

 private:
  // An event in some local state of its node: of the events that are asleep or come before it,
  // those in `kept` sleep on.
  struct Step {
    Effect effect;
    State kept{};
  };
  static constexpr std::uint64_t pairs_max = std::uint64_t{1} << 22U;
  // Beyond, tables are too large for a processor's caches, and there are no sets.
  static constexpr std::size_t table_bytes_max = std::size_t{2} << 20U;

  [[nodiscard]] std::size_t table_bytes() const {
    std::size_t bytes = 0;
    for (const EventPlace& event : this->events_) {
      bytes += this->locals(event.node) * sizeof(Step);
      if (event.sender != 0) bytes += this->locals(event.sender) * sizeof(State);
    }
    return bytes;
  }

  // The events that may be taken before or after `event` in this local state of their node, with
  // the same outcome.
  [[nodiscard]] State commuting(const std::vector<Event>& events, const Event& event,
                                std::size_t local) const {
    const auto sent = [&](const Effect& first, const Effect& second) {
      State all = this->gains_[first.gain];
      for (std::size_t w = 0; w < word_count; ++w) all[w] |= this->gains_[second.gain][w];
      return all;
    };
    State same{};
    const Effect& one = event.effects[local];
    for (const Event& other : events) {
      const Effect& two = other.effects[local];
      if (&other == &event || !two.is_possible()) continue;
      const Effect& then = other.effects[one.next];
      const Effect& before = event.effects[two.next];
      if (!then.is_possible() || !before.is_possible() || then.next != before.next) continue;
      if (sent(one, then) == sent(two, before)) Sets::add(same, other.index);
    }
    return same;
  }

  void index_node(std::size_t i) {
    const std::vector<Event> events = this->events_of(i);
    const bool are_few = this->locals(i) * events.size() * events.size() <= pairs_max;
    for (const Event& event : events) {
      first_step_[event.index] = static_cast<std::uint32_t>(steps_.size());
      for (std::size_t k = 0; k < this->locals(i); ++k) {
        Step& step = steps_.emplace_back();
        step.effect = event.effects[k];
        if (!step.effect.is_possible()) continue;
        if (are_few) step.kept = commuting(events, event, k);
        for (std::size_t w = 0; w < word_count; ++w) step.kept[w] |= ~this->events_of_node_[i][w];
        // A message that is sent again is no longer the one that was taken.
        for (const std::uint16_t m : sent_again(step.effect)) {
          step.kept[this->delivery(m) / 64] &= ~(std::uint64_t{1} << (this->delivery(m) % 64));
        }
      }
    }
    index_sent_again(i, events);
  }

  // The messages that an effect puts back where a delivery takes them away.
  [[nodiscard]] std::span<const std::uint16_t> sent_again(const Effect& effect) const {
    if (this->is_duplicating_ || !effect.is_possible()) return {};
    return this->tables().gains()[effect.gain].sent;
  }

  // For each message of this node, its events that send it.
  void index_sent_again(std::size_t i, const std::vector<Event>& events) {
    for (std::size_t m = 0; m < this->tables().messages().size(); ++m) {
      if (this->events_[this->delivery(m)].sender != i) continue;
      first_again_[this->delivery(m)] = static_cast<std::uint32_t>(sent_again_.size());
      for (std::size_t k = 0; k < this->locals(i); ++k) {
        State again{};
        for (const Event& event : events) {
          const auto sent = sent_again(event.effects[k]);
          if (std::find(sent.begin(), sent.end(), m) != sent.end()) Sets::add(again, event.index);
        }
        sent_again_.push_back(again);
      }
    }
  }

  // Every step, and nothing asleep after it.
  template <class Sink>
  void take_all(const State& state, std::span<std::uint64_t> counts, Sink& sink) const {
    visit_successors<Base>(*this, state, [&](const Action& action, const State& next) {
      ++counts[action.kind];
      if (next != state) sink(next, State{});
    });
  }

  template <std::size_t Used, class Sink>
  void awake(const State& state, const State& asleep, std::span<std::uint64_t> counts,
             Sink& sink) const {
    const typename Base::Parent parent = this->parent_of(state);
    const Set<Used> enabled = this->template enabled_in<Used>(state, parent);
    for (const KindMask& of : this->kinds_) {
      int count = 0;
      for (std::size_t w = 0; w < Used; ++w) count += std::popcount(enabled[w] & of.events[w]);
      counts[of.kind] += static_cast<std::uint64_t>(count);
    }
    awake_events(state, asleep, parent, enabled, sink);
    if (this->has_faults_) awake_faults(state, asleep, parent, enabled, counts, sink);
  }

  template <std::size_t Used, class Sink>
  void awake_events(const State& state, const State& asleep, const typename Base::Parent& p,
                    const Set<Used>& enabled, Sink& sink) const {
    for (std::size_t w = 0; w < Used; ++w) {
      for (std::uint64_t rest = enabled[w] & ~asleep[w]; rest != 0; rest &= rest - 1) {
        const auto bit = static_cast<std::size_t>(std::countr_zero(rest));
        const std::size_t e = w * 64 + bit;
        const EventPlace& event = this->events_[e];
        const std::uint32_t local = p.local[event.node];
        const Step& step = steps_[first_step_[e] + local];
        const State& again = sent_again_[first_again_[e] + p.local[event.sender]];
        const State next =
            this->after(Sets::taken(state, event), event.node, local, step.effect, p.lost);
        std::uint64_t change = 0;
        for (std::size_t k = 0; k < word_count; ++k) change |= next[k] ^ state[k];
        if (change == 0) continue;
        State asleep_next{};
        for (std::size_t k = 0; k < Used; ++k) {
          const std::uint64_t before = k < w    ? ~std::uint64_t{0}
                                       : k == w ? (std::uint64_t{1} << bit) - 1
                                                : std::uint64_t{0};
          asleep_next[k] = (asleep[k] | (enabled[k] & before)) & step.kept[k] & ~again[k];
        }
        sink(next, asleep_next);
      }
    }
  }

  template <std::size_t Used, class Sink>
  void awake_faults(const State& state, const State& asleep, const typename Base::Parent& p,
                    const Set<Used>& enabled, std::span<std::uint64_t> counts, Sink& sink) const {
    const ActionKinds& kinds = this->tables().kinds();
    const auto see = [&](const Action& action, const State& next) {
      ++counts[action.kind];
      if (next == state) return;
      State asleep_next{};
      if (!this->has_calls_ && (action.kind == kinds.crash || action.kind == kinds.restart)) {
        const State& own = this->events_of_node_[action.parameter];
        for (std::size_t k = 0; k < Used; ++k) asleep_next[k] = (asleep[k] | enabled[k]) & ~own[k];
      }
      sink(next, asleep_next);
    };
    this->all_faults(state, p, see);
  }

  std::vector<std::uint32_t> first_step_;   // by event: of `steps_`, by the local state of its node
  std::vector<std::uint32_t> first_again_;  // of `sent_again_`, by that of its message's sender
  std::vector<Step> steps_;
  std::vector<State> sent_again_;  // the events of a message's sender that send it once more
};

}  // namespace scrutineer::kit
