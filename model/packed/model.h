// A protocol on packed states: what a search runs on.
//
// Idea: a state is the numbers of its local states, a bit for each message in flight, and what the
// faults have left (`Layout`). A successor differs from its parent in one number and a few bits,
// which a table has (`tables.h`): a few loads and no branch. The word count is a template
// parameter, so that copies and comparisons unroll; all else is data, so that no protocol is
// compiled in.
//
// The meaning is `machine.h`; tests hold the two together state by state.
//
// This file is longer than others may be. It is one class template, whose parts the compiler must
// see together to inline them.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/align/aligned_allocator.hpp>
#include <boost/container/small_vector.hpp>

#include "model/kit/texts.h"
#include "model/packed/state_bits.h"
#include "model/packed/world.h"
#include "model/transition_system.h"

namespace scrutineer::kit {

/// A TransitionSystem over `Words<Count>`. Immutable after construction; any thread.
template <std::size_t Count>
class PackedModel {
 public:
  using State = Words<Count>;
  using Action = PackedAction;
  using AnySink = SuccessorSink<State, Action>;

  /// Throws std::logic_error if a state has too few words.
  explicit PackedModel(std::shared_ptr<const Tables> tables);

  [[nodiscard]] std::vector<State> initial_states() const {
    State initial{};
    kit::pack(*tables_, tables_->machine().initial(), initial);
    return {initial};
  }
  template <class Sink>
  void for_each_successor(const State& s, Sink&& sink) const;
  [[nodiscard]] std::size_t kind(const Action& action) const { return action.kind; }
  [[nodiscard]] std::vector<std::string_view> action_kinds() const {
    return tables_->kinds().all_names();
  }
  [[nodiscard]] std::string describe(const State& s) const {
    return kit::describe(tables_->machine(), kit::unpack(*tables_, s));
  }
  [[nodiscard]] std::string describe(const Action& action) const {
    return kit::describe(tables_->machine(), kit::unpack(*tables_, action));
  }

  /// From then on, states of which this is false have no successors.
  void constrain(std::function<bool(const State&)> within) { within_ = std::move(within); }
  [[nodiscard]] const Tables& tables() const { return *tables_; }
  /// The number of a node's local state.
  [[nodiscard]] std::uint32_t local(const State& s, std::size_t i) const {
    const NodePlace& place = places_[i];
    return static_cast<std::uint32_t>((s[place.word] >> place.shift) & place.mask);
  }
  [[nodiscard]] State significant_bits() const;

 protected:
  struct NodePlace {
    std::uint32_t word = 0;
    std::uint32_t shift = 0;
    std::uint64_t mask = 0;  // not shifted
  };
  // What successors of one state share.
  struct Parent {
    alignas(std::gcd(sizeof(State),
                     std::size_t{64})) State failed{};  // the messages whose link has failed
    State lost{};  // those among them that cannot be sent: all or none
    std::array<std::uint32_t, servers_max + 1> local;
  };

  [[nodiscard]] static ServerId id(std::size_t i) { return static_cast<ServerId>(i); }
  [[nodiscard]] Parent parent_of(const State& s) const;
  void set_links(const State& s, State& failed, State& lost) const;
  [[nodiscard]] bool hears(const State& s, const Parent& p, std::size_t i) const;
  [[nodiscard]] bool is_isolated(const State& s, const Parent& p, std::size_t i) const;
  [[nodiscard]] const Effect* effects_hearing(std::size_t message) const {
    const unsigned type = tables_->messages()[message].envelope.type;
    return tables_->protocol().listens(type) ? tables_->of_delivery(message, Way::hearing).data()
                                             : nullptr;
  }

  // Wide states are written as whole vectors. The processor stalls if it loads a vector soon after
  // one of its words was stored.
  static constexpr bool is_in_vectors = Count > 2 && Count % 2 == 0;

