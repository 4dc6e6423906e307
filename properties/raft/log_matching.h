// Log Matching (Raft Figure 3): if two logs have an entry with the same index and term, they are
// equal up to it.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "model/raft/world_view.h"
#include "properties/property.h"

namespace scrutineer::raft {

struct LogMatching {
  static constexpr std::string_view name = "log_matching";
  static constexpr PropertyKind kind = PropertyKind::invariant;
  static constexpr bool is_default = true;
  static constexpr bool is_companion = false;
  static constexpr std::string_view sentence =
      "two logs with entries of one term at an index are equal up to it";
  static constexpr std::string_view source = "Raft paper, Figure 3 and section 5.3";
  static constexpr std::array<std::string_view, 1> reads = {"log"};
  static constexpr bool is_symmetric = true;

  static bool holds(const WorldView& state) {
    for (ServerId i = 1; i <= state.servers(); ++i) {
      for (ServerId j = 1; j < i; ++j) {
        if (!are_matching(state.log(i), state.log(j))) return false;
      }
    }
    return true;
  }

 private:
  static bool are_matching(const kit::Entries& one, const kit::Entries& other) {
    for (int k = std::min(one.size(), other.size()); k > 0; --k) {
      if (one[k].term == other[k].term) return one.first(k) == other.first(k);
    }
    return true;
  }
};

}  // namespace scrutineer::raft
