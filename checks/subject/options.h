// What a caller may ask of a check.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "explorer/options.h"
#include "explorer/work_clock.h"

namespace scrutineer {

class Learner;
namespace kit {
struct Known;
}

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
  /// For the kit: how many rows a closure may have, and learned tables. Without a value the
  /// protocol decides. Tests set them to 0, to have all tables learned, or to have none.
  std::optional<std::size_t> closure_rows_max;
  std::optional<std::size_t> table_rows_max;
  /// Whether a search by novelty guesses what learned tables will need. Only speed depends on it.
  bool guesses = true;
  /// Whether a search may go on without tables where they are too large.
  bool may_lack_tables = true;
  /// Neither the rules nor the goal tell the servers apart, so a search for loops may first try
  /// with fewer states (`checks/liveness/fast_course.cpp`). Only its counts and speed depend on it.
  bool may_rename_servers = false;
  /// Learned tables begin with these values, and leave theirs here. For searches in a row whose
  /// rules have the same values.
  kit::Known* known = nullptr;
  /// Within a round of a check: who has its tables (`checks/safety/learner.h`).
  Learner* learner = nullptr;

  /// For a further search of a check that began then: with the time that is left, if it is limited.
  [[nodiscard]] CheckOptions left_since(WorkClock::time_point begin) const {
    CheckOptions left = *this;
    left.search.elapsed_before += WorkClock::now() - begin;
    left.search.limits.time_max = search.deadline(begin).time_max();
    return left;
  }
};

}  // namespace scrutineer
