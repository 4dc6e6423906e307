// What a renaming of the servers makes of local states, states of services, messages and marks.
//
// For most protocols that follows from the kinds of the members. Opaque values hide what is in
// them, so there it follows by induction. The image of a local state is the state that the
// renamed node reaches by the renamed history. The image of a message is what the renamed turn
// sends to the renamed receiver; the messages to one receiver pair up in order. Node programs
// have at most one service, whose images follow in the same way.
//
// One way to each value is enough for that. Whether all other turns agree is for `Symmetry` to say.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <vector>

#include "model/kit/renaming.h"
#include "model/packed/known.h"

namespace scrutineer::kit {

class Images {
 public:
  /// `known`: the values that need an image, where the protocol is opaque. Throws what the thread's
  /// TableWork throws.
  Images(const Machine& machine, const Known& known, const NewNames& to);

  /// Whether each value has an image of its own, which looks like the renamed value.
  [[nodiscard]] bool are_found() const { return are_found_; }
  // REQUIRES of these: are_found().
  [[nodiscard]] Value of_node(ServerId i, Value node) const;
  [[nodiscard]] Value of_service(std::size_t k, Value state) const;
  [[nodiscard]] Value of_message(Value message) const;
  [[nodiscard]] Value of_mark(Value mark) const;
  /// Returns whether any image is new there.
  bool add_to(Known& known) const;

 private:
  struct Turn {
    ServerId node;
    Value before;
    Event event;
    Outcome outcome = {};
  };
  using Map = std::map<Value, Value>;

  void list_events();
  bool follow(const Known& known);
  [[nodiscard]] std::vector<Turn> open_turns(ServerId i);
  [[nodiscard]] bool brings_any(const Known& known, const Turn& turn) const;
  bool pair_up(const Known& known, ServerId i, const Outcome& here, Outcome there);
  bool pair_up_service(const Known& known, Value here, Value there);
  [[nodiscard]] bool has_service(const Turn& turn) const {
    return machine_.service_in({turn.node, turn.event}) >= 0;
  }

  const Machine& machine_;
  const Protocol& rules_;
  const OpaqueValues* opaque_;  // null if the members tell all
  NewNames to_;
  bool are_found_ = true;
  std::array<Map, servers_max + 1> locals_;
  Map service_, messages_, marks_;
  // By node, in the order in which they got their images: its local states, each with the number
  // of events that it has met, and its events. The service takes its own turns as `no_server`.
  std::array<std::vector<std::pair<Value, std::size_t>>, servers_max + 1> met_;
  std::array<std::vector<Event>, servers_max + 1> events_;
};

/// Throws TablesTooLarge if the deliveries among these values alone are more than `rows_max`.
void require_few_rows(const Known& known, std::size_t rows_max);

/// Whether all that properties see of `image` is this node under the new names.
[[nodiscard]] bool looks_renamed(const Protocol& rules, Value node, Value image,
                                 const NewNames& to);

}  // namespace scrutineer::kit
