// States and actions of any protocol in a line of text, by the lists of members.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/kit/machine.h"

namespace scrutineer::kit {

/// "Timeout(n1)", "ReceiveAnswer(n2>n1)", "Partition({n1} {n2 n3})".
[[nodiscard]] std::string describe(const Machine& machine, const Action& action);
/// Shortens the message of a node program. Unlike `describe`, it may not identify the action.
[[nodiscard]] std::string describe_for_report(const Machine& machine, const Action& action);
/// Where a crash can tear deliveries of several types, or of opaque messages, the type comes last:
/// "CrashInReceive(t1 n1>n2, type Vote)". Stored traces, fingerprints and users may leave it out.
[[nodiscard]] std::string without_type(std::string action);
[[nodiscard]] bool is_same_action(const std::string& one, const std::string& other);

/// "n2>n1"; "n2>store" for a message to a service.
[[nodiscard]] std::string way_of(const Protocol& protocol, Value message);

/// "Answer n2>n1".
[[nodiscard]] std::string describe(const Protocol& protocol, Value message);

/// The same of any struct by its members: "record holder n2 version 1".
[[nodiscard]] std::string describe(std::string_view name, std::span<const FieldPlace> fields,
                                   Value value);

/// The value of the member that begins with the k-th of these fields: "leader"; of one with several
/// parts "n1 n3", "{node n1, term 2}" or "{n1:2, n3:1}", where what is as it is made is left out.
[[nodiscard]] std::string text_of(std::span<const FieldPlace> fields, std::size_t k, Value value);

/// The value of one part of a member, by its name: "log[2]". REQUIRES: there is such a part.
[[nodiscard]] std::string text_of_part(std::span<const FieldPlace> fields, std::string_view name,
                                       Value value);

/// Whether the only words of a flag are its name and "not" with its name. They suit the text of a
/// state, but a sentence that names the flag would repeat the name.
[[nodiscard]] bool is_named_by_its_words(const FieldPlace& field);

/// "n1 normal coordinator n3": members that are as in the beginning are left out, unless they are a
/// choice or a term.
[[nodiscard]] std::string describe(const Protocol& protocol, ServerId i, Value node);

/// The first member in which two structs differ; null if none does.
[[nodiscard]] const FieldPlace* first_difference(std::span<const FieldPlace> fields, Value one,
                                                 Value other);
/// "Next at n1 t2 leads (member since, line 6)": a turn, and where it assigns a member, if one is
/// meant.
[[nodiscard]] std::string describe_turn(const Protocol& protocol, ServerId i, Value node,
                                        const Event& event, const FieldPlace* member);

/// Every node, the failed links, the messages in flight: "n1 normal coordinator n3; n2 normal
/// down; Answer n2>n1".
[[nodiscard]] std::string describe(const Machine& machine, const World& world);

// -------------------------------------------------------------------------------------------------
// What differs between two states, member by member, in words: what a step changed, or where a file
// and the model disagree.

/// One member of one node, one message, or one variable of the whole.
struct Change {
  std::string what;          // "the term of n2", "Answer n2>n1"
  std::string before;        // "1", "not in flight"
  std::string after;         // "2", "in flight"
  bool is_about_up = false;  // A node has gone down or come up.

  bool operator==(const Change&) const = default;
};

/// Nodes first, then what became history, faults, and messages in their order. Empty exactly if the
/// states are equal. REQUIRES: both are states of this machine. Any thread.
[[nodiscard]] std::vector<Change> changes_between(const Machine& machine, const World& before,
                                                  const World& after);

// -------------------------------------------------------------------------------------------------
// A protocol in its network as a TransitionSystem on readable states: what the judge replays with.

/// Immutable; any thread.
class ReadableModel {
 public:
  using State = World;
  using Action = kit::Action;

  ReadableModel(std::shared_ptr<const Protocol> protocol, const Bounds& bounds)
      : ReadableModel(Machine(std::move(protocol), bounds)) {}
  explicit ReadableModel(Machine machine) : machine_(std::move(machine)) {}

  [[nodiscard]] const Machine& machine() const { return machine_; }

  [[nodiscard]] std::vector<State> initial_states() const { return {machine_.initial()}; }
  template <class Sink>
  void for_each_successor(const State& state, Sink&& sink) const {
    machine_.for_each_step(state,
                           [&](const Action& action, const State& next) { sink(action, next); });
  }
  [[nodiscard]] std::optional<State> after(const State& state, const Action& action) const {
    return machine_.after(state, action);
  }
  [[nodiscard]] std::vector<std::string_view> action_kinds() const {
    return machine_.kinds().all_names();
  }
  [[nodiscard]] std::size_t kind(const Action& action) const { return action.kind; }
  [[nodiscard]] std::string describe(const State& state) const {
    return kit::describe(machine_, state);
  }
  [[nodiscard]] std::string describe(const Action& action) const {
    return kit::describe(machine_, action);
  }

 private:
  Machine machine_;
};

}  // namespace scrutineer::kit
