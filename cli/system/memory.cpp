#include "cli/system/memory.h"

#include <linux/magic.h>
#include <malloc.h>
#include <sys/resource.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <limits>

#include "explorer/base/workers.h"

namespace scrutineer::cli {
namespace {

constexpr std::uint64_t unlimited = std::numeric_limits<std::uint64_t>::max();

std::uint64_t physical_bytes() {
  const long pages = sysconf(_SC_PHYS_PAGES);
  const long page = sysconf(_SC_PAGESIZE);
  if (pages <= 0 || page <= 0) return unlimited;
  return static_cast<std::uint64_t>(pages) * static_cast<std::uint64_t>(page);
}

// What a limit on the address space leaves to a search; `unlimited` without such a limit.
std::uint64_t address_space_bytes(unsigned threads) {
  rlimit limit{};
  if (getrlimit(RLIMIT_AS, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return unlimited;
  mallopt(M_ARENA_MAX, 1);
  constexpr std::uint64_t mebibyte = std::uint64_t{1} << 20U;
  std::uint64_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages;
  const long page = sysconf(_SC_PAGESIZE);
  // A thread's stack is 8 MiB, and it allocates a little for itself.
  const std::uint64_t taken = pages * static_cast<std::uint64_t>(page) + 10 * mebibyte * threads;
  const std::uint64_t left = limit.rlim_cur - std::min<std::uint64_t>(limit.rlim_cur, taken);
  return std::max(left / 4 * 3, mebibyte);
}

}  // namespace

std::uint64_t peak_memory_bytes() {
  rusage usage{};
  if (getrusage(RUSAGE_SELF, &usage) != 0) return 0;
  return static_cast<std::uint64_t>(usage.ru_maxrss) * 1024;  // Linux counts in KiB
}

std::optional<std::uint64_t> default_memory_limit(unsigned threads, unsigned processes) {
  if (threads == 0) threads = default_threads(processes);
  const std::uint64_t shared = std::min(physical_bytes(), control_group_limits().memory_bytes);
  const std::uint64_t least =
      std::min(shared == unlimited ? shared : shared / processes, address_space_bytes(threads));
  if (least == unlimited) return std::nullopt;
  return least / 10 * 9;
}

std::string default_level_folder() {
  const char* const preferred = std::getenv("TMPDIR");
  if (preferred != nullptr && *preferred != '\0') return preferred;
  struct statfs system {};
  return statfs("/tmp", &system) == 0 && system.f_type == TMPFS_MAGIC ? "/var/tmp" : "/tmp";
}

}  // namespace scrutineer::cli
