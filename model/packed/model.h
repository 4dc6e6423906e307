// A protocol on packed states: what a search runs on.
//
// Idea: a state is the numbers of its local states, a bit for each message in flight, and what the
// faults have left (`Layout`). A successor differs from its parent in one number and a few bits,
// which a table has (`tables.h`): a few loads and no branch. The word count is a template
// parameter, so that copies and comparisons unroll; all else is data, so that no protocol is
// compiled in.
//
// The meaning is `machine.h`; tests hold the two together state by state.
#pragma once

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
    std::array<std::uint32_t, servers_max + 1> local;
    State failed{};  // the messages whose link has failed
    State lost{};    // those among them that cannot be sent: all or none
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
  /// Events in which others take part. These and the following are few, so they are compiled once.
  void shared_inputs(const State& s, const Parent& p, AnySink sink) const;
  void shared(const State& s, const Parent& p, std::size_t i, int service,
              const SharedEffects& effects, const Action& action, AnySink sink) const;
  void common_input(const State& s, const Parent& p, unsigned input, AnySink sink) const;
  void taken_by_all(const State& s, const Parent& p, unsigned input, ServerSet chosen, int signal,
                    AnySink sink) const;
  void post_deliveries(const State& s, const Parent& p, AnySink sink) const;
  /// Deliveries during which the receiver crashes.
  void torn_deliveries(const State& s, const Parent& p, AnySink sink) const;
  /// Crashes, restarts, and links that fail or heal.
  template <class Sink>
  void all_faults(const State& s, const Parent& p, Sink& sink) const;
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
  bool has_listeners_ = tables_->protocol().listens_to_any();
  bool has_services_ = !tables_->protocol().services().empty();
  std::array<NodePlace, servers_max + 1> places_{};
  std::vector<State> gains_;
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
      has_faults_(false) {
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
    for (unsigned k = 0; k < inputs_.size(); ++k) {
      inputs_[k][i] = tables_->of_input(k, id(i)).data();
    }
    for (const Value node : tables_->locals(id(i))) {
      const Protocol& protocol = tables_->protocol();
      const bool is_up = protocol.is_up(node);
      has_faults_ = has_faults_ || !is_up;
      signal_[i].push_back(static_cast<std::uint8_t>(is_up ? protocol.signal(node) : 0));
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
    for (std::size_t w = 0; w < Count; ++w) p.lost[w] |= messages_of_[i][w];
  }
  return p;
}

template <std::size_t Count>
template <class Sink>
void PackedModel<Count>::for_each_successor(const State& s, Sink&& sink) const {
  if (within_ && !within_(s)) return;
  const Parent p = parent_of(s);
  for (unsigned k = 0; k < inputs_.size(); ++k) {
    const bool waits = tables_->bounds().needs_suspicion && input_texts_[k].waits_for_silence;
    const bool is_together =
        tables_->bounds().needs_suspicion && input_texts_[k].waits_for_isolation;
    for (std::size_t i = 1; i <= servers_; ++i) {
      const Effect& effect = inputs_[k][i][p.local[i]];
      if (!effect.is_possible() || (waits && hears(s, p, i))) continue;
      if (is_together && !is_isolated(s, p, i)) continue;
      sink(action_of(k, i), seen(moved(s, i, p.local[i], effect, p.lost)));
    }
  }
  if (has_queues_) {
    queue_deliveries(s, p, sink);
  } else if (has_sights_ || has_listeners_ || (has_calls_ && tables_->may_stop_alone())) {
    deliveries<false>(s, p, sink);
  } else {
    deliveries<true>(s, p, sink);
  }
  if (has_faults_) all_faults(s, p, sink);
  if (tables_->kinds().first_shared < tables_->kinds().first_post) shared_inputs(s, p, sink);
  if (has_services_) post_deliveries(s, p, sink);
  if (tables_->kinds().torn < tables_->kinds().count) torn_deliveries(s, p, sink);
}

}  // namespace scrutineer::kit

#include "model/packed/deliveries.h"  // the rest
#include "model/packed/faults.h"
#include "model/packed/inputs.h"
#include "model/packed/links.h"
#include "model/packed/queues.h"
