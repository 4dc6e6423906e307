// Sets of events as bits: which events a state has, and which of them may change something.
//
// Idea: inputs and deliveries have an order, and a set of them is a bit for each. What a node may
// do in a local state is such a set, so what is enabled in a state are a few masks. Faults are in
// no set. Inputs that need a suspicion read all nodes, others change services or several nodes, and
// queues keep the order of what is sent: there are no sets with them. Nor where deliveries listen.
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
           !tables.protocol().listens_to_any();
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

}  // namespace scrutineer::kit
