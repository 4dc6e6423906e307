// A server does not change its vote while it stays in the term in which it gave it (Raft section
// 5.2: "each server will vote for at most one candidate in a given term"). Forgetting the vote
// while the term stays counts as a change: the next request could be granted.
//
// It looks at single steps. A server that forgets the term with the vote, and then votes again in
// that term, has changed no vote in any step: that is what term_monotonic is for.
#pragma once

#include <array>
#include <string_view>

#include "model/raft/world_view.h"
#include "properties/property.h"
#include "properties/raft/witnesses.h"

namespace scrutineer::raft {

struct VoteOnce {
  using Premise = SomeVote;
  static constexpr std::string_view name = "vote_once";
  static constexpr PropertyKind kind = PropertyKind::step_invariant;
  static constexpr bool is_default = true;
  static constexpr bool is_companion = true;
  static constexpr std::string_view sentence =
      "while a server stays in a term, it does not change the vote that it gave there";
  static constexpr std::string_view source = "Raft paper, section 5.2";
  static constexpr std::array<std::string_view, 2> reads = {"term", "voted_for"};
  static constexpr bool is_symmetric = true;
  static constexpr bool judges_nodes_alone = true;

  static bool holds_on_step(const WorldView& before, const WorldView& after) {
    for (ServerId i = 1; i <= before.servers(); ++i) {
      const bool has_voted = before.voted_for(i) != no_server;
      const bool is_same_term = after.term(i) == before.term(i);
      if (has_voted && is_same_term && after.voted_for(i) != before.voted_for(i)) return false;
    }
    return true;
  }
};

}  // namespace scrutineer::raft
