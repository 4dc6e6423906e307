// What a caller may ask of a check.
#pragma once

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
};

}  // namespace scrutineer
