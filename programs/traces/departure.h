// Whether today's code still does what a trace has recorded.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "programs/checked_program.h"

namespace scrutineer::node {

struct Departure {
  std::size_t step;
  std::string text;  // "n2 now answers otherwise: view.role is ..."
};

/// Gives the requests of a recorded run to new processes of a program. Returns where a node first
/// shows, sends or offers something else. Its `state` and `disk` are its own business.
[[nodiscard]] std::optional<Departure> departure_from(const Run& run, Program& program);

}  // namespace scrutineer::node
