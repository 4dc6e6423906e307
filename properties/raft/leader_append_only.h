// Leader Append-Only (Raft Figure 3): a leader never overwrites or deletes entries of its log while
// its term lasts, also not in the step in which it ceases to lead.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "model/raft/world_view.h"
#include "properties/property.h"

namespace scrutineer::raft {

struct LeaderAppendOnly {
  static constexpr std::string_view name = "leader_append_only";
  static constexpr PropertyKind kind = PropertyKind::step_invariant;
  static constexpr bool is_default = true;
  static constexpr bool is_companion = true;
  static constexpr std::string_view sentence = "a leader's log only grows while its term lasts";
  static constexpr std::string_view source = "Raft paper, Figure 3 and section 5.3";
  static constexpr std::array<std::string_view, 3> reads = {"role", "term", "log"};
  static constexpr bool is_symmetric = true;
  static constexpr bool judges_nodes_alone = true;

  static bool holds_on_step(const WorldView& before, const WorldView& after) {
    for (ServerId i = 1; i <= before.servers(); ++i) {
      if (before.role(i) != Role::leader || after.term(i) != before.term(i)) continue;
      const kit::Entries log = before.log(i);
      if (after.log(i).first(log.size()) != log) return false;
    }
    return true;
  }
};

}  // namespace scrutineer::raft
