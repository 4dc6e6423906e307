// Some entry is decided. Without this witness the properties of logs would hold of logs that never
// come to anything.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "model/raft/world_view.h"
#include "properties/property.h"

namespace scrutineer::raft {

struct EntryDecided {
  static constexpr std::string_view name = "entry_decided";
  static constexpr PropertyKind kind = PropertyKind::reachable;
  static constexpr bool is_default = true;
  static constexpr bool is_companion = false;
  static constexpr std::string_view sentence = "some entry is decided";
  static constexpr std::string_view source = "guards every \"holds\" against vacuity";
  static constexpr std::array<std::string_view, 1> reads = {"decided"};
  static constexpr bool is_symmetric = true;

  static bool holds(const WorldView& state) { return !state.decided().empty(); }
};

}  // namespace scrutineer::raft
