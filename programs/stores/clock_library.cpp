// A shared library that a private server preloads, so that its clock shows what Scrutineer says.
// PostgreSQL's `now()` and Redis's ttls follow that clock, so no call is translated. The build
// embeds the library in the program. It also makes PostgreSQL's backends take turns (`turns.h`).
#include <cstdint>
#include <cstdio>
#include <cstring>

#include <fcntl.h>
#include <pwd.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <unistd.h>

#include "programs/stores/postgres/turns.h"

// PostgreSQL exports these.
extern "C" [[gnu::weak]] std::uint32_t* my_wait_event_info;
extern "C" [[gnu::weak]] void pgstat_force_next_flush();

namespace {

const std::int64_t without_file = 0;  // Scrutineer notices such a clock, and gives up.
const volatile std::int64_t* microseconds = &without_file;
scrutineer::postgres::Turns* turns = nullptr;

void* mapped(const char* path, std::size_t size, bool is_written) {
  const int file = open(path, (is_written ? O_RDWR : O_RDONLY) | O_CLOEXEC);
  if (file < 0) return nullptr;
  void* const memory =
      mmap(nullptr, size, PROT_READ | (is_written ? PROT_WRITE : 0), MAP_SHARED, file, 0);
  close(file);
  return memory == MAP_FAILED ? nullptr : memory;
}

// The server starts in a folder beside the clock's file.
[[gnu::constructor]] void map_files() {
  if (void* const clock = mapped("../clock", sizeof(std::int64_t), false))
    microseconds = static_cast<std::int64_t*>(clock);
  turns = static_cast<decltype(turns)>(mapped("turns", sizeof *turns, true));
}

// Only the backends of a simulation's clients have one.
scrutineer::postgres::Turn* own_turn() {
  if (turns == nullptr) return nullptr;
  for (const int pid = getpid(); auto& one : turns->all) {
    if (one.pid == pid) return &one;
  }
  return nullptr;
}

[[gnu::destructor]] void end_last_turn() {
  if (auto* const turn = own_turn()) {
    turn->has_exited = true;
    sem_post(&turn->end);
  }
}

// Any other wait, as for a disk, ends by itself.
bool waits_for_client_or_lock() {
  constexpr std::uint32_t lock = 3, buffer_pin = 4, client = 6;
  const std::uint32_t kind = *my_wait_event_info >> 24U;
  return kind == lock || kind == buffer_pin || kind == client;
}

}  // namespace

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
extern "C" int gettimeofday(timeval* time, void* /*zone*/) noexcept {
  const std::int64_t now = *microseconds;
  *time = {now / 1'000'000, now % 1'000'000};
  return 0;
}

// PostgreSQL's timeouts would run out in real time, so they never start. The store plays them in a
// search, and sends the signal in a simulation.
extern "C" int setitimer(int /*kind*/, const itimerval* value, itimerval* /*old*/) noexcept {
  const std::int64_t left = value->it_value.tv_sec * 1'000'000 + value->it_value.tv_usec;
  if (auto* const turn = own_turn()) turn->alarm = left == 0 ? 0 : *microseconds + left;
  return 0;
}

extern "C" int epoll_wait(int set, epoll_event* events, int most, int timeout) {
  auto* const turn = timeout < 0 ? own_turn() : nullptr;
  if (turn == nullptr || !waits_for_client_or_lock())
    return epoll_pwait(set, events, most, timeout, nullptr);
  int count = 0;
  while ((count = epoll_pwait(set, events, most, 0, nullptr)) == 0) {
    // The backend would otherwise set an alarm for its statistics, which depends on earlier runs.
    pgstat_force_next_flush();
    sem_post(&turn->end);
    while (sem_wait(&turn->begin) != 0) {
    }
  }
  turn->has_run = true;
  return count;
}

// Redis seeds its hash tables from this file, and they decide the order in replies such as KEYS.
extern "C" FILE* fopen64(const char* path, const char* mode) {
  return std::fopen(std::strcmp(path, "/dev/urandom") == 0 ? "/dev/zero" : path, mode);
}

// initdb wants a name for its user id, and `docker run --user` gives it none.
extern "C" passwd* getpwuid(uid_t user) {
  static char name[] = "scrutineer", none[] = "";  // NOLINT(modernize-avoid-c-arrays)
  static passwd entry;
  entry = {name, none, user, getegid(), none, none, none};
  return &entry;
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
