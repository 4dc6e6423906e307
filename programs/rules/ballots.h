// Decides which term and vote a node must not forget.
//
// A node may enter a term in memory, and store it only before it next sends a message. If it
// crashes in between, no other node notices. So a crash or a start is a violation only if it loses
// the *announced* ballot: the one that the node had when it last sent a message or led.
//
// Tracking that ballot multiplies the states. So the rules track it only after some run has lost an
// unannounced ballot (`Vocabulary::keeps_announced`). Until then every loss is a violation. A
// program that loses nothing gets no extra states.
#pragma once

#include <cstdint>

#include "model/servers.h"

namespace scrutineer::node {

/// A node's term, and its vote in that term.
struct Ballot {
  std::uint64_t term = 0;
  ServerId vote = no_server;

  /// Encodes the ballot as one number, for a field of the node's value.
  [[nodiscard]] std::uint64_t number() const { return term * votes + at(vote); }
  [[nodiscard]] static Ballot of(std::uint64_t number) {
    return {number / votes, static_cast<ServerId>(number % votes)};
  }

  [[nodiscard]] bool may_follow(const Ballot& earlier) const {
    if (term != earlier.term) return term > earlier.term;
    return earlier.vote == no_server || vote == earlier.vote;
  }

  static constexpr std::uint64_t votes = servers_max + 1;
};

}  // namespace scrutineer::node
