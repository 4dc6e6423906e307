// Checks whether the current code still does what a trace has recorded.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "programs/checked_program.h"

namespace scrutineer::node {

struct Departure {
  std::size_t step;
  std::string text;  // For example "n2 now does otherwise: view.role is ...".
};

/// Sends the requests of a recorded run to new processes. Returns the first step at which a node
/// shows, sends or offers something else. Differences in `state` and `disk` are ignored.
[[nodiscard]] std::optional<Departure> departure_from(const Run& run, Program& program);

}  // namespace scrutineer::node
