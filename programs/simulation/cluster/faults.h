// The kinds of fault in a simulation.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "model/kit/bounds.h"

namespace scrutineer::simulation {

enum class Fault : std::uint8_t {
  partition,
  lost_message,
  late_message,
  reordering,
  duplicate,
  crash,
  pause,
  clock_jump,
  slow_clock,
  lasting_cut,
  preemption,
  signal,
  failed_write,
  failed_dial,
  failed_call,
  slow_call,
  broken_connection,
};

struct FaultText {
  std::string_view plural;    // Reports and JSON count the fault under this name.
  std::string_view need;      // A finding needs the fault under this name.
  std::string_view key = {};  // This setting, if any, bounds how often a run has the fault.
};

inline constexpr auto fault_texts = std::to_array<FaultText>({
    {"partitions", "a partition", "max_cuts"},
    {"lost messages", "a lost message"},
    {"late messages", "a late message"},
    {"reorderings", "reordering"},
    {"duplicates", "a duplicate"},
    {"crashes", "a crash", "max_crashes"},
    {"pauses", "a pause"},
    {"clock jumps", "a clock that jumps"},
    {"slow clocks", "a slow clock"},
    {"lasting cuts", "a lasting cut", "max_cuts"},
    {"preemptions", "a preemption", kit::preemption_bound.key},
    {"signals", kit::signal_bound.need, kit::signal_bound.key},
    {"failed writes", kit::failed_write_bound.need, kit::failed_write_bound.key},
    {"failed dials", kit::failed_dial_bound.need, kit::failed_dial_bound.key},
    {"failed calls", "a failed call", "max_failures"},
    {"slow calls", "a slow call"},
    {"broken connections", kit::break_bound.need, kit::break_bound.key},
});
static_assert(fault_texts.size() == static_cast<std::size_t>(Fault::broken_connection) + 1);

struct FaultCounts {
  std::array<int, fault_texts.size()> all{};

  [[nodiscard]] int& operator[](Fault fault) { return all[static_cast<std::size_t>(fault)]; }
  [[nodiscard]] int operator[](Fault fault) const { return all[static_cast<std::size_t>(fault)]; }
};

}  // namespace scrutineer::simulation
