// No committed write is lost: a decided entry is on the disks of a majority, servers that are down
// included. It also catches a decision that never had a majority.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "model/raft/world_view.h"
#include "properties/property.h"

namespace scrutineer::raft {

struct CommittedStays {
  static constexpr std::string_view name = "committed_stays";
  static constexpr PropertyKind kind = PropertyKind::invariant;
  static constexpr bool is_default = true;
  static constexpr bool is_companion = false;
  static constexpr std::string_view sentence =
      "a decided entry is in the logs of a majority: no committed write is lost";
  static constexpr std::string_view source = "Raft paper, section 5.3";
  static constexpr std::array<std::string_view, 2> reads = {"log", "decided"};
  static constexpr bool is_symmetric = true;

  static bool holds(const WorldView& state) {
    for (const Decided& one : state.decided()) {
      int count = 0;
      for (ServerId i = 1; i <= state.servers(); ++i) count += state.has(i, one) ? 1 : 0;
      if (count < state.servers() / 2 + 1) return false;
    }
    return true;
  }
};

}  // namespace scrutineer::raft