  // Whether the step can be taken. REQUIRES: nothing but its row can forbid it.
  __attribute__((always_inline)) bool may_take(const Effect& effect, const State& s) const {
    if (effect.is_possible()) return true;
    if (effect.is_marked()) tables_->meet(effect, s);
    return false;
  }

  // The state after an effect on node i.
  __attribute__((always_inline)) State after(const State& s, std::size_t i, std::uint32_t local,
                                             const Effect& effect, const State& lost) const {
    const NodePlace& place = places_[i];
    const State& gain = gains_[effect.gain];
    const std::uint64_t flipped = std::uint64_t{local ^ effect.next} << place.shift;
    if constexpr (is_in_vectors) {
      return StateBits<Count>(gain).remove(lost).add(s).flip_in(place.word, flipped).words();
    }
    State next;
    for (std::size_t w = 0; w < Count; ++w) {
      next[w] = (s[w] ^ (w == place.word ? flipped : 0)) | (gain[w] & ~lost[w]);
    }
    return next;
  }

  // The same where links may be queues, to which messages are added one by one; and where they lose
  // what they carry when one of their ends goes down.
  [[nodiscard]] State moved(const State& s, std::size_t i, std::uint32_t local,
                            const Effect& effect, const State& lost) const {
    State next = after(s, i, local, effect, lost);
    if (has_calls_ || has_queues_) settle(next, i, local, effect, lost);
    return next;
  }
  void settle(State& next, std::size_t i, std::uint32_t local, const Effect& effect,
              const State& lost) const;
  // With what all nodes show together after a step.
  [[nodiscard]] State seen(State next) const {
    if (has_sights_) look(next);
    return next;
  }
  void look(State& next) const;
  void enqueue_all(State& next, std::uint32_t gain, const State& lost) const;

  /// `IsPlain`: they change no more than a node and what is in flight.
  template <bool IsPlain, class Sink>
  void deliveries(const State& s, const Parent& p, Sink& sink) const;
  /// Of the heads of queues.
  struct Head {
    std::uint16_t message;
    std::uint16_t queue;
    auto operator<=>(const Head&) const = default;
  };
  using Heads = boost::container::small_vector<Head, std::size_t{servers_max} * (servers_max - 1)>;
  [[nodiscard]] Heads heads_of(const State& s, const Parent& p) const;
  [[nodiscard]] State without_head(State s, const Head& head) const;
  template <class Sink>
  void queue_deliveries(const State& s, const Parent& p, Sink& sink) const;
  /// The steps of this kind and all later ones. REQUIRES: it is `crash`, `partition`, or without
  /// cuts a kind up to `first_post`.
  template <class Sink>
  void steps_from(unsigned kind, const State& s, const Parent& p, Sink& sink) const;
  /// Events in which others take part. These and the following are few, so they are compiled once.
  void shared_inputs(unsigned first, const State& s, const Parent& p, AnySink sink) const;
  /// The number of the service's state that a node's turn in this input has; 0 without one.
  [[nodiscard]] std::size_t service_for(const InputText& text, const State& s) const {
    const int service = text.service_of_node();
    return service < 0 ? 0 : tables_->layout().service[at(service)].read(s);
  }
  void shared(const State& s, const Parent& p, std::size_t i, int service,
              const SharedEffects& effects, const Action& action, AnySink sink) const;
  void common_input(const State& s, const Parent& p, unsigned input, AnySink sink) const;
  void taken_by_all(const State& s, const Parent& p, unsigned input, ServerSet chosen, int signal,
                    AnySink sink) const;
  void post_deliveries(const State& s, const Parent& p, AnySink sink) const;
  /// Deliveries during which the receiver crashes, or takes a choice.
  void torn_deliveries(unsigned kind, const State& s, const Parent& p, AnySink sink) const;
  [[nodiscard]] bool may_crash(const State& s) const {
    const auto count = static_cast<int>(tables_->layout().crashes.read(s));
    return count < tables_->bounds().max_crashes;
  }
  /// Whether an action of this kind is within the budgets and the crashes; and the state with the
  /// action counted.
  [[nodiscard]] bool can_afford(unsigned kind, const State& s) const {
    if (tables_->kinds().is_crash[kind] && !may_crash(s)) return false;
    return std::ranges::all_of(tables_->machine().budgets_of(kind), [&](std::size_t k) {
      return tables_->layout().spent[k].read(s) < at(tables_->bounds().max_inputs[k].second);
    });
  }
  [[nodiscard]] __attribute__((noinline)) State paid(unsigned kind, State next) const {
    const auto count = [&](const BitField& field) { field.write(next, field.read(next) + 1); };
    if (tables_->kinds().is_crash[kind]) count(tables_->layout().crashes);
    for (const std::size_t k : tables_->machine().budgets_of(kind))
      count(tables_->layout().spent[k]);
    return next;
  }
  /// Crashes and restarts.
  template <class Sink>
  void faults(const State& s, const Parent& p, Sink& sink) const;
  template <class Sink>
  void partitions(const State& s, Sink& sink) const;
  template <class Sink>
  void link_changes(const State& s, Sink& sink) const;

