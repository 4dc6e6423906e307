// A packed model with what it knows of events that commute.
//
// Idea: an event of one node reads and writes its own variables, takes one message from the network
// and adds others. So events of two nodes commute, unless one takes a message that the other sends
// again (a set has it once: sent after it was taken it is there, before, it is gone). Events of one
// node commute in some of its local states: two stale messages, say.
// Both are found by trying, once for each local state and pair of events, on the tables; what is
// left for a step are two masks.
//
// Faults are in no set of events; after a crash or a restart the other nodes'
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

#include "model/packed/model.h"
#include "model/packed/reading.h"

namespace scrutineer::kit {

// -------------------------------------------------------------------------------------------------
// Sets of events as bits: which events a state has, and which of them may change something.
//
// Idea: inputs and deliveries have an order, and a set of them is a bit for each. What a node may
// do in a local state is such a set, so what is enabled in a state are a few masks. Faults are in
// no set. Inputs that need a suspicion read all nodes, others change services or several nodes, and
// queues keep the order of what is sent: there are no sets with them. Nor where deliveries listen.

/// Whether there are to be sets: their tables cost a small search more than they save.
struct SetUse {
  bool is_on = true;
};

/// `Base`, a PackedModel, with sets of events. Immutable; any thread.
template <class Base>
class EventSets : public Base {
 public:
  using State = typename Base::State;
  using Action = typename Base::Action;
  static constexpr std::size_t word_count = std::tuple_size_v<State>;

  template <class... Args>
  explicit EventSets(SetUse use, Args&&... args) : Base(std::forward<Args>(args)...) {
    if (!use.is_on || !are_events_apart(this->tables()) || !place_events()) return;
    event_count_ = events_.size();
    for (std::size_t i = 1; i <= this->servers_; ++i) {
      ready_[i].resize(locals(i));
      for (const Event& event : events_of(i)) {
        events_[event.index].effects = event.effects;
        for (std::size_t k = 0; k < locals(i); ++k) {
          if (!event.effects[k].is_possible()) continue;
          add(event.index < delivery(0) ? ready_[i][k].own : ready_[i][k].receives, event.index);
        }
      }
    }
  }

  [[nodiscard]] bool has_sets() const { return event_count_ != 0; }
  /// The bit of an action in a set; nothing for faults, which are in none.
  [[nodiscard]] std::optional<std::size_t> bit_of(const Action& action) const {
    const ActionKinds& kinds = this->tables().kinds();
    if (action.kind < kinds.first_delivery) return input(action.kind, action.parameter);
    if (kinds.is_delivery(action.kind)) return delivery(action.parameter);
    return std::nullopt;
  }

  /// By node and local state: the events that may change some variables.
  struct Changes {
    std::array<std::vector<State>, servers_max + 1> of;
  };
  [[nodiscard]] Changes changes_of(std::span<const std::string_view> names) const {
    Changes changes;
    if (!has_sets()) return changes;
    const Reading reading(this->tables(), names);
    for (std::size_t i = 1; i <= this->servers_; ++i) {
      changes.of[i].resize(locals(i));
      for (const Event& event : events_of(i)) {
        for (std::uint32_t k = 0; k < locals(i); ++k) {
          if (!event.effects[k].is_possible()) continue;
          State before{};
          before[this->places_[i].word] = std::uint64_t{k} << this->places_[i].shift;
          const State next = this->after(before, i, k, event.effects[k], State{});
          if (!reading.is_same(before, next)) add(changes.of[i][k], event.index);
        }
      }
    }
    return changes;
  }
  /// Calls sink(action, next) for the steps by these events, and for every fault.
  template <class Sink>
  void for_each_change(const State& state, const Changes& changes, const Sink& sink) const {
    if (!has_sets()) return visit_successors<Base>(*this, state, sink);
    const typename Base::Parent parent = this->parent_of(state);
    const State enabled = enabled_in<word_count>(state, parent);
    State wanted{};
    for (std::size_t i = 1; i <= this->servers_; ++i) {
      const State& of = changes.of[i][parent.local[i]];
      for (std::size_t w = 0; w < word_count; ++w) wanted[w] |= of[w];
    }
    for (std::size_t w = 0; w < word_count; ++w) {
      for (std::uint64_t rest = enabled[w] & wanted[w]; rest != 0; rest &= rest - 1) {
        const std::size_t e = w * 64 + static_cast<std::size_t>(std::countr_zero(rest));
        const EventPlace& event = events_[e];
        const std::uint32_t local = parent.local[event.node];
        sink(event.action, this->after(taken(state, event), event.node, local, event.effects[local],
                                       parent.lost));
      }
    }
    if (this->has_faults_) this->all_faults(state, parent, sink);
  }

  // Whether an event reads and changes no more than its node and sets of messages.
  [[nodiscard]] static bool are_events_apart(const Tables& tables) {
    const ActionKinds& kinds = tables.kinds();
    const Bounds& bounds = tables.bounds();
    const bool may_hang_up = bounds.are_messages_lost_in_crash() && tables.may_stop_alone();
    return !bounds.needs_suspicion && !bounds.has_queues() && !may_hang_up &&
           tables.protocol().sights().empty() && kinds.first_shared == kinds.count &&
           !tables.protocol().listens_to_any() && !tables.has_marks();
  }

