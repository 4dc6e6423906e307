// Premises of the properties about leases, fencing, the operator and the alerts: see
// `properties/raft/witnesses.h`.
#pragma once

#include <array>
#include <string_view>

#include "properties/mitigations/alerts.h"
#include "properties/raft/witnesses.h"

namespace scrutineer::mitigations {

// -- of the election alone

struct TermJump : raft::WitnessBasics {
  static constexpr std::string_view name = "term_jump";
  static constexpr std::string_view sentence = "a live server is two terms or more beyond a leader";
  static constexpr std::array<std::string_view, 3> reads = {"role", "up", "term"};

  static bool holds(const raft::WorldView& state) { return alerts_term_jump(state); }
};

struct BrokenElection : raft::WitnessBasics {
  static constexpr std::string_view name = "broken_election";
  static constexpr std::string_view sentence = "two servers were elected in one term";
  static constexpr std::array<std::string_view, 1> reads = {"elected"};

  static bool holds(const raft::WorldView& state) { return is_election_broken(state); }
};

// -- of what stands beside it

struct TwoGrants : raft::WitnessBasics {
  static constexpr std::string_view name = "two_grants";
  static constexpr std::string_view sentence =
      "two servers lead at once, each of which was granted a lease";
  static constexpr std::array<std::string_view, 4> reads = {"role", "up", "reply_epoch",
                                                            "lease_epoch"};

  static bool holds(const raft::WorldView& state) {
    return raft::count_servers(state, [&](ServerId i) { return state.was_granted_lease(i); }) >= 2;
  }
};

struct TwoMarks : raft::WitnessBasics {
  static constexpr std::string_view name = "two_marks";
  static constexpr std::string_view sentence =
      "the writes in flight and the last one taken come from two leaderships";
  static constexpr std::array<std::string_view, 3> reads = {"write_from", "write_token", "highest"};
  static constexpr bool reads_messages = true;  // writes only, which no reduction drops

  static bool holds(const raft::WorldView& state) { return state.has_two_marks(); }
};

/// Several leaders, and later ones may have been superseded or be so: with a single term there is
/// nothing to choose.
struct RepairAcrossTerms : raft::WitnessBasics {
  static constexpr std::string_view name = "repair_across_terms";
  static constexpr std::string_view sentence =
      "the operator may stop leaders after elections in two terms";
  static constexpr std::array<std::string_view, 4> reads = {"role", "up", "elected", "repairs"};

  static bool holds(const raft::WorldView& state) {
    int terms = 0;
    for (int t = 1; t <= state.max_term(); ++t) terms += state.elected_count(t) > 0 ? 1 : 0;
    return terms >= 2 && state.may_repair() && alerts_multiple_leaders(state);
  }
};

}  // namespace scrutineer::mitigations
