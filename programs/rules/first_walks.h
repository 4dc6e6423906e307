// The seeded walks that come before any search of a node program. They collect its vocabulary
// (`rules.h`), and notice local states that have no end.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "programs/rules/rules.h"

namespace scrutineer::node {

/// What keeps growing at some node.
struct Growth {
  std::string text = {};  // "the member state.ticks", with advice; empty if nothing does
  bool is_of_log = false;
  std::vector<std::string> inputs = {};  // that have brought much of it
  std::string member = {};  // of `state` that grows, if nothing else shows it; it may be left out
};

/// Throws what the rules throw, also for want of a word. No step begins after `end`.
[[nodiscard]] Growth run_first_walks(const std::shared_ptr<const Rules>& rules,
                                     const kit::Bounds& bounds, bool is_log_bounded,
                                     const Deadline& end);

}  // namespace scrutineer::node
