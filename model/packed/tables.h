// What every event does to every local state of a protocol, computed once.
//
// Idea: a handler reads its node and a message, nothing else. A node has few local states, some
// dozens of all the values that its members could have, and few messages travel. A local state is
// then a small number, and a turn is a look-up: some thousand calls of handlers serve a search of
// billions of steps. Messages are numbered in the order of their values, and a state has a bit for
// each one that may be in flight.
//
// The values come from one of two sources. A *closure* begins with the initial states, and takes
// every input, message and fault as if all could happen at any time. *Learned* tables cover the
// values that are known (`known.h`). A row is *marked* if it leads outside of them, or if its
// handler fails. No step takes a marked row, but a search notes that it has met one
// (`encounters.h`). A search that meets none is exact.
//
// The anchor is LTSmin (Blom, van de Pol, Weber, "LTSmin: Distributed and Symbolic Reachability",
// CAV 2010): cached partial transitions. Rejected: filling the tables while searching. Reductions
// need whole tables, and numbers would depend on the order of the search.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <unordered_map>
#include <utility>
#include <vector>

#include "model/bit_layout.h"
#include "model/kit/machine.h"
#include "model/kit/protocol.h"
#include "model/packed/known.h"

namespace scrutineer::kit {

/// What an event does: to its node, and to all else.
struct Effect {
  static constexpr std::uint32_t none = ~std::uint32_t{0};
  std::uint32_t next = none;  // the node's local state after it; `none`: the event is not possible
  std::uint32_t gain = 0;     // of Tables::gains(); where it is not possible, a mark or 0

  [[nodiscard]] bool is_possible() const { return next != none; }
  /// Each marked row has a mark of its own: an odd one if it leads outside, else it is a fault.
  [[nodiscard]] bool is_marked() const { return next == none && gain != 0; }
  [[nodiscard]] bool is_fault() const { return is_marked() && gain % 2 == 0; }
};

/// The same of an event in which others take part: what it does to a service, and whether an input
/// of all nodes is wanted here. Of a service's own turn: it is possible if `next` is not `none`.
struct SharedEffect : Effect {
  std::uint32_t service = 0;
  bool is_wanted = true;
};
/// By the state of the service (a single one where none takes part), then by the local state of the
/// node.
using SharedEffects = std::vector<std::vector<SharedEffect>>;

/// What a step adds to a state: messages and marks, by number, and what becomes history of a node.
struct Gain {
  std::vector<std::uint16_t> sent;
  std::vector<std::uint16_t> marks;
  ServerId node = no_server;
  std::uint32_t records = 0;
  auto operator<=>(const Gain&) const = default;
};

/// A message that may be in flight.
struct Letter {
  Value value = 0;
  Envelope envelope;
  int service = -1;  // that it goes to
};

/// How a delivery may go, as bits: its receiver hears somebody, where that matters to it (see
/// Protocol::listens); it goes the k-th other way: `k * torn`.
struct Way {
  static constexpr std::size_t hearing = 1;
  static constexpr std::size_t torn = 2;
  static constexpr std::size_t count = 96;
};

/// A link that is a queue. Its messages have codes from 1 on; those in the queue are side by side,
/// the head lowest.
struct Queue {
  BitField place;
  unsigned code_bits = 0;
  std::vector<std::uint16_t> message;  // by code less 1
};

/// Of any search.
inline constexpr std::size_t state_words_max = 16;

/// Where the parts of a state lie in its words.
struct Layout {
  BitLayout bits;
  std::array<BitField, servers_max + 1> node{};  // the number of its local state
  std::vector<BitField> record;                  // by what was recorded: a bit for each server
  BitField cut, crashes, cuts;
  std::vector<BitField> spent;  // by budget
  std::array<BitField, services_max> service{};
  BitField seen;  // of Protocol::sights()
  // By number of a message. Where links are sets, and of those to services: its bit, word * 64 +
  // shift; else `no_bit`, and its queue and its code there.
  static constexpr std::uint16_t no_bit = 0xffff;
  std::vector<std::uint16_t> message_bit;
  std::vector<std::uint16_t> mark_bit;  // the same of marks
  std::vector<Queue> queue;
  std::vector<std::pair<std::uint16_t, std::uint16_t>> place_in_queue;
};

/// Tables would exceed their budget, or a packed state would be too wide; `what()` says which.
class TablesTooLarge : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Throws TablesTooLarge if the handlers have run away too often. A search without tables calls
/// them only on pairs that meet.
void require_few_runaways(const Protocol& protocol);

/// Counts, never times, so that a protocol has the same tables in every run.
struct TableBudget {
  std::size_t rows_max = 0;
  std::size_t locals_max = ~std::size_t{0};  // of all nodes together
};

/// Rules that may take no more turns than this are interpreted, and a hundred times as slow as
/// compiled ones.
inline constexpr std::size_t slow_turns = std::size_t{1} << 20U;
/// The rows of a closure that takes a second or two.
[[nodiscard]] inline std::size_t brief_rows(const Protocol& protocol) {
  return protocol.turns_max() / (protocol.turns_max() <= slow_turns ? 4 : 1);
}

class Encounters;

/// Immutable but for its encounters; any thread.
class Tables {
 public:
  /// Makes the closure, or with `known` the tables of these values. Throws TablesTooLarge, and what
  /// the thread's TableWork throws.
  Tables(Machine machine, const TableBudget& budget, const Known* known = nullptr);
  explicit Tables(const Machine& machine) : Tables(machine, {machine.protocol().turns_max()}) {}

