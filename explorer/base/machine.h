// How much of the machine this process may use. Containers and batch systems restrict it.
#pragma once

#include <cstdint>
#include <limits>
#include <string>

namespace scrutineer {

/// The greatest value means that there is no limit.
struct ControlGroupLimits {
  std::uint64_t memory_bytes = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t processors = std::numeric_limits<std::uint64_t>::max();  // the quota, rounded up
};

/// Returns the least limits of this process's control group and of the groups above it, in version
/// 1 or 2. `root` is the folder that holds `proc` and `sys`.
[[nodiscard]] ControlGroupLimits control_group_limits(const std::string& root = "");

/// Returns how many threads can run at once, by the affinity and the control group; at least 1.
/// `sharers` processes divide the machine and the quota, but each has an affinity of its own.
[[nodiscard]] unsigned default_threads(unsigned sharers = 1, const std::string& root = "");

}  // namespace scrutineer
