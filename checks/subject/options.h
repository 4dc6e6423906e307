// What a caller may ask of a check.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "explorer/options.h"

namespace scrutineer {

struct CheckOptions {
  SearchOptions search;
  /// Draw the reached graph, at most so many states of it (`Outcome::graph`). Not on several ranks.
  std::optional<std::uint64_t> graph_states_max;
  /// So many further shortest traces of each property, which tell other stories: see
  /// `explorer/paths/other_paths.h`. None of a model whose actors are not known.
  std::size_t others_max = 0;
  /// Without them only verdicts are found.
  bool has_traces = true;
  /// The vacuity check seeks each action that a reduced search never took; each costs some 50 ms.
  bool seeks_actions = false;

  /// For a further search of a check that began then: with the time that is left, if it is limited.
  [[nodiscard]] CheckOptions left_since(std::chrono::steady_clock::time_point begin) const {
    using std::chrono::milliseconds;
    CheckOptions left = *this;
    if (auto& time_max = left.search.limits.time_max) {
      const auto spent = duration_cast<milliseconds>(std::chrono::steady_clock::now() - begin);
      time_max = std::max(*time_max - spent, milliseconds(1));
    }
    return left;
  }
};

}  // namespace scrutineer