 protected:
  // As many words of a set as are in use: one or all.
  template <std::size_t Used>
  using Set = Words<Used>;
  // What a node in some local state may do.
  struct Ready {
    State own{};
    State receives{};
  };
  struct EventPlace {
    std::uint32_t node = 0;
    std::uint32_t sender = 0;  // 0 without a message
    std::uint32_t message_word = 0;
    std::uint64_t message_bit = 0;  // that the event takes away; 0 for none
    Action action;
    const Effect* effects = nullptr;  // by the local state of its node
  };
  // Messages side by side in a word of a state, and where their deliveries are in a set.
  struct Run {
    std::size_t word = 0;
    unsigned shift = 0;
    unsigned width = 0;
    std::uint64_t mask = 0;  // `width` bits
    std::size_t event = 0;
    bool crosses = false;  // into the next word of the set
  };
  struct KindMask {
    std::size_t kind;
    State events{};
  };
  // One event by local state of its node; what the tables are made of.
  struct Event {
    std::size_t index = 0;
    const Effect* effects = nullptr;
  };

  static void add(State& set, std::size_t event) {
    set[event / 64] |= std::uint64_t{1} << (event % 64);
  }
  [[nodiscard]] std::size_t input(std::size_t k, std::size_t i) const {
    return k * this->servers_ + i - 1;
  }
  [[nodiscard]] std::size_t delivery(std::size_t message) const {
    return this->inputs_.size() * this->servers_ + message;
  }
  [[nodiscard]] std::size_t locals(std::size_t i) const {
    return this->tables().locals(Base::id(i)).size();
  }

  // Says which event has which bit; false if they do not fit.
  [[nodiscard]] bool place_events() {
    const std::span<const Letter> messages = this->tables().messages();
    const std::size_t count = delivery(messages.size());
    if (count > word_count * 64 || messages.empty()) return false;
    place_messages();
    events_.resize(count);
    for (std::size_t k = 0; k < this->inputs_.size(); ++k) {
      for (std::size_t i = 1; i <= this->servers_; ++i) {
        place(input(k, i), i, k);
        events_[input(k, i)].action = this->action_of(static_cast<unsigned>(k), i);
      }
    }
    for (std::size_t m = 0; m < messages.size(); ++m) {
      const Envelope& envelope = messages[m].envelope;
      place(delivery(m), static_cast<std::size_t>(envelope.to),
            this->tables().kinds().delivery_of(envelope.type));
      EventPlace& event = events_[delivery(m)];
      event.action = this->action_of(this->tables().kinds().delivery_of(envelope.type), m);
      event.sender = static_cast<std::uint32_t>(envelope.from);
      if (this->is_duplicating_) continue;
      const std::size_t bit = this->tables().layout().message_bit[m];
      event.message_word = static_cast<std::uint32_t>(bit / 64);
      event.message_bit = std::uint64_t{1} << (bit % 64);
    }
    return true;
  }

  void place(std::size_t event, std::size_t i, std::size_t kind) {
    events_[event].node = static_cast<std::uint32_t>(i);
    add(events_of_node_[i], event);
    auto of = std::find_if(kinds_.begin(), kinds_.end(),
                           [&](const KindMask& one) { return one.kind == kind; });
    if (of == kinds_.end()) of = kinds_.insert(of, KindMask{kind, {}});
    add(of->events, event);
  }

  void place_messages() {
    const std::vector<std::uint16_t>& bits = this->tables().layout().message_bit;
    for (std::size_t m = 0; m < bits.size(); ++m) {
      const std::size_t word = bits[m] / std::size_t{64};
      const unsigned shift = bits[m] % 64U;
      const bool goes_on = !runs_.empty() && runs_.back().word == word &&
                           runs_.back().shift + runs_.back().width == shift;
      if (!goes_on) runs_.push_back({word, shift, 0, 0, delivery(m), false});
      Run& run = runs_.back();
      ++run.width;
      run.mask = run.mask << 1U | 1U;
      run.crosses = run.event % 64 + run.width > 64;
    }
  }

  [[nodiscard]] std::vector<Event> events_of(std::size_t i) const {
    std::vector<Event> events;
    for (std::size_t k = 0; k < this->inputs_.size(); ++k) {
      events.push_back({input(k, i), this->inputs_[k][i]});
    }
    for (std::size_t m = 0; m < this->tables().messages().size(); ++m) {
      if (events_[delivery(m)].node != i) continue;
      events.push_back({delivery(m), this->tables().of_delivery(m).data()});
    }
    return events;
  }

  template <std::size_t Used>
  [[nodiscard]] Set<Used> enabled_in(const State& state, const typename Base::Parent& p) const {
    // The messages, moved to where their deliveries are in a set.
    Set<Used> flying{};
    for (const Run& run : runs_) {
      const std::uint64_t bits = ((state[run.word] & ~p.failed[run.word]) >> run.shift) & run.mask;
      const std::size_t w = run.event / 64;
      flying[w] |= bits << (run.event % 64);
      if (Used > 1 && run.crosses) flying[w + 1] |= bits >> (64 - run.event % 64);
    }
    Set<Used> enabled{};
    for (std::size_t i = 1; i <= this->servers_; ++i) {
      const Ready& ready = ready_[i][p.local[i]];
      for (std::size_t w = 0; w < Used; ++w) {
        enabled[w] |= ready.own[w] | (flying[w] & ready.receives[w]);
      }
    }
    return enabled;
  }

  // The state without the message that an event takes away.
  __attribute__((always_inline)) static State taken(State state, const EventPlace& event) {
    for (std::size_t k = 0; k < word_count; ++k) {
      state[k] &= ~(k == event.message_word ? event.message_bit : 0);
    }
    return state;
  }

  void forget_sets() { event_count_ = 0; }

  std::size_t event_count_ = 0;  // 0: no sets
  std::vector<Run> runs_;
  std::array<std::vector<Ready>, servers_max + 1> ready_;  // by local state
  std::array<State, servers_max + 1> events_of_node_{};
  std::vector<KindMask> kinds_;
  std::vector<EventPlace> events_;
};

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
