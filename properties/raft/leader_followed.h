// Some state has a leader that can do its work: it and a majority, itself included, hear each
// other, and none of them is in a later term. A leader alone in a minority is none.
#pragma once

#include <array>
#include <string_view>

#include "model/raft/world_view.h"
#include "properties/property.h"

namespace scrutineer::raft {

struct LeaderFollowed {
  static constexpr std::string_view name = "leader_followed";
  static constexpr PropertyKind kind = PropertyKind::reachable;
  static constexpr bool is_default = false;  // for `possible` and `settle`
  static constexpr bool is_companion = false;
  static constexpr std::string_view sentence =
      "some state has a leader that a majority hears and follows";
  static constexpr std::string_view source = "Raft paper, section 5.2";
  static constexpr std::array<std::string_view, 4> reads = {"role", "term", "up", "cut"};
  static constexpr bool is_symmetric = true;

  static bool holds(const WorldView& state) {
    for (ServerId i = 1; i <= state.servers(); ++i) {
      if (state.role(i) != Role::leader) continue;  // a crashed server is a follower
      int followers = 0;
      for (ServerId j = 1; j <= state.servers(); ++j) {
        const bool hears = j == i || (!state.is_cut(i, j) && !state.is_cut(j, i));
        followers += state.is_up(j) && hears && state.term(j) <= state.term(i) ? 1 : 0;
      }
      if (2 * followers > state.servers()) return true;
    }
    return false;
  }
};

}  // namespace scrutineer::raft
