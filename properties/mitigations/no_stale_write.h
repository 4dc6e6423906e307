// The store never takes a write after one with a higher mark.
//
// A mark is the number of the lease under which the write was sent, or the term of its leader where
// there are no leases. The two writes may come from one server, which led twice.
//
// A lease says when a leader may send, nothing about when what it sent arrives; so it takes a store
// that looks (Kleppmann 2016). It is a property of the history: the store may have taken the write
// long ago.
#pragma once

#include <array>
#include <string_view>

#include "model/mitigations/settings.h"
#include "properties/mitigations/premises.h"
#include "properties/property.h"

namespace scrutineer::mitigations {

struct NoStaleWrite {
  using Premise = TwoMarks;
  static constexpr std::string_view name = "no_stale_write";
  static constexpr PropertyKind kind = PropertyKind::invariant;
  static constexpr bool is_default = false;
  static constexpr bool is_companion = false;
  static constexpr std::string_view sentence =
      "the store never took a write after one with a higher mark (the number of the sender's "
      "lease, or without leases its term)";
  static constexpr std::string_view source =
      "Kleppmann, How to do distributed locking (2016); the incident's write-up, fencing tokens";
  static constexpr std::array<std::string_view, 1> reads = {"stale"};
  static constexpr bool is_symmetric = true;

  // One write is never later than another.
  static constexpr std::string_view missing(const Settings& settings) {
    return settings.max_writes >= 2 ? "" : "mitigations.max_writes to 2 or more";
  }

  static bool holds(const raft::WorldView& state) { return !state.is_stale(); }
};

}  // namespace scrutineer::mitigations
