// n1 is no leader that is refused: every server with which it talks is in its term or an earlier
// one. The question `stale_leader_goes` is whether that comes about again and again.
//
// Idea: it asks this of each leader, not of all at once, since one may go as the next one becomes
// stale. The rules are the same for all servers, so n1 stands for each.
#pragma once

#include <array>
#include <string_view>

#include "model/raft/world_view.h"
#include "properties/property.h"

namespace scrutineer::raft {

struct N1GivesWay {
  static constexpr std::string_view name = "n1_gives_way";
  static constexpr PropertyKind kind = PropertyKind::reachable;
  static constexpr bool is_default = false;  // for `settle`
  static constexpr bool is_companion = false;
  static constexpr std::string_view sentence =
      "in some state n1 does not lead, or no server that it talks with is in a later term";
  static constexpr std::string_view source = "Raft paper, section 5.1";
  static constexpr std::array<std::string_view, 4> reads = {"role", "term", "up", "cut"};
  static constexpr bool is_symmetric = false;

  static bool holds(const WorldView& state) {
    constexpr ServerId n1 = 1;
    if (state.role(n1) != Role::leader) return true;
    for (ServerId j = 2; j <= state.servers(); ++j) {
      const bool answers = state.is_up(j) && !state.is_cut(n1, j) && !state.is_cut(j, n1);
      if (answers && state.term(j) > state.term(n1)) return false;
    }
    return true;
  }
};

}  // namespace scrutineer::raft
