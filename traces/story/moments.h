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
#include "traces/story/sendings.h"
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

/// Follows a behaviour step by step. A message that is sent while it is in flight is the same
/// transit, unless the protocol `tells_sendings_apart`. One sent after it was lost, or after a
/// delivery that consumed it, is a new one.
class MessageTracing {
 public:
  /// The first two must outlive it. REQUIRES: the story has its first moment, that of `path`.
  MessageTracing(const kit::Machine& machine, Story& story, const WorldPath& path);

  /// Fills in the story's last moment. `action`: null for a step that is not the machine's.
  void add_step(const kit::World& before, const kit::Action* action, const kit::World& after);

 private:
  void send(kit::Value message, const kit::World& after);
  void deliver(kit::Value message);
  void lose(std::size_t transit);
  /// Loses what the state no longer has, and notes what is in flight.
  void settle(const kit::World& after);

  const kit::Machine& machine_;
  Story& story_;
  const bool is_apart_;
  const std::vector<std::size_t> sent_at_;
  // In flight, and which transits they are: several equal ones only in queues, or if `is_apart_`.
  std::map<kit::Value, std::deque<std::size_t>> messages_;
};

}  // namespace scrutineer
