// Parallel loops on oneTBB, with a count of threads of their own.
//
// A `Workers` holds an arena for its threads. Loops over few indices, and all loops of a single
// thread, run in the caller: a tiny model never starts a thread.
//
// An index stands for a slab of work, so a body is called through a pointer. Rejected: a template
// over the body, which compiles oneTBB's scheduler anew for each loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <string>

#include "model/function_ref.h"

namespace scrutineer {

class Workers {
 public:
  /// `threads` workers, the caller included; 0: one for each processor. Threads start with the
  /// first parallel loop.
  explicit Workers(unsigned threads);
  ~Workers();

  [[nodiscard]] unsigned threads() const { return threads_; }

  /// Calls body(0) ... body(count - 1), each once, in any order, from any of the threads, and
  /// returns when all are done. An exception of a body ends the loop and is thrown here; bodies
  /// not yet begun are then left out.
  void for_each_index(std::size_t count, bool is_worth_threads,
                      FunctionRef<void(std::size_t)> body);

 private:
  class Arena;

  unsigned threads_;
  std::unique_ptr<Arena> arena_;
};

// -------------------------------------------------------------------------------------------------
// How much of the machine this process may use. Containers and batch systems restrict it.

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