  [[nodiscard]] bool is_learned() const { return is_learned_; }
  [[nodiscard]] bool has_marks() const { return !marked_events_.empty(); }
  [[nodiscard]] std::size_t rows() const { return rows_; }
  [[nodiscard]] std::uint64_t bytes() const { return rows_ * sizeof(Effect) + protocol().bytes(); }
  /// Small tables take milliseconds, so they need no workers and heed no limits.
  [[nodiscard]] bool is_large() const { return rows_ > protocol().turns_max() / 256; }
  /// A long loop over the tables calls this, with the memory that it has taken. It throws what the
  /// thread's TableWork throws.
  void poll(std::uint64_t more_bytes = 0) const;

  /// All values that the tables cover.
  [[nodiscard]] Known known() const;
  /// A hash of these values and of their rows, but for deliveries to services.
  [[nodiscard]] std::uint64_t digest() const;

  /// Notes that a marked row was reached in this packed state. The state may be empty.
  __attribute__((cold)) void meet(const Effect& row, std::span<const std::uint64_t> state) const;
  /// Whether this thread has met a fault since it last asked.
  [[nodiscard]] static bool has_met_fault();
  /// Null for a closure without marks.
  [[nodiscard]] Encounters* encounters() const { return encounters_.get(); }
  /// Returns the local state and the event of the row with this mark.
  [[nodiscard]] std::pair<Value, Machine::NodeEvent> row_with(std::uint32_t mark) const;

  [[nodiscard]] const Machine& machine() const { return machine_; }
  [[nodiscard]] const Protocol& protocol() const { return machine_.protocol(); }
  [[nodiscard]] const Bounds& bounds() const { return machine_.bounds(); }
  [[nodiscard]] const ActionKinds& kinds() const { return machine_.kinds(); }
  [[nodiscard]] const CutCode& cut_code() const { return cut_code_; }
  [[nodiscard]] const Layout& layout() const { return layout_; }

  /// For each node the bits of a state that have its local state and what it has sent. These take
  /// few values together, fewer than a node and what is sent to it.
  [[nodiscard]] std::vector<std::vector<std::uint64_t>> bits_by_sender() const;

  /// Every message that may be in flight, ascending; its number is its place.
  [[nodiscard]] std::span<const Letter> messages() const { return messages_; }
  /// The number of a message; nothing for one that is never sent.
  [[nodiscard]] std::optional<std::uint16_t> number_of(Value message) const;

  /// Every mark that may be left, ascending; its number is its place.
  [[nodiscard]] std::span<const Value> marks() const { return marks_; }
  [[nodiscard]] std::optional<std::uint16_t> number_of_mark(Value mark) const;

  /// The local states of a node by number; the first is the initial one, unless they are opaque.
  [[nodiscard]] std::span<const Value> locals(ServerId i) const { return node(i).values; }
  /// Their numbers in the order of their values: the order for whatever a user gets to see.
  [[nodiscard]] std::vector<std::uint32_t> locals_by_value(ServerId i) const;
  /// The number of a local state; nothing for one that the node cannot have.
  [[nodiscard]] std::optional<std::uint32_t> local_of(ServerId i, Value value) const;

  /// The states of a service by number, and the number of one.
  [[nodiscard]] std::span<const Value> service_states(std::size_t k) const {
    return services_[k].values;
  }
  [[nodiscard]] std::optional<std::uint32_t> service_state_of(std::size_t k, Value value) const;

