// Reads the guesses that a drafted adapter still has. Each is a comment, such as
// `// guess (disk): only files survive a crash`. The user deletes it once it is settled.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "programs/wire/child.h"

namespace scrutineer::node {

struct Guess {
  std::string topic;  // It is start, peers, network, store, view, disk or time.
  std::string place;  // This is a text such as "scrutineer.go:12".
  std::string text;

  [[nodiscard]] std::string line() const { return place + ": " + text; }
};
using Guesses = std::vector<Guess>;
using Topics = std::vector<std::string_view>;

/// Returns none unless the command runs ordinary code by an adapter that can be read.
[[nodiscard]] Guesses guesses_of(const Command& command);
/// Keeps the guesses with these topics, in the order of the topics.
[[nodiscard]] Guesses guesses_about(const Guesses& all, const Topics& topics);

}  // namespace scrutineer::node