  [[nodiscard]] static State without(State s, const State& removed) {
    for (std::size_t w = 0; w < Count; ++w) s[w] &= ~removed[w];
    return s;
  }
  [[nodiscard]] static Action action_of(unsigned kind, std::size_t parameter) {
    return {static_cast<std::uint16_t>(kind), static_cast<std::uint16_t>(parameter)};
  }
  /// Of an input that is not common to all nodes; `way` is a place in Tables::of_shared.
  [[nodiscard]] Action input_action(unsigned kind, std::size_t i, std::size_t way) const {
    const InputText& text = input_texts_[tables_->kinds().input_of(kind)];
    if (text.amounts > 0) return action_of(kind, i << peer_bits | way);
    return action_of(kind, text.has_peer ? i << peer_bits | (way + 1) : i);
  }

  struct Delivery {
    std::uint16_t number = 0;
    std::uint16_t kind = 0;
    std::uint32_t to = 0;
    const Effect* effects = nullptr;
    const Effect* hearing = nullptr;  // if the receiver hears somebody; null if it does not matter
  };
  // What a delivery does to its receiver, who may listen.
  [[nodiscard]] const Effect& effect_of(const State& s, const Parent& p,
                                        const Delivery& delivery) const {
    const bool hears_any = delivery.hearing != nullptr && hears(s, p, delivery.to);
    return (hears_any ? delivery.hearing : delivery.effects)[p.local[delivery.to]];
  }

  std::shared_ptr<const Tables> tables_;
  std::size_t servers_;
  bool is_duplicating_, has_calls_, has_queues_, has_sights_, has_faults_;
  bool has_costs_ = tables_->machine().has_costly_inputs();
  bool has_listeners_ = tables_->protocol().listens_to_any();
  bool has_posts_ = tables_->kinds().first_post < tables_->kinds().torn;
  std::size_t services_ = tables_->protocol().services().size();
  std::array<NodePlace, servers_max + 1> places_{};
  std::vector<State, boost::alignment::aligned_allocator<State, 64>> gains_;
  std::vector<std::array<const Effect*, servers_max + 1>> inputs_;
  std::span<const InputText> input_texts_ = tables_->protocol().inputs();
  std::vector<Delivery> delivery_at_bit_;
  State all_messages_{};  // but those to services
  State all_posts_{};     // these
  // Of inputs from the first on that is not a node's alone, as bits: those that a node may have a
  // part in that matters, by its local state; and those that a service may want, by its state.
  std::array<std::vector<std::uint64_t>, servers_max + 1> may_share_;
  std::array<std::vector<std::uint64_t>, services_max> may_want_;

 private:
  void index_links();
  void index_shared();
  template <class Condition>
  [[nodiscard]] State messages_where(const Condition& is) const;

