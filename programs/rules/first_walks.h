// The seeded walks that come before any search of a node program. They collect its vocabulary
// (`rules.h`), and notice local states that have no end.
#pragma once

#include <string>
#include <vector>

#include "model/kit/machine.h"

namespace scrutineer::node {

/// What keeps growing at some node.
struct Growth {
  std::string text = {};  // "the member state.ticks", with advice; empty if nothing does
  bool is_of_log = false;
  std::vector<std::string> inputs = {};  // that have brought much of it
};

/// REQUIRES: the machine has a node program's rules. It throws what they throw, also for want of a
/// word.
[[nodiscard]] Growth walk_around(const kit::Machine& machine, bool is_log_bounded);

}  // namespace scrutineer::node
