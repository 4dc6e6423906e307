// A program for thread_sanitizer.sh. Its argument names the race that its two workers commit.
#include <array>
#include <atomic>
#include <chrono>
#include <cstring>
#include <functional>
#include <map>
#include <string>
#include <thread>
#include <vector>

#include "explorer/base/workers.h"

namespace {

// Runs the two accesses on two threads, in order. A relaxed flag gives the sanitizer no order.
void race(const std::function<void()>& first, const std::function<void()>& second) {
  std::atomic<int> begun{0};
  std::atomic<bool> is_first_done{false};
  scrutineer::Workers(2).for_each_index(2, true, [&](std::size_t index) {
    begun.fetch_add(1, std::memory_order_relaxed);
    while (begun.load(std::memory_order_relaxed) < 2) std::this_thread::yield();
    if (index == 0) {
      first();
      is_first_done.store(true, std::memory_order_relaxed);
      // The end of this body would order the first access before what another body does later.
      while (is_first_done.load(std::memory_order_relaxed)) std::this_thread::yield();
    } else {
      while (!is_first_done.load(std::memory_order_relaxed)) std::this_thread::yield();
      second();
      is_first_done.store(false, std::memory_order_relaxed);
    }
  });
}

// With more threads than processors, a worker often outlives main() and shuts oneTBB down.
void start_and_stop_workers() {
  for (const unsigned threads : {2U, 8U}) {
    scrutineer::Workers(threads).for_each_index(
        64, true, [](std::size_t) { std::this_thread::sleep_for(std::chrono::microseconds(200)); });
  }
}

// Runs `work` on a worker, which ends the loop after the caller.
void on_worker(scrutineer::Workers& workers, const std::function<void()>& work) {
  const std::thread::id caller = std::this_thread::get_id();
  std::atomic<int> begun{0};
  workers.for_each_index(2, true, [&](std::size_t) {
    begun.fetch_add(1, std::memory_order_relaxed);
    while (begun.load(std::memory_order_relaxed) < 2) std::this_thread::yield();
    if (std::this_thread::get_id() == caller) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
    work();
  });
}

[[gnu::noinline]] void fill(volatile char* bytes, std::size_t size) {
  for (std::size_t k = 0; k < size; ++k) bytes[k] = 1;
}

[[gnu::noinline]] void fill_stack() {
  std::array<char, 16'384> bytes{};
  fill(bytes.data(), bytes.size());
}

// No race. A worker ends a loop by a write to the caller's stack. It then works for another thread
// until the sanitizer has forgotten which function wrote, so no line of tsan.supp can match.
void reuse_stack_late() {
  std::atomic<int> phase{0};
  const std::jthread other([&] {
    while (phase.load(std::memory_order_relaxed) < 1) std::this_thread::yield();
    scrutineer::Workers workers(2);
    std::vector<char> bytes(4'000'000);
    on_worker(workers, [&] { fill(bytes.data(), bytes.size()); });
    phase.store(2, std::memory_order_relaxed);
  });
  scrutineer::Workers workers(2);
  on_worker(workers, [] {});
  phase.store(1, std::memory_order_relaxed);
  while (phase.load(std::memory_order_relaxed) < 2) std::this_thread::yield();
  fill_stack();
}

}  // namespace

int main(int argc, char** argv) {
  std::vector<char> shared(64);
  // The compiler cannot know this size, so it calls the C library.
  const std::size_t size = shared.size() - static_cast<std::size_t>(argc);
  const std::array<char, 64> zeros{};
  std::atomic<int> order{0};
  const auto write = [&] { shared[0] = 1; };
  const auto compare = [&] {
    order.store(std::memcmp(shared.data(), zeros.data(), size), std::memory_order_relaxed);
  };
  const auto release = [&] { shared = std::vector<char>(); };
  const std::map<std::string, std::function<void()>> races = {
      {"none", start_and_stop_workers},
      {"reused-stack", reuse_stack_late},
      {"write-write", [&] { race(write, write); }},
      {"compare-write", [&] { race(compare, write); }},
      {"compare-delete", [&] { race(compare, release); }}};
  const auto chosen = races.find(argc == 2 ? argv[1] : "");
  if (chosen == races.end()) return 64;
  chosen->second();
}
