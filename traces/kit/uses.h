// What a run asks of its surroundings, beyond messages that arrive once and in order.
#pragma once

#include <cstddef>

#include "traces/kit/rulebook.h"

namespace scrutineer::served {

/// For each, the first step that has it; 0 if none has.
struct Uses {
  std::size_t crash = 0;
  kit::ByStepVariant<std::size_t> step_variant;
  std::size_t signal = 0;
  std::size_t broken_connection = 0;
  std::size_t going_down = 0;  // by a crash, or as a process ends
  std::size_t duplicate = 0;
  std::size_t reordering = 0;
};

[[nodiscard]] Uses uses_of(const Settings& settings, const Path<Model>& path);

}  // namespace scrutineer::served
