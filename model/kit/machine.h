// A protocol in its network, one step at a time: the judge's machine.
//
// Handlers run on the state as it is: no table, no packing, no reduction. So it is slow and plain,
// and what a search finds can be held against it. The meaning of the network and
// of faults is that of Election.tla (`Receive`, `Carry`, `Crash`, `Restart`, `Partition`).
//
// Calls. With `network = rpc` the kit keeps no list of open calls. A protocol that abandons a call
// names the request in its reply, and the caller's handler checks that. So every step still reads
// one node and one message, which sleep sets and symmetry need.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/container/small_vector.hpp>

#include "model/function_ref.h"
#include "model/kit/actions.h"
#include "model/kit/bounds.h"
#include "model/kit/links.h"
#include "model/kit/protocol.h"

namespace scrutineer::kit {

/// The nodes, the links between them, the services and what is in flight: what a property may speak
/// of. Slot 0 of the arrays by server is not used.
struct Cluster {
  std::array<Value, servers_max + 1> node{};
  std::array<std::uint32_t, servers_max + 1> records{};  // what became history
  std::array<Value, services_max> service{};
  LinkSet cut;
  std::uint8_t seen = 0;     // of Protocol::sights()
  std::vector<Value> marks;  // ascending
  // In flight: ascending, each once. Where links are queues: by sender, then by receiver, and the
  // messages of one link in their order; those to services after them, ascending. Only properties
  // that say so are told them: see Property::reads_messages.
  std::vector<Value> messages;
  auto operator<=>(const Cluster&) const = default;
};

/// The state of everything.
struct World : Cluster {
  std::uint8_t crashes = 0;
  std::uint8_t cuts = 0;
  std::array<std::uint8_t, budgets_max> spent{};  // by budget of Bounds::max_inputs
  auto operator<=>(const World&) const = default;
};
/// For Boost container_hash.
[[nodiscard]] std::size_t hash_value(const World& world);

/// Immutable; any thread.
class Machine {
 public:
  /// `start`: where it begins, if not as all nodes begin. Throws std::invalid_argument if both do
  /// not speak of as many servers.
  Machine(std::shared_ptr<const Protocol> protocol, const Bounds& bounds,
          std::optional<World> start = std::nullopt);

  [[nodiscard]] const Protocol& protocol() const { return *protocol_; }
  [[nodiscard]] const Bounds& bounds() const { return bounds_; }
  [[nodiscard]] const ActionKinds& kinds() const { return kinds_; }
  [[nodiscard]] World initial() const { return start_ ? *start_ : first_state(); }
  /// The state in which all nodes begin, wherever this machine does.
  [[nodiscard]] World first_state() const;
  /// The same rules in other bounds, as the constructor takes them.
  [[nodiscard]] Machine with(const Bounds& bounds, std::optional<World> start = {}) const {
    return {protocol_, bounds, std::move(start)};
  }
  /// The same machine for searches without tables: each thread remembers its recent turns.
  [[nodiscard]] Machine remembering() const;

  /// Returns `ask()`, which must depend only on the server and the value. A machine that remembers
  /// keeps the recent answers to each such function.
  template <class Ask>
  [[nodiscard]] auto recall(ServerId i, Value value, const Ask& ask) const {
    if (memory_ == 0) return ask();
    struct Recent {
      std::uint64_t owner;
      Value value;
      decltype(ask()) answer;
    };
    thread_local std::array<Recent, 1024> all{};
    const std::uint64_t owner = memory_ * (servers_max + 1) + at(i);
    Recent& known = all[((value + (at(i) << 56U)) * 0x9e3779b97f4a7c15) >> 54U];
    if (known.owner != owner || known.value != value) known = {owner, value, ask()};
    return known.answer;
  }
  [[nodiscard]] bool is_up(Value node) const {
    return recall(no_server, node, [&] { return protocol_->is_up(node); });
  }

  /// Calls sink(action, next) for every enabled action, in their order. `next` lasts only for that
  /// call, and it may be `world` itself if the action changes nothing.
  using Sink = FunctionRef<void(const Action&, const World&)>;
  void for_each_step(const World& world, Sink sink) const;
  /// The same for the actions that `is_wanted` accepts. The others run no handler.
  void for_each_step(const World& world, FunctionRef<bool(const Action&)> is_wanted,
                     Sink sink) const;
  /// The actions that may be enabled, in their order. It runs no handler.
  [[nodiscard]] std::vector<Action> actions_to_try(const World& world) const;
  /// Whether what surrounds the nodes has nothing against it; the handlers have a say of their own.
  [[nodiscard]] bool is_allowed(const World& world, const Action& action) const;
  /// The state after this one; nothing if it is not enabled.
  [[nodiscard]] std::optional<World> after(const World& world, const Action& action) const;

