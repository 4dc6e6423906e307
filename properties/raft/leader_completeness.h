// Leader Completeness (Raft Figure 3): what was decided is in the logs of all later leaders.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "model/raft/world_view.h"
#include "properties/property.h"

namespace scrutineer::raft {

struct LeaderCompleteness {
  static constexpr std::string_view name = "leader_completeness";
  static constexpr PropertyKind kind = PropertyKind::invariant;
  static constexpr bool is_default = true;
  static constexpr bool is_companion = false;
  static constexpr std::string_view sentence =
      "a leader has every entry that a leader of an earlier term took for decided";
  static constexpr std::string_view source = "Raft paper, Figure 3 and section 5.4";
  static constexpr std::array<std::string_view, 4> reads = {"role", "term", "log", "decided"};
  static constexpr bool is_symmetric = true;

  static bool holds(const WorldView& state) {
    for (ServerId i = 1; i <= state.servers(); ++i) {
      if (state.role(i) != Role::leader) continue;
      for (const Decided& one : state.decided()) {
        if (one.by < state.term(i) && !state.has(i, one)) return false;
      }
    }
    return true;
  }
};

}  // namespace scrutineer::raft
