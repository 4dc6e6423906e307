// The parts of a story that every protocol fills in the same way.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <string_view>
#include <vector>

#include "model/kit/machine.h"
#include "model/settings.h"
#include "properties/property.h"
#include "traces/story/story.h"

namespace scrutineer {

// -------------------------------------------------------------------------------------------------
// What a story says before its moments.

/// Returns a story with its names and settings; the caller adds bounds and lanes.
[[nodiscard]] Story begin_story(std::string_view protocol, std::string_view variant,
                                std::string_view description, const Settings& settings);

/// The properties whose standings it will tell; the first is the one that the trace decides.
template <class State>
void tell_properties(Story& story, const std::vector<Property<State>>& properties) {
  for (const Property<State>& property : properties) {
    story.properties.push_back(property.name);
    story.kinds.push_back(property.kind);
  }
  if (properties.empty()) return;
  story.property = properties[0].name;
  story.kind = properties[0].kind;
  story.sentence = properties[0].sentence;
}

// -------------------------------------------------------------------------------------------------
// Where properties stand at each moment of a story.

/// In `state`, after the step from `before`; null in the beginning.
template <class State>
Standing standing_of(const Property<State>& property, const State* before, const State& state) {
  switch (property.kind) {
    case PropertyKind::invariant: break;
    case PropertyKind::step_invariant:
      return before == nullptr || property.holds_on_step(*before, state) ? Standing::holds
                                                                         : Standing::violated;
    case PropertyKind::reachable:
      return property.holds(state) ? Standing::witnessed : Standing::open;
  }
  return property.holds(state) ? Standing::holds : Standing::violated;
}

/// Adds a standing for each property. `earlier`: the moment before; null in the beginning.
// A witness once seen stays seen, and a step that has violated a step invariant stays taken.
template <class State>
void tell_standings(Moment& moment, const Moment* earlier,
                    const std::vector<Property<State>>& properties, const State* before,
                    const State& state) {
  for (std::size_t p = 0; p < properties.size(); ++p) {
    const Standing now = standing_of(properties[p], before, state);
    const bool is_lasting = properties[p].kind != PropertyKind::invariant;
    const Standing usual =
        properties[p].kind == PropertyKind::reachable ? Standing::open : Standing::holds;
    const bool is_decided = earlier != nullptr && earlier->properties[p] != usual;
    moment.properties.push_back(is_lasting && is_decided ? earlier->properties[p] : now);
  }
}

// -------------------------------------------------------------------------------------------------
// What becomes of every message in a behaviour: when it was sent, sent again, delivered, lost.
//
// A state only says what is in flight. A message that is sent over a failed link, or while it is in
// flight, leaves no mark there; so the handlers are asked once more what each step sent.

/// Indices into MessageFates::transits, ascending; see Moment.
struct MessagesAt {
  std::vector<std::size_t> in_flight;
  std::vector<std::size_t> sent;  // also those lost at once and those in flight already
  std::vector<std::size_t> delivered;
  std::vector<std::size_t> lost;
};

struct MessageFates {
  std::vector<Transit> transits;    // in the order of sending
  std::vector<MessagesAt> moments;  // one for the initial state and one a step
};

/// Follows a behaviour step by step. A message that is sent while it is in flight is the same
/// transit; one sent after it was lost, or after a delivery that consumed it, is a new one. What is
/// no message of the protocol is for others to add: they open and close transits of their own.
class MessageTracing {
 public:
  /// `machine` must outlive it.
  explicit MessageTracing(const kit::Machine& machine) : machine_(machine) {
    fates_.moments.emplace_back();
  }

  /// `action`: null for a step that is none of the machine.
  void add_step(const kit::World& before, const kit::Action* action, const kit::World& after);

  [[nodiscard]] std::size_t moment() const { return fates_.moments.size() - 1; }
  /// A transit from this moment on, and its end by delivery or loss. Returns its place.
  std::size_t open(Transit transit);
  void deliver(std::size_t transit);
  void lose(std::size_t transit);

  /// After the last step.
  [[nodiscard]] MessageFates finished() &&;

 private:
  void send(kit::Value message, const kit::World& after);
  void deliver_message(kit::Value message);
  /// Nothing more will happen at this moment.
  void settle();

  const kit::Machine& machine_;
  MessageFates fates_;
  // In flight, and which transits they are: several equal ones only where links are queues.
  std::map<kit::Value, std::deque<std::size_t>> messages_;
  std::vector<std::size_t> others_;  // open transits of others
};

/// Puts the fates into the story. REQUIRES: as many moments.
void tell_messages(Story& story, MessageFates fates);

}  // namespace scrutineer
