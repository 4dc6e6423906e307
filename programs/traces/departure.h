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

/// Ignores the contents of a message or a disk, which may have random numbers.
[[nodiscard]] bool is_same_step(const Exchange& one, const Exchange& other);

/// Takes the steps of a recorded run in new processes, with the messages and disks that these
/// produce. Returns the first step that cannot be taken, or that has a `visible_difference`.
[[nodiscard]] std::optional<Departure> departure_from(const Run& run, Program& program);

}  // namespace scrutineer::node
