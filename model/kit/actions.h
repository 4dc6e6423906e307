// Everything that may happen, by its kind; and one such event with its parameters.
#pragma once

#include <compare>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "model/kit/links.h"
#include "model/kit/protocol.h"

namespace scrutineer::kit {

struct Action;

/// The kinds of actions by number, in the order in which a state's actions are enumerated: a node's
/// own inputs, deliveries by type of message, faults, the inputs from the first on that is not a
/// node's alone, deliveries to services, and for each crash point and each step variant one kind
/// for all deliveries that go that way.
struct ActionKinds {
  /// Throws std::logic_error if messages to services do not come last.
  explicit ActionKinds(const Protocol& protocol);

  unsigned first_delivery;
  unsigned crash;
  unsigned restart = crash + 1;
  unsigned partition = crash + 2;
  unsigned cut_link = crash + 3;
  unsigned heal_link = crash + 4;
  unsigned first_shared = crash + 5;
  unsigned first_post;
  unsigned torn;  // the first; `count` if there is none
  unsigned count;
  std::vector<std::string> names;         // "Timeout", "ReceiveVote", "Crash"
  std::vector<bool> is_crash;             // by kind: whether it counts against max_crashes
  std::vector<StepVariant> step_variant;  // by kind
  std::vector<bool> is_no_help;           // by kind: see InputText

  [[nodiscard]] std::vector<std::string_view> all_names() const {
    return {names.begin(), names.end()};
  }
  [[nodiscard]] bool is_delivery(unsigned kind) const {
    return (kind >= first_delivery && kind < crash) || kind >= first_post;  // also torn ones
  }
  /// That of a type of messages.
  [[nodiscard]] unsigned delivery_of(unsigned type) const {
    const unsigned kind = first_delivery + type;
    return kind < crash ? kind : kind - crash + first_post;
  }
  [[nodiscard]] bool is_step_variant(unsigned kind) const {
    return step_variant[kind] != StepVariant::none;
  }
  [[nodiscard]] bool is_fault(unsigned kind) const {
    return (kind >= crash && kind < first_shared) || is_crash[kind] || is_step_variant(kind);
  }
  /// Whether it goes on once nothing fails any more and nothing is repaired.
  [[nodiscard]] bool is_calm(unsigned kind) const { return !is_fault(kind) && !is_no_help[kind]; }
  [[nodiscard]] bool is_of_links(unsigned kind) const {
    return kind >= partition && kind < first_shared;
  }
  [[nodiscard]] bool is_input(unsigned kind) const {
    return kind < first_delivery || (kind >= first_shared && kind < first_post);
  }
  /// The place of an input's kind in Protocol::inputs(), and back.
  [[nodiscard]] unsigned input_of(unsigned kind) const {
    return kind < first_delivery ? kind : first_delivery + kind - first_shared;
  }
  [[nodiscard]] unsigned kind_of(unsigned input) const {
    return input < first_delivery ? input : first_shared + input - first_delivery;
  }
  /// The links that have failed after a change of them.
  [[nodiscard]] LinkSet cut_after(LinkSet cut, const Action& action) const;
};

/// One enabled event with its parameters. Only those that the kind has are set: `server` for
/// inputs, crash and restart, and `peer` where an input has one; `message` for deliveries; `links`
/// for partition (all that fail from now on), cut_link and heal_link (the one link); `chosen` for
/// inputs that all nodes take together; `amount` for inputs about a number.
struct Action {
  unsigned kind = 0;
  ServerId server = no_server;
  Value message = 0;
  LinkSet links = {};
  ServerSet chosen = {};
  ServerId peer = no_server;
  int amount = 0;
  auto operator<=>(const Action&) const = default;
};

// -------------------------------------------------------------------------------------------------
// Actions as people type them: the words in which traces print them, read back.

/// Words that are no action; `what()` says why in one line, and which forms are accepted.
class UnreadableAction : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// In small letters.
[[nodiscard]] std::string lower(std::string_view text);

/// What people type, taken apart: words of letters, digits and _, in small letters, and every other
/// character but white space, commas and parentheses alone; "->" is ">".
[[nodiscard]] std::vector<std::string> tokens_of(std::string_view text);

}  // namespace scrutineer::kit