  /// The effects of an event on the local states of its node, by their numbers. Of a delivery: to a
  /// node; those to services are `of_post`.
  using Effects = std::span<const Effect>;
  [[nodiscard]] Effects of_input(unsigned input, ServerId i) const { return of(i, input); }
  [[nodiscard]] Effects of_delivery(std::size_t message, std::size_t way = 0) const {
    return of(messages_[message].envelope.to, delivery_[message][way]);
  }
  /// The ways that this message's delivery may go.
  using Ways = boost::container::small_vector<std::size_t, 4>;
  [[nodiscard]] Ways ways_of(std::size_t message) const {
    return ways_in(messages_[message].envelope.type);
  }
  [[nodiscard]] Effects of_crash(ServerId i) const { return of(i, kinds().first_delivery); }
  [[nodiscard]] Effects of_restart(ServerId i) const { return of(i, kinds().first_delivery + 1); }
  [[nodiscard]] Effects of_order(unsigned order, ServerId i) const {
    return of(i, kinds().first_delivery + 2 + order);
  }
  /// Of inputs from the first on that is not a node's alone, by their place in Protocol::inputs():
  /// a node's part, by whom the input is about (from 0 on), or by what is known of those who are
  /// chosen (`place_of`).
  [[nodiscard]] std::span<const SharedEffects> of_shared(unsigned input, ServerId i) const {
    return node(i).shared[input - kinds().first_delivery];
  }
  [[nodiscard]] static std::size_t place_of(const Chosen& chosen) {
    return static_cast<std::size_t>(chosen.signal) * 2 + (chosen.is_me ? 1 : 0);
  }
  /// A service's part in an input of all nodes, by its state.
  [[nodiscard]] std::span<const SharedEffect> of_service(unsigned input,
                                                         const Chosen& chosen) const {
    return service_turns_[input - kinds().first_delivery][service_place(chosen)];
  }
  [[nodiscard]] const auto& all_service_turns(unsigned input) const {
    return service_turns_[input - kinds().first_delivery];
  }
  [[nodiscard]] const SharedEffects& of_post(std::size_t message) const { return posts_[message]; }
  /// Where terms are relative: a local state or a message with all terms one lower. Nothing for
  /// one that keeps terms from being lowered, and where they are not relative.
  [[nodiscard]] std::optional<std::uint32_t> lowered(ServerId i, std::size_t local) const;
  [[nodiscard]] std::optional<std::uint16_t> lowered(std::size_t message) const;
  /// Whether a node may go down by an event of its own that is no crash.
  [[nodiscard]] bool may_stop_alone() const { return may_stop_alone_; }
  [[nodiscard]] std::span<const Gain> gains() const { return gains_; }

 private:
  struct Numbered {
    std::vector<Value> values;
    std::unordered_map<Value, std::uint32_t> number;
  };
  struct Node : Numbered {
    std::vector<Effect> effects;                     // by event, by local state
    std::vector<std::vector<SharedEffects>> shared;  // by input
  };
  class Survey;

  [[nodiscard]] const Node& node(ServerId i) const { return nodes_[static_cast<std::size_t>(i)]; }
  [[nodiscard]] Effects of(ServerId i, std::size_t event) const {
    const std::size_t locals = node(i).values.size();
    return Effects(node(i).effects).subspan(event * locals, locals);
  }
  [[nodiscard]] std::size_t service_place(const Chosen& chosen) const {
    return static_cast<std::size_t>(chosen.signal) * (protocol().records() + 1) +
           static_cast<std::size_t>(chosen.latest);
  }
  [[nodiscard]] static std::optional<std::uint32_t> number_in(const Numbered& known, Value value);
  [[nodiscard]] std::optional<Value> lowered_node(Value node) const;
  [[nodiscard]] std::optional<Value> lowered_message(Value message) const;
  void lay_out();
  void add_queues(BitLayout& bits);
  void find_places();

  [[nodiscard]] Ways ways_in(unsigned type) const;

  Machine machine_;
  CutCode cut_code_;
  bool is_learned_;
  std::size_t rows_ = 0;
  std::array<Node, servers_max + 1> nodes_;
  std::array<Numbered, services_max> services_;
  std::vector<Letter> messages_;
  std::vector<Value> marks_;
  std::vector<std::array<std::size_t, Way::count>> delivery_;  // by message: events at its receiver
  std::vector<std::vector<std::vector<SharedEffect>>> service_turns_;  // by input, by place
  std::vector<SharedEffects> posts_;                                   // by message
  std::vector<Gain> gains_;
  bool may_stop_alone_ = false;
  Layout layout_;
  // The events that have marked rows, each with the number of its first row among all of these.
  std::vector<std::pair<std::uint32_t, Machine::NodeEvent>> marked_events_;
  std::shared_ptr<Encounters> encounters_;
};

/// Returns the closure of a machine. A check needs it for its plan, its checkpoint and its search,
/// and a protocol file takes longer to close than to search. So the last closure without marks is
/// kept, for a machine with the same protocol object, bounds and beginning. Throws as Tables.
[[nodiscard]] std::shared_ptr<const Tables> tables_of(const Machine& machine,
                                                      std::optional<TableBudget> budget = {});

}  // namespace scrutineer::kit
