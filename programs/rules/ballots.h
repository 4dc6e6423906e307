// Which term and vote a node must not forget.
//
// A node may enter a term in memory, and store it only before it next sends something. If it
// crashes in between, nobody can tell. So a crash or a start is at fault only if it takes back the
// *announced* ballot: the one that the node had when it last sent a message or led.
//
// That is history, and it multiplies the states. So rules keep it only once a run has lost a ballot
// that was not announced (`Vocabulary::keeps_announced`). Until then every loss is a violation, as
// in the traces of 0.9.0. The states of a program that loses nothing stay as few as they are.
#pragma once

#include <cstdint>

#include "model/servers.h"

namespace scrutineer::node {

/// A node's term, and its vote in that term.
struct Ballot {
  std::uint64_t term = 0;
  ServerId vote = no_server;

  /// A node's value has the announced ballot as one number.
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