  std::function<bool(const State&)> within_;
  std::vector<State> messages_over_;      // by partition (groups) or by link (links)
  std::vector<std::uint8_t> only_heals_;  // groups: [from * splits + to]
  std::size_t splits_ = 0;
  struct Heeded {
    std::uint8_t least;
    ServerSet of;
  };
  std::array<std::vector<std::uint8_t>, servers_max + 1> signal_;   // by local state
  std::array<std::vector<std::uint8_t>, servers_max + 1> is_down_;  // by local state
  std::array<State, servers_max + 1> messages_of_{};                // from a node or to it
  std::array<State, servers_max + 1> messages_to_{};
  std::array<std::vector<Heeded>, servers_max + 1> heeds_;
};

// ---- implementation ----

template <std::size_t Count>
PackedModel<Count>::PackedModel(std::shared_ptr<const Tables> tables)
    : tables_(std::move(tables)),
      servers_(static_cast<std::size_t>(tables_->bounds().servers)),
      is_duplicating_(tables_->bounds().network == Network::duplicating),
      has_calls_(tables_->bounds().network == Network::rpc),
      has_queues_(tables_->bounds().has_queues()),
      has_sights_(!tables_->protocol().sights().empty()),
      has_faults_(tables_->has_marks()) {  // a crash may be marked
  const Layout& layout = tables_->layout();
  if (layout.bits.word_count() > Count) throw std::logic_error("PackedModel: too few words");
  const std::span<const Letter> messages = tables_->messages();
  const auto add = [](State& mask, std::size_t bit) {
    mask[bit / 64] |= std::uint64_t{1} << (bit % 64);
  };
  delivery_at_bit_.resize(Count * 64);
  for (std::size_t m = 0; m < messages.size(); ++m) {
    const Envelope& envelope = messages[m].envelope;
    const bool is_post = messages[m].service >= 0;
    if (!is_post && has_queues_) continue;
    delivery_at_bit_[layout.message_bit[m]] = {
        static_cast<std::uint16_t>(m),
        static_cast<std::uint16_t>(tables_->kinds().delivery_of(envelope.type)),
        static_cast<std::uint32_t>(envelope.to), is_post ? nullptr : tables_->of_delivery(m).data(),
        is_post ? nullptr : effects_hearing(m)};
    add(is_post ? all_posts_ : all_messages_, layout.message_bit[m]);
  }
  for (const Gain& gain : tables_->gains()) {
    State& mask = gains_.emplace_back(State{});
    for (const std::uint16_t message : gain.sent) {
      const std::uint16_t bit = layout.message_bit[message];
      if (bit != Layout::no_bit) add(mask, bit);
    }
    for (const std::uint16_t mark : gain.marks) add(mask, layout.mark_bit[mark]);
    for (std::size_t k = 0; k < layout.record.size(); ++k) {
      if (((gain.records >> k) & 1U) == 0) continue;
      const BitField& place = layout.record[k];
      add(mask,
          place.word * std::size_t{64} + place.shift + static_cast<std::size_t>(gain.node) - 1);
    }
  }
  inputs_.resize(tables_->kinds().first_delivery);
  for (std::size_t i = 1; i <= servers_; ++i) {
    const BitField& place = layout.node[i];
    places_[i] = {place.word, place.shift, place.mask()};
    messages_of_[i] =
        messages_where([i](const Envelope& one) { return one.from == id(i) || one.to == id(i); });
    messages_to_[i] = messages_where([i](const Envelope& one) { return one.to == id(i); });
    for (unsigned k = 0; k < inputs_.size(); ++k) {
      inputs_[k][i] = tables_->of_input(k, id(i)).data();
    }
    for (const Value node : tables_->locals(id(i))) {
      const Protocol& protocol = tables_->protocol();
      const bool is_up = protocol.is_up(node);
      has_faults_ = has_faults_ || !is_up;
      signal_[i].push_back(static_cast<std::uint8_t>(is_up ? protocol.signal(id(i), node) : 0));
      is_down_[i].push_back(is_up ? 0 : 1);
      const Heed heed = protocol.heeds(id(i), node);
      heeds_[i].push_back({static_cast<std::uint8_t>(heed.least), heed.of});
    }
  }
  if (tables_->bounds().max_cuts > 0) index_links();
  index_shared();
}

template <std::size_t Count>
template <class Condition>
typename PackedModel<Count>::State PackedModel<Count>::messages_where(const Condition& is) const {
  State mask{};
  const auto links = all_links(tables_->bounds().servers);
  for (std::size_t k = 0; k < tables_->layout().queue.size(); ++k) {
    const BitField& place = tables_->layout().queue[k].place;
    if (is({0, links[k].first, links[k].second})) place.write(mask, place.mask());
  }
  for (std::size_t m = 0; m < tables_->messages().size() && !has_queues_; ++m) {
    const std::size_t bit = tables_->layout().message_bit[m];
    const Letter& letter = tables_->messages()[m];
    if (letter.service >= 0 || !is(letter.envelope)) continue;
    mask[bit / 64] |= std::uint64_t{1} << (bit % 64);
  }
  return mask;
}

template <std::size_t Count>
typename PackedModel<Count>::State PackedModel<Count>::significant_bits() const {
  State mask{};
  for (const BitLayout::Field& field : tables_->layout().bits.fields()) {
    mask[field.place.word] |= field.place.mask() << field.place.shift;
  }
  return mask;
}

template <std::size_t Count>
typename PackedModel<Count>::Parent PackedModel<Count>::parent_of(const State& s) const {
  Parent p;
  p.local[0] = 0;
  for (std::size_t i = 1; i <= servers_; ++i) p.local[i] = local(s, i);
  if (tables_->bounds().max_cuts > 0) set_links(s, p.failed, p.lost);
  for (std::size_t i = 1; has_calls_ && i <= servers_; ++i) {
    if (is_down_[i][p.local[i]] == 0) continue;
    for (std::size_t w = 0; w < Count; ++w) p.lost[w] |= messages_to_[i][w];
  }
  return p;
}

template <std::size_t Count>
template <class Sink>
void PackedModel<Count>::for_each_successor(const State& s, Sink&& sink) const {
  if (within_ && !within_(s)) return;
  const Parent p = parent_of(s);
  for (unsigned k = 0; k < inputs_.size(); ++k) {
    if (has_costs_ && !can_afford(k, s)) continue;
    const bool waits = tables_->bounds().needs_suspicion && input_texts_[k].waits_for_silence;
    const bool is_together =
        tables_->bounds().needs_suspicion && input_texts_[k].waits_for_isolation;
    for (std::size_t i = 1; i <= servers_; ++i) {
      const Effect& effect = inputs_[k][i][p.local[i]];
      if ((!effect.is_possible() && !effect.is_marked()) || (waits && hears(s, p, i))) continue;
      if ((is_together && !is_isolated(s, p, i)) || !may_take(effect, s)) continue;
      State next = seen(moved(s, i, p.local[i], effect, p.lost));
      if (has_costs_) next = paid(k, next);
      sink(action_of(k, i), next);
    }
  }
  if (has_queues_) {
    queue_deliveries(s, p, sink);
  } else if (has_sights_ || has_listeners_ || (has_calls_ && tables_->may_stop_alone())) {
    deliveries<false>(s, p, sink);
  } else {
    deliveries<true>(s, p, sink);
  }
  steps_from(tables_->kinds().crash, s, p, sink);
}

template <std::size_t Count>
template <class Sink>
__attribute__((always_inline)) inline void PackedModel<Count>::steps_from(unsigned kind,
                                                                          const State& s,
                                                                          const Parent& p,
                                                                          Sink& sink) const {
  const ActionKinds& kinds = tables_->kinds();
  if (has_faults_ && kind <= kinds.crash) faults(s, p, sink);
  if (tables_->bounds().max_cuts > 0) {
    tables_->bounds().cut == CutKind::groups ? partitions(s, sink) : link_changes(s, sink);
  }
  kind = std::max(kind, kinds.first_shared);
  if (kind < kinds.first_post) shared_inputs(kind, s, p, sink);
  if (has_posts_) post_deliveries(s, p, sink);
  for (kind = kinds.torn; kind < kinds.count; ++kind) torn_deliveries(kind, s, p, sink);
}

// -------------------------------------------------------------------------------------------------
// Faults on packed states: crashes, restarts, partitions, and links that fail or heal one by one.

template <std::size_t Count>
template <class Sink>
void PackedModel<Count>::faults(const State& s, const Parent& p, Sink& sink) const {
  const BitField& crashes = tables_->layout().crashes;
  const auto count = crashes.read(s);
  for (std::size_t i = 1, last = may_crash(s) ? servers_ : 0; i <= last; ++i) {
    const Effect& effect = tables_->of_crash(id(i))[p.local[i]];
    if (!may_take(effect, s)) continue;
    State next = seen(moved(s, i, p.local[i], effect, p.lost));
    crashes.write(next, count + 1);
    sink(action_of(tables_->kinds().crash, i), next);
  }
  for (std::size_t i = 1; i <= servers_; ++i) {
    const Effect& effect = tables_->of_restart(id(i))[p.local[i]];
    if (!may_take(effect, s)) continue;
    sink(action_of(tables_->kinds().restart, i), seen(moved(s, i, p.local[i], effect, p.lost)));
  }
}

template <std::size_t Count>
void PackedModel<Count>::torn_deliveries(unsigned kind, const State& s, const Parent& p,
                                         AnySink sink) const {
  if (!can_afford(kind, s)) return;
  const auto tear = [&](std::uint16_t message, const State& taken) {
    const Envelope& envelope = tables_->messages()[message].envelope;
    if (!tables_->protocol().tears(envelope.type)) return;
    const auto to = static_cast<std::size_t>(envelope.to);
    const bool hears_any = tables_->protocol().listens(envelope.type) && hears(s, p, to);
    const std::size_t way =
        (kind - tables_->kinds().torn + 1) * Way::torn | (hears_any ? Way::hearing : 0);
    const Effect& effect = tables_->of_delivery(message, way)[p.local[to]];
    if (!may_take(effect, s)) return;
    sink(action_of(kind, message), paid(kind, seen(moved(taken, to, p.local[to], effect, p.lost))));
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

// -------------------------------------------------------------------------------------------------
// Events in which others take part, on packed states: inputs with a service or about another
// server, those that all nodes take together, and messages to services.

// The bit of an input. (Two that share one are looked at together.)
[[nodiscard]] constexpr std::uint64_t bit_of_input(unsigned kind) {
  return std::uint64_t{1} << (kind % 64);
}

template <std::size_t Count>
void PackedModel<Count>::index_shared() {
  const ActionKinds& kinds = tables_->kinds();
  for (std::size_t k = 0; k < services_; ++k) {
    may_want_[k].resize(tables_->service_states(k).size());
  }
  for (unsigned kind = kinds.first_shared; kind < kinds.first_post; ++kind) {
    const unsigned input = kinds.input_of(kind);
    const bool is_common = input_texts_[input].is_common;
    for (std::size_t i = 1; i <= servers_; ++i) {
      may_share_[i].resize(tables_->locals(id(i)).size());
      for (const SharedEffects& by_service : tables_->of_shared(input, id(i))) {
        for (const std::vector<SharedEffect>& effects : by_service) {
          for (std::size_t l = 0; l < effects.size(); ++l) {
            const bool matters = effects[l].is_possible() && (effects[l].is_wanted || !is_common);
            if (matters || effects[l].is_marked()) may_share_[i][l] |= bit_of_input(kind);
          }
        }
      }
    }
    const int service = input_texts_[input].service;
    for (const std::vector<SharedEffect>& effects : tables_->all_service_turns(input)) {
      for (std::size_t s = 0; s < effects.size(); ++s) {
        const bool matters =
            effects[s].is_possible() ? effects[s].is_wanted : effects[s].is_marked();
        if (matters) may_want_[static_cast<std::size_t>(service)][s] |= bit_of_input(kind);
      }
    }
  }
}

template <std::size_t Count>
void PackedModel<Count>::shared_inputs(unsigned first, const State& s, const Parent& p,
                                       AnySink given) const {
  const ActionKinds& kinds = tables_->kinds();
  auto paying = [&](const Action& action, const State& next) {
    given(action, paid(action.kind, next));
  };
  const AnySink sink = has_costs_ ? AnySink(paying) : given;
  std::uint64_t possible = 0;
  for (std::size_t k = 0; k < services_; ++k) {
    possible |= may_want_[k][tables_->layout().service[k].read(s)];
  }
  for (std::size_t i = 1; i <= servers_; ++i) possible |= may_share_[i][p.local[i]];
  for (unsigned kind = first; kind < kinds.first_post; ++kind) {
    if ((possible & bit_of_input(kind)) == 0 || (has_costs_ && !can_afford(kind, s))) continue;
    const unsigned input = kinds.input_of(kind);
    const InputText& text = input_texts_[input];
    if (text.is_common) {
      common_input(s, p, input, sink);
      continue;
    }
    const std::size_t service = service_for(text, s);
    for (std::size_t i = 1; i <= servers_; ++i) {
      if ((may_share_[i][p.local[i]] & bit_of_input(kind)) == 0) continue;
      const std::span<const SharedEffects> all = tables_->of_shared(input, id(i));
      for (std::size_t way = 0; way < all.size(); ++way) {
        const Effect& effect = all[way][service][p.local[i]];
        if (!effect.is_possible() && !effect.is_marked()) continue;
        shared(s, p, i, text.service, all[way], input_action(kind, i, way), sink);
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
  if (!may_take(effect, s)) return;
  State next = moved(s, i, p.local[i], effect, p.lost);
  if (service >= 0) place.write(next, effect.service);
  sink(action, seen(next));
}

template <std::size_t Count>
void PackedModel<Count>::common_input(const State& s, const Parent& p, unsigned input,
                                      AnySink sink) const {
  const InputText& text = input_texts_[input];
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
  const std::size_t shown = service_for(text, s);
  for (std::size_t i = 1; i <= servers_; ++i) {
    const std::span<const SharedEffects> all = tables_->of_shared(input, id(i));
    const std::uint64_t bit = std::uint64_t{1} << (i - 1);
    const bool tries_all = tables_->has_marks();  // as the machine does, so that both meet the same
    if (!text.chosen.empty() && (tries_all || all[1][shown][p.local[i]].is_possible())) may |= bit;
    if (!tries_all && !all[0][shown][p.local[i]].is_possible()) must |= bit;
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
  const std::size_t shown = service_for(input_texts_[input], s);
  for (std::size_t i = 1; i <= servers_; ++i) {
    const std::size_t way = Tables::place_of({chosen.contains(id(i)), signal, 0});
    const SharedEffect& effect = tables_->of_shared(input, id(i))[way][shown][p.local[i]];
    if (!may_take(effect, s)) return;
    is_wanted = is_wanted || effect.is_wanted;
    next = moved(next, i, p.local[i], effect, p.lost);
  }
  const int service = input_texts_[input].service;
  if (service >= 0) {
    const Layout& layout = tables_->layout();
    int latest = static_cast<int>(layout.record.size());
    while (latest > 0 && layout.record[static_cast<std::size_t>(latest) - 1].read(s) == 0) --latest;
    const BitField& place = layout.service[static_cast<std::size_t>(service)];
    const SharedEffect& effect = tables_->of_service(input, {false, signal, latest})[place.read(s)];
    if (!may_take(effect, s)) return;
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

// -------------------------------------------------------------------------------------------------
// Links that are queues, on packed states: a field for each, the codes of its messages side by
// side.
//
// Such a state has no bit for a message, and no sleep sets: the order of two sends to one link
// matters.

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
    if (!may_take(effect, s)) continue;  // its receiver is down
    sink(action_of(tables_->kinds().delivery_of(envelope.type), head.message),
         seen(moved(without_head(s, head), to, p.local[to], effect, p.lost)));
  }
}

// -------------------------------------------------------------------------------------------------
// Deliveries on packed states, where a link is a set with a bit for each message.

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
    if (!may_take(effect, s)) continue;  // its receiver is down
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

// -------------------------------------------------------------------------------------------------
// Links on packed states: what they carry, which have failed, and whom a node hears over them.

template <std::size_t Count>
void PackedModel<Count>::index_links() {
  has_faults_ = true;
  if (tables_->bounds().cut == CutKind::links) {
    for (const auto& [from, to] : all_links(tables_->bounds().servers)) {
      messages_over_.push_back(messages_where([from = from, to = to](const Envelope& envelope) {
        return envelope.from == from && envelope.to == to;
      }));
    }
    return;
  }
  const std::vector<LinkSet> splits = splits_of(tables_->bounds());
  splits_ = splits.size();
  for (const LinkSet& from : splits) {
    messages_over_.push_back(messages_where(
        [&](const Envelope& envelope) { return from.contains(envelope.from, envelope.to); }));
    for (const LinkSet& to : splits) only_heals_.push_back(to.is_subset_of(from) ? 1 : 0);
  }
}

// The messages whose link has failed, and those that cannot be sent.
template <std::size_t Count>
void PackedModel<Count>::set_links(const State& s, State& failed, State& lost) const {
  const std::uint64_t cut = tables_->layout().cut.read(s);
  if (tables_->bounds().cut == CutKind::groups) {
    failed = messages_over_[cut];
  } else {
    for (std::uint64_t rest = cut; rest != 0; rest &= rest - 1) {
      const State& over = messages_over_[static_cast<std::size_t>(std::countr_zero(rest))];
      for (std::size_t w = 0; w < Count; ++w) failed[w] |= over[w];
    }
  }
  if (tables_->bounds().cut_messages == CutMessages::lost) lost = failed;
}

// See Protocol::signal.
template <std::size_t Count>
bool PackedModel<Count>::hears(const State& s, const Parent& p, std::size_t i) const {
  const LinkSet cut = tables_->cut_code().decode(tables_->layout().cut.read(s));
  const Heeded& heeded = heeds_[i][p.local[i]];
  for (std::size_t other = 1; other <= servers_; ++other) {
    const int signal = signal_[other][p.local[other]];
    const bool counts = signal != 0 && signal >= heeded.least && heeded.of.contains(id(other));
    if (other != i && counts && !cut.contains(id(other), id(i))) return true;
  }
  return false;
}

// See Protocol::company.
template <std::size_t Count>
bool PackedModel<Count>::is_isolated(const State& s, const Parent& p, std::size_t i) const {
  const LinkSet cut = tables_->cut_code().decode(tables_->layout().cut.read(s));
  int company = 1;
  for (std::size_t j = 1; j <= servers_; ++j) {
    if (j == i || is_down_[j][p.local[j]] != 0) continue;
    company += cut.contains(id(i), id(j)) || cut.contains(id(j), id(i)) ? 0 : 1;
  }
  return company < tables_->protocol().company(tables_->locals(id(i))[p.local[i]]);
}

}  // namespace scrutineer::kit
