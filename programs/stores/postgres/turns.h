// The memory through which a simulation lets the backends of PostgreSQL run one at a time.
//
// A backend is the server's process for one connection. When it would sleep, for its client or for
// a lock, `clock_library.cpp` ends its turn, and it stands still until we give it another one. So
// we know without a race when a statement waits, and we choose which waiter goes on first.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>

#include <semaphore.h>

namespace scrutineer::postgres {

struct Turn {
  std::atomic<int> pid;  // It is 0 while no backend has this place.
  sem_t begin, end;
  /// At this Unix time in microseconds, the backend wants SIGALRM for one of its timeouts.
  std::int64_t alarm;
  bool has_run, has_exited;
};

/// The server's file "turns" has this content, and begins as zeros.
struct Turns {
  /// SQL reads this JSON object, which has the made-up id for each real id of a process.
  std::array<char, 8192> shown_pids;
  std::array<Turn, 256> all;
};
static_assert(sizeof(Turns) <= 32768, "`server.cpp` makes a file of this size");

}  // namespace scrutineer::postgres
