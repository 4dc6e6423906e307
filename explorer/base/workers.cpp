// Memory order: oneTBB orders everything before the loop before every body, and every body before
// the end of the loop. ThreadSanitizer cannot see that (tbb_loop.h), so the two counters below
// repeat the order in terms that it sees, at a few nanoseconds a body. Exceptions are carried over
// by `run` for the same reason.
#include <sched.h>
#include <sys/mman.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <exception>
#include <fstream>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include <oneapi/tbb/global_control.h>
#include <oneapi/tbb/task_arena.h>

#include "explorer/base/tbb_loop.h"
#include "explorer/base/workers.h"

namespace scrutineer {
namespace {

// How many of `wanted` threads, the caller included, the system lets exist at once.
unsigned startable(unsigned wanted) {
  // oneTBB needs room beside them: version 2022 spins for ever if its first allocation fails.
  constexpr std::size_t room_bytes = std::size_t{8} << 20U;
  void* const room = mmap(nullptr, room_bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (room == MAP_FAILED) return 1;
  std::vector<std::thread> threads;
  std::atomic<bool> is_over{false};
  try {
    threads.reserve(wanted);
    while (threads.size() + 1 < wanted) {
      threads.emplace_back([&is_over] { is_over.wait(false); });
    }
  } catch (const std::exception&) {
    // std::system_error or std::bad_alloc: the limit is found.
    if (!threads.empty()) {
      // One less: what a worker allocates for itself needs room too.
      is_over.store(true);
      is_over.notify_all();
      threads.back().join();
      threads.pop_back();
    }
  }
  is_over.store(true);
  is_over.notify_all();
  const auto count = static_cast<unsigned>(threads.size()) + 1;
  for (std::thread& thread : threads) thread.join();
  munmap(room, room_bytes);
  return count;
}

}  // namespace

class Workers::Arena {
 public:
  // oneTBB starts at most as many workers as there are processors unless told otherwise.
  explicit Arena(unsigned threads)
      : limit_(oneapi::tbb::global_control::max_allowed_parallelism, threads),
        arena_(static_cast<int>(threads)) {}

  void for_each_index(std::size_t count, const LoopBody& body) {
    failure_ = nullptr;  // of a loop that oneTBB itself could not begin
    has_failed_.store(false);
    begun_.fetch_add(1, std::memory_order_release);
    const BodyRunner runner = [](void* self, const LoopBody& same, std::size_t index) {
      static_cast<Arena*>(self)->run(same, index);
    };
    arena_.execute([&] { tbb_loop(count, body, runner, this); });
    (void)done_.load(std::memory_order_acquire);
    if (std::exception_ptr failure = std::exchange(failure_, nullptr)) {
      std::rethrow_exception(std::move(failure));
    }
  }

  // Has the workers started now, while there is room for them: waits a moment for all of them.
  void meet(unsigned threads) {
    std::atomic<unsigned> arrived{0};
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(5);
    for_each_index(threads, [&](std::size_t) {
      arrived.fetch_add(1);
      while (arrived.load() < threads && std::chrono::steady_clock::now() < deadline) {
        std::this_thread::yield();
      }
    });
  }

 private:
  void run(const LoopBody& body, std::size_t index) {
    (void)begun_.load(std::memory_order_acquire);
    try {
      if (!has_failed_.load()) body(index);
    } catch (...) {
      const std::lock_guard lock(failure_mutex_);
      if (!failure_) failure_ = std::current_exception();
      has_failed_.store(true);
    }
    done_.fetch_add(1, std::memory_order_release);
  }

  oneapi::tbb::global_control limit_;
  oneapi::tbb::task_arena arena_;
  std::atomic<std::size_t> begun_{0};
  std::atomic<std::size_t> done_{0};
  std::atomic<bool> has_failed_{false};  // the rest of the loop is left out
  std::mutex failure_mutex_;
  std::exception_ptr failure_;  // the first one; guarded by the mutex
};

Workers::Workers(unsigned threads) : threads_(threads != 0 ? threads : default_threads()) {}

Workers::~Workers() = default;

void Workers::for_each_index(std::size_t count, bool is_worth_threads,
                             FunctionRef<void(std::size_t)> body) {
  if (threads_ == 1 || count < 2 || !is_worth_threads) {
    for (std::size_t i = 0; i < count; ++i) body(i);
    return;
  }
  if (!arena_) {
    // oneTBB ends the process where the system refuses it a thread (for want of address space,
    // say). So as many are asked for as there can be: that changes no result.
    threads_ = startable(threads_);
    if (threads_ == 1) return for_each_index(count, false, body);
    arena_ = std::make_unique<Arena>(threads_);
    arena_->meet(threads_);
  }
  arena_->for_each_index(count, body);
}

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
  const auto read = [&]() -> ControlGroupLimits {
    return {std::min(least_limit(root, "", "memory.max"),
                     least_limit(root, "memory", "memory.limit_in_bytes")),
            std::min(least_limit(root, "", "cpu.max"),
                     least_limit(root, "cpu", "cpu.cfs_quota_us", "cpu.cfs_period_us"))};
  };
  if (!root.empty()) return read();
  // A small check asks several times, and would spend a tenth of its time on these files.
  static const ControlGroupLimits own = read();
  return own;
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
