// Tracks which *tokens* still exist. A token is a unique value, such as a UUID or random bytes.
//
// In production a new token differs from all earlier ones, so no state would ever repeat. It is
// enough that it differs from each token that still exists. So each node has eight tokens, and
// draws the lowest one that nobody holds. The program lists the encodings of each token, and we
// search states for these texts.
//
// Rejected: reusing tokens in a cycle. An orphaned call may outlast any cycle, and would then cause
// a false finding.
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

/// The class is thread-safe.
class TokenFinder {
 public:
  explicit TokenFinder(const Dialect& dialect) : dialect_(dialect) {}

  /// Records the texts of the tokens that the transition draws. Nobody holds a token before it is
  /// drawn, so earlier results of `held_by` stay valid.
  void learn(const Transition& transition);
  /// Returns the tokens in the `state` and the `disk` of an answer.
  [[nodiscard]] Tokens held_by(const Answer& answer) const;
  [[nodiscard]] Tokens held_by(std::uint64_t datum) const;

 private:
  [[nodiscard]] Tokens search(std::string_view text) const;

  const Dialect& dialect_;
  std::atomic<bool> has_any_{false};
  mutable std::mutex mutex_;
  std::set<std::pair<Tokens, std::string>> texts_;
  Shards<Tokens> found_;  // Caches results by the hash of a datum or a state.
};

}  // namespace scrutineer::node