  /// What an action is to its nodes: one event, or one at each node for an input of all, and with
  /// `no_server` that of the service; nothing for what happens to links.
  struct NodeEvent {
    ServerId node;
    Event event;
  };
  using Events = boost::container::small_vector<NodeEvent, servers_max + 1>;
  /// Whether this thread remembers the turn (see `remembering`).
  [[nodiscard]] bool remembers(const NodeEvent& what, Value node) const;
  [[nodiscard]] Events events_of(const World& world, const Action& action) const;
  /// The service that such an event may change; -1 for none.
  [[nodiscard]] int service_in(const NodeEvent& what) const;
  /// Every action of this kind, that of an input, possible or not; in their order.
  [[nodiscard]] std::vector<Action> all_of(unsigned input_kind) const;
  /// The same of all inputs; and without the inputs that are no help to progress.
  [[nodiscard]] std::vector<Action> all_inputs() const;
  [[nodiscard]] std::vector<Action> helpful_inputs() const;
  [[nodiscard]] Envelope envelope_of(Value message) const {
    return recall(no_server, message, [&] { return protocol_->envelope(message); });
  }
  /// The node at which it happens; `no_server` if it is not one alone.
  [[nodiscard]] ServerId actor_of(const Action& action) const;
  /// The input of all nodes that an action is; null for any other.
  [[nodiscard]] const InputText* common_input(const Action& action) const;

  /// The messages in flight that can be delivered next, as far as their order says, ascending.
  [[nodiscard]] std::vector<Value> next_messages(const World& world) const;

  /// The places in Bounds::max_inputs of the budgets that this kind of action spends.
  [[nodiscard]] const Budgets& budgets_of(unsigned kind) const { return budgets_[kind]; }
  [[nodiscard]] bool spends(unsigned kind, std::string_view budget) const {
    return std::ranges::any_of(
        budgets_[kind], [&](std::size_t k) { return bounds_.max_inputs[k].first == budget; });
  }
  [[nodiscard]] bool is_spent(const World& world, unsigned kind) const {
    return std::ranges::any_of(budgets_[kind], [&](std::size_t k) {
      return world.spent[k] >= bounds_.max_inputs[k].second;
    });
  }
  /// Whether any input spends a budget or a crash.
  [[nodiscard]] bool has_costly_inputs() const;

  /// The same state with all crashes and cuts used up, so that only repairs are left.
  [[nodiscard]] World with_faults_spent(World world) const;
  /// Puts the messages in their order again, after their values have changed.
  void sort_messages(World& world) const;
  /// What happens to messages where node i goes down: some networks lose all of its links' ones.
  void hang_up(World& world, ServerId i) const;

  /// The first server whose signal keeps node i from suspecting anything, or `no_server`.
  [[nodiscard]] ServerId heard_by(const World& world, ServerId i) const;
  /// The live servers that node i is linked with both ways, and itself.
  [[nodiscard]] ServerSet company_of(const World& world, ServerId i) const;

 private:
  class Draft;

  template <class F>
  void for_each_action(const World& world, const F& f) const;
  void take(const World& world, const Action& action, World& scratch, Sink sink) const;
  [[nodiscard]] const Outcome& remembered_turn(const NodeEvent& what, Value node) const;
  void apply(const NodeEvent& what, const Outcome& outcome, Draft& next) const;
  void put_in_flight(Draft& next, Value message) const;
  void cut(const World& world, const Action& action, World& scratch, Sink sink) const;
  [[nodiscard]] bool is_lost(const World& world, Value message) const;
  [[nodiscard]] bool is_post(Value message) const {
    return kinds_.first_post < kinds_.count &&
           protocol_->service_of(envelope_of(message).type) >= 0;
  }
  [[nodiscard]] std::pair<ServerId, ServerId> way_of(Value message) const;
  [[nodiscard]] int signal_in(const World& world, ServerId i) const;
  void look(Draft& next) const;

  std::shared_ptr<const Protocol> protocol_;
  Bounds bounds_;
  std::optional<World> start_;
  ActionKinds kinds_;
  const Glances* glances_;        // may be null
  std::vector<Budgets> budgets_;  // by kind
  std::vector<Action> shared_;    // of inputs from the first on that is not a node's alone
  std::vector<Action> cuts_;      // changes of links
  std::uint64_t memory_ = 0;      // marks this machine's remembered turns; 0 if it remembers none
};

}  // namespace scrutineer::kit
