// A packed model with what it knows of events that commute.
//
// Idea: an event of one node reads and writes its own variables, takes one message from the network
// and adds others. So events of two nodes commute, unless one takes a message that the other sends
// again (a set has it once: sent after it was taken it is there, before, it is gone). Events of one
// node commute in some of its local states: two stale messages, say.
// Both are found by trying, once for each local state and pair of events, on the tables; what is
// left for a step are two masks.
//
// Crashes, restarts and inputs about a peer or a number are such events too, except that two
// crashes share one budget. An input with a service is never asleep, but the events of other nodes
// sleep on after it. After any other action nothing is known: a cut takes messages away, and so
// does a crash where calls end with it.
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
#include <memory>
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
// Idea: actions have an order, and a set has a bit for each of the first ones, the *events*. What a
// node may do in a local state is such a set, so what is enabled in a state are a few masks. The
// events end at the first kind of action that involves more than one node and sets of messages.
// There are no sets where an input or a delivery does: with suspicions, listeners, sights or
// queues. Nor with budgets, nor with marked rows, which a search has to meet.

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
    for (std::size_t i = 1; i <= this->servers_; ++i) ready_[i].resize(locals(i));
    for (std::size_t e = 0; e < events_.size(); ++e) {
      const Event& event = events_[e];
      for (std::size_t k = 0; k < ready_[event.node].size(); ++k) {
        const Effect& effect = event.effects[k];
        if (!effect.is_possible()) continue;
        Ready& ready = ready_[event.node][k];
        add(event.sender == 0 ? ready.own : ready.receives, e);
        if (effect.next != k || effect.gain != 0 || event.addend != 0) add(ready.acts, e);
      }
    }
  }

  [[nodiscard]] bool has_sets() const { return !events_.empty(); }
  /// The bit of an action in a set; nothing for an action that is no event.
  [[nodiscard]] std::optional<std::size_t> bit_of(const Action& action) const {
    const auto found = std::ranges::find(events_, action, &Event::action);
    if (found == events_.end()) return std::nullopt;
    return static_cast<std::size_t>(found - events_.begin());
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
      for (const std::size_t e : events_of(i)) {
        const Event& event = events_[e];
        for (std::uint32_t k = 0; k < locals(i); ++k) {
          if (!event.effects[k].is_possible()) continue;
          State before{};
          before[this->places_[i].word] = std::uint64_t{k} << this->places_[i].shift;
          const State next = this->after(before, i, k, event.effects[k], State{});
          if (!reading.is_same(before, next)) add(changes.of[i][k], e);
        }
      }
    }
    return changes;
  }
  /// Calls sink(action, next) for the steps by these events, and for all that are no events.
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
        const Event& event = events_[e];
        const std::uint32_t local = parent.local[event.node];
        sink(event.action, this->after(taken(state, event), event.node, local, event.effects[local],
                                       parent.lost));
      }
    }
    this->steps_from(end_of_events_, state, parent, sink);
  }

  // Whether an event reads and changes no more than its node and sets of messages.
  [[nodiscard]] static bool are_events_apart(const Tables& tables) {
    const Bounds& bounds = tables.bounds();
    const bool may_hang_up = bounds.are_messages_lost_in_crash() && tables.may_stop_alone();
    return !bounds.needs_suspicion && !bounds.has_queues() && !may_hang_up &&
           tables.protocol().sights().empty() && !tables.protocol().listens_to_any() &&
           !tables.has_marks() && !tables.machine().has_costly_inputs();
  }

 protected:
  // As many words of a set as are in use: one or all.
  template <std::size_t Used>
  using Set = Words<Used>;
  // What a node in some local state may do.
  struct Ready {
    State own{};
    State receives{};
    State acts{};  // the possible events that may change a state
  };
  struct Event {
    Action action;
    std::uint32_t node = 0;           // 0 for a message to a service, which only keeps its place
    const Effect* effects = nullptr;  // by the local state of its node
    std::uint32_t sender = 0;         // 0 without a message
    // Added to that word of a state, it takes the message away or counts the crash.
    std::uint32_t word = 0;
    std::uint64_t addend = 0;
    // For Sleeping: where its steps begin, and the events that send its message again.
    std::uint32_t first_step = 0;
    std::uint32_t first_again = 0;
  };
  // Messages side by side in a word of a state, and where their deliveries are in a set.
  struct Run {
    std::size_t word = 0;
    unsigned shift = 0;
    unsigned width = 0;
    std::uint64_t mask = 0;  // `width` bits
    std::size_t event = 0;
  };
  struct KindMask {
    std::size_t kind;
    State events{};
  };

  static void add(State& set, std::size_t event) {
    set[event / 64] |= std::uint64_t{1} << (event % 64);
  }
  [[nodiscard]] std::size_t delivery(std::size_t message) const {
    return this->inputs_.size() * this->servers_ + message;
  }
  [[nodiscard]] std::size_t locals(std::size_t i) const {
    return this->tables().locals(Base::id(i)).size();
  }

  // Says which event has which bit; false if not even inputs and deliveries fit.
  [[nodiscard]] bool place_events() {
    const Tables& tables = this->tables();
    const ActionKinds& kinds = tables.kinds();
    if (tables.messages().empty() || delivery(tables.messages().size()) > word_count * 64) {
      return false;
    }
    for (unsigned kind = 0; kind < kinds.first_delivery; ++kind) {
      add_events(kind, [&](std::size_t i) { return this->inputs_[kind][i]; });
    }
    add_deliveries();
    end_of_events_ = kinds.crash;
    std::size_t fitting = events_.size();
    const auto extends_to = [&](unsigned end) {
      if (events_.size() > word_count * 64) return false;
      fitting = events_.size();
      end_of_events_ = end;
      return true;
    };
    if (!this->has_calls_) add_faults();
    bool goes_on =
        !this->has_calls_ && extends_to(kinds.partition) && tables.bounds().max_cuts == 0;
    for (unsigned kind = kinds.first_shared; goes_on && kind < kinds.first_post; ++kind) {
      goes_on = add_shared_input(kind) && extends_to(kind + 1);
    }
    events_.resize(fitting);
    for (std::size_t e = 0; e < events_.size(); ++e) {
      const std::size_t kind = events_[e].action.kind;
      add(events_of_node_[events_[e].node], e);
      if (kind == kinds.crash) add(crashes_, e);
      if (kinds_.empty() || kinds_.back().kind != kind) kinds_.push_back({kind});
      add(kinds_.back().events, e);
    }
    place_messages();
    return true;
  }

  template <class Rows>
  void add_events(unsigned kind, const Rows& rows_of, Event event = {}) {
    for (event.node = 1; event.node <= this->servers_; ++event.node) {
      event.action = this->action_of(kind, event.node);
      event.effects = rows_of(event.node);
      events_.push_back(event);
    }
  }

  void add_deliveries() {
    const Tables& tables = this->tables();
    for (std::size_t m = 0; m < tables.messages().size(); ++m) {
      const Envelope& envelope = tables.messages()[m].envelope;
      Event& event = events_.emplace_back();
      event.action = this->action_of(tables.kinds().delivery_of(envelope.type), m);
      if (tables.messages()[m].service >= 0) continue;
      event.node = static_cast<std::uint32_t>(envelope.to);
      event.effects = tables.of_delivery(m).data();
      event.sender = static_cast<std::uint32_t>(envelope.from);
      if (this->is_duplicating_) continue;
      const std::uint32_t bit = tables.layout().message_bit[m];
      event.word = bit / 64;
      event.addend = 0 - (std::uint64_t{1} << (bit % 64));
    }
  }

  void add_faults() {
    const Tables& tables = this->tables();
    const BitField& count = tables.layout().crashes;
    if (tables.bounds().max_crashes > 0) {
      add_events(tables.kinds().crash,
                 [&](std::size_t i) { return tables.of_crash(Base::id(i)).data(); },
                 {{}, 0, nullptr, 0, count.word, std::uint64_t{1} << count.shift});
    }
    if (!this->has_faults_) return;  // then no node is ever down
    add_events(tables.kinds().restart,
               [&](std::size_t i) { return tables.of_restart(Base::id(i)).data(); });
  }

  // Returns false for an input in which a service or other nodes take part.
  [[nodiscard]] bool add_shared_input(unsigned kind) {
    const unsigned input = this->tables().kinds().input_of(kind);
    if (this->input_texts_[input].is_common || this->input_texts_[input].service >= 0) return false;
    for (std::uint32_t i = 1; i <= this->servers_; ++i) {
      const std::span<const SharedEffects> ways = this->tables().of_shared(input, Base::id(i));
      for (std::size_t way = 0; way < ways.size(); ++way) {
        shared_rows_.push_back(
            std::make_shared<const std::vector<Effect>>(ways[way][0].begin(), ways[way][0].end()));
        events_.push_back({this->input_action(kind, i, way), i, shared_rows_.back()->data()});
      }
    }
    return true;
  }

  void place_messages() {
    const std::vector<std::uint16_t>& bits = this->tables().layout().message_bit;
    for (std::size_t m = 0; m < bits.size(); ++m) {
      const std::size_t word = bits[m] / std::size_t{64};
      const unsigned shift = bits[m] % 64U;
      const bool goes_on = !runs_.empty() && runs_.back().word == word &&
                           runs_.back().shift + runs_.back().width == shift;
      if (!goes_on) runs_.push_back({word, shift, 0, 0, delivery(m)});
      Run& run = runs_.back();
      ++run.width;
      run.mask = run.mask << 1U | 1U;
    }
  }

  [[nodiscard]] std::vector<std::size_t> events_of(std::size_t i) const {
    std::vector<std::size_t> own;
    for (std::size_t e = 0; e < events_.size(); ++e) {
      if (events_[e].node == i) own.push_back(e);
    }
    return own;
  }

  template <std::size_t Used>
  [[nodiscard]] __attribute__((always_inline)) Set<Used> enabled_in(
      const State& state, const typename Base::Parent& p) const {
    // The messages, moved to where their deliveries are in a set.
    Set<Used> flying{};
    for (const Run& run : runs_) {
      const std::uint64_t bits = ((state[run.word] & ~p.failed[run.word]) >> run.shift) & run.mask;
      const std::uint64_t low = bits << (run.event % 64);
      const std::uint64_t high = bits >> 1U >> (63 - run.event % 64);
      for (std::size_t w = 0; w < Used; ++w) {  // no computed index, so the set stays in registers
        flying[w] |=
            (Used == 1 || w == run.event / 64 ? low : 0) | (w == run.event / 64 + 1 ? high : 0);
      }
    }
    Set<Used> enabled{};
    for (std::size_t i = 1; i <= this->servers_; ++i) {
      const Ready& ready = ready_[i][p.local[i]];
      for (std::size_t w = 0; w < Used; ++w) {
        enabled[w] |= ready.own[w] | (flying[w] & ready.receives[w]);
      }
    }
    if (this->has_faults_ && !this->may_crash(state)) {
      for (std::size_t w = 0; w < Used; ++w) enabled[w] &= ~crashes_[w];
    }
    return enabled;
  }

  // The state without the message that an event takes away, or with its crash counted.
  __attribute__((always_inline)) static State taken(State state, const Event& event) {
    for (std::size_t k = 0; k < word_count; ++k) state[k] += k == event.word ? event.addend : 0;
    return state;
  }

  std::vector<Event> events_;   // by bit; empty: no sets
  unsigned end_of_events_ = 0;  // the first kind of action that is no event
  State crashes_{};
  std::vector<std::shared_ptr<const std::vector<Effect>>> shared_rows_;  // events point there
  std::vector<Run> runs_;
  std::array<std::vector<Ready>, servers_max + 1> ready_;  // by local state
  std::array<State, servers_max + 1> events_of_node_{};
  std::vector<KindMask> kinds_;
};

