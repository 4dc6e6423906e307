// What a run asks of its surroundings, beyond messages that arrive once and in order.
#pragma once

#include <cstddef>

#include "traces/kit/rulebook.h"

namespace scrutineer::served {

/// For each, the first step that has it; 0 if none has.
struct Uses {
  kit::ByFault<std::size_t> fault;  // It knows the faults of `is_fault`, and those of messages.
  std::size_t going_down = 0;       // by a crash, or as a process ends
};

/// Says whether actions of this kind cause the fault. It knows crashes and faults with a budget.
[[nodiscard]] bool is_fault(const kit::Machine& machine, unsigned kind, kit::Fault fault);

[[nodiscard]] Uses uses_of(const Settings& settings, const Path<Model>& path);

}  // namespace scrutineer::served
