// Seeded random walks that precede any search of a node program. They collect its vocabulary
// (`vocabulary.h`), and detect a local state that grows without limit.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "programs/rules/rules.h"

namespace scrutineer::node {

/// Describes a part of a node's state that keeps growing.
struct Growth {
  /// For example "the member state.ticks", with advice. It is empty if nothing grows.
  std::string text = {};
  bool is_of_log = false;
  std::vector<std::string> inputs = {};  // The inputs that caused much of the growth.
  std::string member = {};  // The growing member of `state`, if it seems safe to leave out.
};

/// Throws what the rules throw, including the fault for a name that the vocabulary lacks. No step
/// begins after `end`.
[[nodiscard]] Growth run_first_walks(const std::shared_ptr<const Rules>& rules,
                                     const kit::Bounds& bounds, bool is_log_bounded,
                                     const Deadline& end);

}  // namespace scrutineer::node