/// `Base`, a PackedModel, with sleep sets (see HasSleepSets and R8). Immutable; any thread.
template <class Base>
class Sleeping : public EventSets<Base> {
  using Sets = EventSets<Base>;
  using typename Sets::Event;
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
      this->events_.clear();
      return;
    }
    const ActionKinds& kinds = this->tables().kinds();
    has_others_ = this->tables().bounds().max_cuts > 0 ||
                  (this->has_faults_ && this->end_of_events_ == kinds.crash) ||
                  std::max(this->end_of_events_, kinds.first_shared) < kinds.count;
    sent_again_.push_back(State{});  // of events without a message
    for (std::size_t i = 1; i <= this->servers_; ++i) index_node(i);
  }

  /// The bits that sets of actions may have; none if there are no sets under these bounds.
  [[nodiscard]] State sleep_bits() const {
    State bits{};
    for (std::size_t e = 0; e < this->events_.size(); ++e) Sets::add(bits, e);
    return bits;
  }
  /// A crash forgets what tells states apart, so many of them have the same successor.
  [[nodiscard]] bool repeats_successors() const { return this->crashes_ != State{}; }
  /// See R8. REQUIRES: counts.size() is the number of action kinds.
  template <class Sink>
  void for_each_awake(const State& state, const State& asleep, std::span<std::uint64_t> counts,
                      Sink&& sink) const {
    if (!this->has_sets()) {
      take_all(state, counts, sink);
    } else if (this->events_.size() <= 64) {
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
    for (const Event& event : this->events_) {
      bytes += this->locals(event.node) * sizeof(Step);
      if (event.sender != 0) bytes += this->locals(event.sender) * sizeof(State);
    }
    return bytes;
  }

  // The events that may be taken before or after `event` in this local state of their node, with
  // the same outcome.
  [[nodiscard]] State commuting(const std::vector<std::size_t>& events, const Event& event,
                                std::size_t local) const {
    const auto sent = [&](const Effect& first, const Effect& second) {
      State all = this->gains_[first.gain];
      for (std::size_t w = 0; w < word_count; ++w) all[w] |= this->gains_[second.gain][w];
      return all;
    };
    State same{};
    const Effect& one = event.effects[local];
    for (const std::size_t e : events) {
      const Event& other = this->events_[e];
      const Effect& two = other.effects[local];
      if (&other == &event || !two.is_possible()) continue;
      const Effect& then = other.effects[one.next];
      const Effect& before = event.effects[two.next];
      if (!then.is_possible() || !before.is_possible() || then.next != before.next) continue;
      if (sent(one, then) == sent(two, before)) Sets::add(same, e);
    }
    return same;
  }

  void index_node(std::size_t i) {
    const std::vector<std::size_t> events = this->events_of(i);
    const bool are_few = this->locals(i) * events.size() * events.size() <= pairs_max;
    for (const std::size_t e : events) {
      const Event& event = this->events_[e];
      const bool is_crash = event.action.kind == this->tables().kinds().crash;
      this->events_[e].first_step = static_cast<std::uint32_t>(steps_.size());
      for (std::size_t k = 0; k < this->locals(i); ++k) {
        Step& step = steps_.emplace_back();
        step.effect = event.effects[k];
        if (!step.effect.is_possible()) continue;
        if (are_few) step.kept = commuting(events, event, k);
        for (std::size_t w = 0; w < word_count; ++w) {
          step.kept[w] |= ~(this->events_of_node_[i][w] | (is_crash ? this->crashes_[w] : 0));
        }
        // A message that is sent again is no longer the one that was taken.
        for (const std::uint16_t m : sent_again(step.effect)) {
          step.kept[this->delivery(m) / 64] &= ~(std::uint64_t{1} << (this->delivery(m) % 64));
        }
      }
    }
    index_sent_again(i, events);
    for (std::size_t e = 0; e < this->events_.size(); ++e) {
      const Event& event = this->events_[e];
      if (event.node != i && (event.sender != i || this->is_duplicating_))
        Sets::add(apart_from_[i], e);
    }
  }

  // The messages that an effect puts back where a delivery takes them away.
  [[nodiscard]] std::span<const std::uint16_t> sent_again(const Effect& effect) const {
    if (this->is_duplicating_ || !effect.is_possible()) return {};
    return this->tables().gains()[effect.gain].sent;
  }

  // For each message of this node, its events that send it.
  void index_sent_again(std::size_t i, const std::vector<std::size_t>& events) {
    for (std::size_t m = 0; m < this->tables().messages().size(); ++m) {
      if (this->events_[this->delivery(m)].sender != i) continue;
      this->events_[this->delivery(m)].first_again = static_cast<std::uint32_t>(sent_again_.size());
      for (std::size_t k = 0; k < this->locals(i); ++k) {
        State again{};
        for (const std::size_t e : events) {
          const auto sent = sent_again(this->events_[e].effects[k]);
          if (std::find(sent.begin(), sent.end(), m) != sent.end()) Sets::add(again, e);
        }
        sent_again_.push_back(again);
      }
    }
  }

  // The events that sleep on after an action that is no event.
  [[nodiscard]] State kept_by(const Action& action) const {
    const ActionKinds& kinds = this->tables().kinds();
    if (this->has_calls_ || kinds.is_of_links(action.kind) || kinds.is_delivery(action.kind))
      return {};
    if (kinds.is_fault(action.kind)) return apart_from_[action.parameter];
    const InputText& input = this->input_texts_[kinds.input_of(action.kind)];
    if (input.is_common) return {};
    return apart_from_[action.parameter >> (input.has_peer || input.amounts > 0 ? peer_bits : 0)];
  }

  // The operator == would call memcmp in the hot loop.
  [[nodiscard]] __attribute__((always_inline)) static bool is_same(const State& a, const State& b) {
    std::uint64_t change = 0;
    for (std::size_t k = 0; k < word_count; ++k) change |= a[k] ^ b[k];
    return change == 0;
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
    if (has_others_) awake_others(state, asleep, parent, enabled, counts, sink);
  }

  template <std::size_t Used, class Sink>
  void awake_others(const State& state, const State& asleep, const typename Base::Parent& parent,
                    const Set<Used>& enabled, std::span<std::uint64_t> counts, Sink& sink) const {
    const auto others = [&](const Action& action, const State& next) {
      ++counts[action.kind];
      if (is_same(next, state)) return;
      State asleep_next = kept_by(action);
      for (std::size_t k = 0; k < Used; ++k) asleep_next[k] &= asleep[k] | enabled[k];
      sink(next, asleep_next);
    };
    this->steps_from(this->end_of_events_, state, parent, others);
  }

  // The sink writes bytes, which may alias anything. Copies need not be loaded again after it.
  template <std::size_t Used, class Sink>
  __attribute__((always_inline)) void awake_events(const State state, const State asleep,
                                                   const typename Base::Parent& p,
                                                   const Set<Used> enabled, Sink& sink) const {
    const Event* const events = this->events_.data();
    const Step* const steps = steps_.data();
    const State* const sent_again = sent_again_.data();
    for (std::size_t w = 0; w < Used; ++w) {
      std::uint64_t acting = this->is_duplicating_ ? 0 : enabled[w];  // else deliveries take away
      for (std::size_t i = 1; this->is_duplicating_ && i <= this->servers_; ++i) {
        acting |= this->ready_[i][p.local[i]].acts[w];
      }
      for (std::uint64_t rest = enabled[w] & acting & ~asleep[w]; rest != 0; rest &= rest - 1) {
        const auto bit = static_cast<std::size_t>(std::countr_zero(rest));
        const std::size_t e = w * 64 + bit;
        const Event& event = events[e];
        const std::uint32_t local = p.local[event.node];
        const Step& step = steps[event.first_step + local];
        const State& again = sent_again[event.first_again + p.local[event.sender]];
        const State next =
            this->after(Sets::taken(state, event), event.node, local, step.effect, p.lost);
        if (is_same(next, state)) continue;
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

  std::vector<Step> steps_;  // by event, then by the local state of its node
  bool has_others_ = false;  // some actions are no events
  std::array<State, servers_max + 1> apart_from_{};  // the events that commute with all of a node
  std::vector<State> sent_again_;  // the events of a message's sender that send it once more
};

}  // namespace scrutineer::kit
