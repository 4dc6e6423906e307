// Which unique values of a node program still exist: uuids, random bytes, wide random numbers.
//
// In life a new token differs from all earlier ones, and then no state would repeat. It is enough
// that it differs from each token that still exists. So each node has eight, and draws the lowest
// one that nobody holds. The program names a few texts by which we know a token in any encoding.
//
// Rejected: a cycle of tokens. An orphan may outlast any cycle, and then it is a false finding.
#pragma once

#include <cstdint>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "programs/cache/transitions.h"

namespace scrutineer::node {

/// A set of tokens, with one byte for each node.
using Tokens = std::uint64_t;

[[nodiscard]] constexpr std::uint8_t tokens_of_node(Tokens all, ServerId i) {
  return static_cast<std::uint8_t>(all >> (tokens_max * at(i)));
}

/// Any thread.
class TokenFinder {
 public:
  explicit TokenFinder(const Dialect& dialect) : dialect_(dialect) {}

  /// Takes in the texts of the tokens that the row draws. Nobody can hold a token before that, so
  /// earlier results stay true.
  void learn(const Transition& transition);
  /// The tokens in the `state` and the `disk` of an answer.
  [[nodiscard]] Tokens held_by(const Answer& answer) const;
  [[nodiscard]] Tokens held_by(std::uint64_t datum) const;

 private:
  [[nodiscard]] Tokens search(std::string_view text) const;

  const Dialect& dialect_;
  std::atomic<bool> has_any_{false};
  mutable std::mutex mutex_;
  std::set<std::pair<Tokens, std::string>> texts_;
  Shards<Tokens> found_;  // by the hash of a datum or of a state
};

}  // namespace scrutineer::node
