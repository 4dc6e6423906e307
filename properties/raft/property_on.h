// A property of a file of its own as a value.
#pragma once

#include "model/raft/world_view.h"
#include "properties/property.h"

namespace scrutineer::raft {

template <class Type>
[[nodiscard]] Property<WorldView> property_on(bool companions_stop) {
  Property<WorldView> property;
  property.name = Type::name;
  property.kind = Type::kind;
  property.sentence = Type::sentence;
  property.source = Type::source;
  property.reads.assign(Type::reads.begin(), Type::reads.end());
  if constexpr (requires { Type::reads_messages; }) property.reads_messages = Type::reads_messages;
  property.is_symmetric = Type::is_symmetric;
  property.stops_search = companions_stop || !Type::is_companion;
  if constexpr (Type::kind == PropertyKind::step_invariant) {
    property.judges_nodes_alone = Type::judges_nodes_alone;
    property.holds_on_step = [](const WorldView& before, const WorldView& after) {
      return Type::holds_on_step(before, after);
    };
  } else {
    property.holds = [](const WorldView& state) { return Type::holds(state); };
  }
  return property;
}

}  // namespace scrutineer::raft
