// A shared library that a private server preloads, so that its clock shows what Scrutineer says.
// PostgreSQL's `now()` and Redis's ttls follow that clock, so no call is translated. The build
// embeds the library in the program.
#include <cstdint>
#include <cstdio>
#include <cstring>

#include <fcntl.h>
#include <pwd.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <unistd.h>

namespace {

const std::int64_t without_file = 0;  // Scrutineer notices such a clock, and gives up.
const volatile std::int64_t* microseconds = &without_file;

// The server starts in a folder beside the clock's file.
[[gnu::constructor]] void map_clock() {
  const int file = open("../clock", O_RDONLY | O_CLOEXEC);
  if (file < 0) return;
  void* const memory = mmap(nullptr, sizeof(std::int64_t), PROT_READ, MAP_SHARED, file, 0);
  if (memory != MAP_FAILED) microseconds = static_cast<std::int64_t*>(memory);
  close(file);
}

}  // namespace

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
extern "C" int gettimeofday(timeval* time, void* /*zone*/) noexcept {
  const std::int64_t now = *microseconds;
  *time = {now / 1'000'000, now % 1'000'000};
  return 0;
}

// PostgreSQL's timeouts would run out in real time, so they never start. The store plays them.
extern "C" int setitimer(int /*kind*/, const itimerval* /*value*/, itimerval* /*old*/) noexcept {
  return 0;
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
