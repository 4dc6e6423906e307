// The program `scrutineer`.
#include <unistd.h>

#include <csignal>
#include <filesystem>

#include "cli/run.h"

namespace {

// A package has the same program for newer processors too (`packages.cmake`). If it does not start,
// this one does the work.
void hand_over([[maybe_unused]] char** argv) {
#ifdef SCRUTINEER_HAS_LEVELS
  std::error_code error;
  const auto folder =
      std::filesystem::read_symlink("/proc/self/exe", error).parent_path() / "../lib/scrutineer";
  if (error) return;
  if (__builtin_cpu_supports("x86-64-v4")) execv((folder / "scrutineer-v4").c_str(), argv);
  if (__builtin_cpu_supports("x86-64-v3")) execv((folder / "scrutineer-v3").c_str(), argv);
#endif
}

}  // namespace

int main(int argc, char** argv) {
  hand_over(argv);
  // A limit on the size of files is then an error of the write, which is reported.
  std::signal(SIGXFSZ, SIG_IGN);
  return scrutineer::cli::run(argc, argv);
}
