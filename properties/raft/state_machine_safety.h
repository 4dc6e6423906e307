// State Machine Safety (Raft Figure 3): data does not diverge. One entry is decided at each index,
// and no server applies another there.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "model/raft/world_view.h"
#include "properties/property.h"

namespace scrutineer::raft {

struct StateMachineSafety {
  static constexpr std::string_view name = "state_machine_safety";
  static constexpr PropertyKind kind = PropertyKind::invariant;
  static constexpr bool is_default = true;
  static constexpr bool is_companion = false;
  static constexpr std::string_view sentence =
      "one entry is decided at each index, and nobody commits another: data does not diverge";
  static constexpr std::string_view source = "Raft paper, Figure 3 and section 5.4.3";
  static constexpr std::array<std::string_view, 3> reads = {"log", "commit", "decided"};
  static constexpr bool is_symmetric = true;

  static bool holds(const WorldView& state) {
    const auto& decided = state.decided();
    for (std::size_t k = 0; k < decided.size(); ++k) {
      for (std::size_t other = 0; other < k; ++other) {
        const bool is_there = decided[other].index == decided[k].index;
        if (is_there && decided[other].entry != decided[k].entry) return false;
      }
      for (ServerId i = 1; i <= state.servers(); ++i) {
        if (decided[k].index <= state.commit(i) && !state.has(i, decided[k])) return false;
      }
    }
    return true;
  }
};

}  // namespace scrutineer::raft
