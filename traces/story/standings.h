// Where properties stand at each moment of a story.
#pragma once

#include <vector>

#include "properties/property.h"
#include "traces/story/story.h"

namespace scrutineer {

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

}  // namespace scrutineer
