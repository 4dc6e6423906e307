#include "explorer/base/machine.h"

#include <sched.h>

#include <algorithm>
#include <fstream>
#include <thread>

namespace scrutineer {
namespace {

// Returns the least amount / unit, rounded up, of this process's group and the groups above it.
// Version 1 has a tree for each controller; version 2 has one tree, whose controller is "".
std::uint64_t least_limit(const std::string& root, const std::string& controller,
                          const char* amount_file, const char* unit_file = nullptr) {
  const std::string tree = root + "/sys/fs/cgroup/" + controller;
  std::uint64_t least = std::numeric_limits<std::uint64_t>::max();
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string number, controllers, group; std::getline(groups, number, ':') &&
                                               std::getline(groups, controllers, ':') &&
                                               std::getline(groups, group);) {
    if (("," + controllers + ",").find("," + controller + ",") == std::string::npos) continue;
    group += '/';
    for (std::size_t end = 0; end != std::string::npos; end = group.find('/', end + 1)) {
      const std::string folder = tree + group.substr(0, end + 1);
      std::int64_t amount = 0;  // "max" or -1 without a limit
      std::int64_t unit = unit_file == nullptr ? 1 : 0;
      std::ifstream(folder + amount_file) >> amount >> unit;  // cpu.max has both
      if (unit_file != nullptr) std::ifstream(folder + unit_file) >> unit;
      if (amount <= 0 || unit <= 0) continue;
      least = std::min(least, static_cast<std::uint64_t>((amount - 1) / unit + 1));
    }
  }
  return least;
}

}  // namespace

ControlGroupLimits control_group_limits(const std::string& root) {
  return {std::min(least_limit(root, "", "memory.max"),
                   least_limit(root, "memory", "memory.limit_in_bytes")),
          std::min(least_limit(root, "", "cpu.max"),
                   least_limit(root, "cpu", "cpu.cfs_quota_us", "cpu.cfs_period_us"))};
}

unsigned default_threads(unsigned sharers, const std::string& root) {
  const std::uint64_t shared = std::min<std::uint64_t>(std::thread::hardware_concurrency(),
                                                       control_group_limits(root).processors);
  unsigned count = static_cast<unsigned>(shared) / sharers;
  cpu_set_t allowed;
  if (sched_getaffinity(0, sizeof allowed, &allowed) == 0) {
    count = std::min(count, static_cast<unsigned>(CPU_COUNT(&allowed)));
  }
  return std::max(count, 1U);
}

}  // namespace scrutineer
