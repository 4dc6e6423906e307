// What a user names to be read, and what the program itself has left in a folder: whatever stands
// there instead of a regular file, the program neither hangs nor takes it for an empty one.
#include <doctest/doctest.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "tests/cli/json_run.h"
#include "tests/paths.h"

namespace scrutineer::test {
namespace {

namespace fs = std::filesystem;

// The program as a process that a hang does not take the tests with: then 124.
ProgramResult run_bounded(const std::string& words) {
  return run_shell("timeout -k 5 20 '" + test_paths::program() + "' " + words + " </dev/null");
}

struct Unfit {
  std::string what;
  std::string reason;
};

const std::vector<Unfit> unfit_files = {{"folder", "is a directory"},
                                        {"pipe", "is not a regular file"},
                                        {"device", "is not a regular file"},
                                        {"unreadable", "Input/output error"},
                                        {"large", "is larger than "}};

// A device without an end. Never a link to the system's own: a fault in what is tested here would
// have the superuser replace that.
void place_device(const std::string& path) {
  const bool is_made = mknod(path.c_str(), S_IFCHR | 0600, makedev(1, 5)) == 0;
  if (is_made && std::ifstream(path).good()) return;
  fs::remove(path);
  if (geteuid() != 0) return fs::create_symlink("/dev/zero", path);
  REQUIRE(mkfifo(path.c_str(), 0600) == 0);  // where no devices are allowed
}

// Puts it at `path`.
void place(const std::string& what, const std::string& path) {
  fs::remove_all(path);
  if (what == "folder") {
    fs::create_directory(path);
  } else if (what == "pipe") {
    REQUIRE(mkfifo(path.c_str(), 0600) == 0);
  } else if (what == "large") {
    std::ofstream(path, std::ios::binary) << "x";
    fs::resize_file(path, std::uintmax_t{1} << 33U);  // takes no room on the disk
  } else if (what == "device") {
    place_device(path);
  } else {
    fs::create_symlink("/proc/self/mem", path);  // nothing can be read at its beginning
  }
}

}  // namespace

TEST_CASE("input: every file that a user names has to be a regular one that can be read") {
  const TemporaryFolder folder;
  const std::string at = folder.path() + "/";
  folder.write("gate.toml", "[[run]]\n");
  folder.write("named.toml", "[[run]]\nfile = 'x.toml'\n");
  const std::vector<std::pair<std::string, std::string>> readers = {
      {"check " + at + "x.toml", "x.toml"},
      {"explore " + at + "x.toml", "x.toml"},
      {"simulate " + at + "x.toml --walks 1", "x.toml"},
      {"suite " + at + "x.toml", "x.toml"},
      {"suite " + at + "named.toml", "x.toml"},
      {"suite " + at + "gate.toml --no-cache --baseline " + at + "x.txt", "x.txt"},
      {"suite " + at + "gate.toml --no-cache --update-baseline --baseline " + at + "x.txt",
       "x.txt"},
      {"replay " + at + "x.json", "x.json"},
      {"show " + at + "x.json", "x.json"},
      {"explore " + at + "x.json", "x.json"},
      {"why-not " + at + "x.json 1 Timeout n1", "x.json"}};
  for (const auto& pair : readers) {
    const auto& words = pair.first;
    const auto& name = pair.second;
    for (const Unfit& unfit : unfit_files) {
      CAPTURE(words);
      CAPTURE(unfit.what);
      place(unfit.what, at + name);
      const ProgramResult result = run_bounded(words);
      // As an output it may be refused already.
      const bool is_output = has(words, "--update-baseline");
      CHECK((result.exit_status == 65 || (is_output && result.exit_status == 74)));
      CHECK(result.out.empty());
      const std::string lines = result.err;
      CHECK_MESSAGE(has(lines, at + name), lines);
      if (!is_output) CHECK_MESSAGE(has(lines, unfit.reason), lines);
      fs::remove_all(at + name);
    }
  }
}

TEST_CASE("input: standard input without an end is refused at a size that no trace has") {
  const ProgramResult result =
      run_shell("timeout -k 5 60 '" + test_paths::program() + "' replay - </dev/zero");
  CHECK(result.exit_status == 65);
  CHECK(result.err == "scrutineer: standard input: is larger than 64 MiB; accepted: a trace\n");
}

TEST_CASE("input: commands without an end end the exploration") {
  const ProgramResult result =
      run_shell("timeout -k 5 60 '" + test_paths::program() + "' explore raft </dev/zero");
  CHECK(result.exit_status == 0);
  CHECK(result.out.ends_with("? the line is longer than any command\n"));
}

TEST_CASE("input: whatever stands for a cached result is ignored, and makes way if it can") {
  const TemporaryFolder folder;
  const std::string gate = folder.write("gate.toml", "[[run]]\n");
  const std::string cache = folder.path() + "/cache";
  const std::string words = "suite " + gate + " --cache " + cache;
  REQUIRE(run_bounded(words).exit_status == 0);
  const std::string entry = fs::directory_iterator(cache)->path().string();
  for (const Unfit& unfit : unfit_files) {
    CAPTURE(unfit.what);
    place(unfit.what, entry);
    const ProgramResult result = run_bounded(words);
    CHECK(result.exit_status == 0);
    CHECK(has(result.err, "scrutineer: the cached result " + entry + " is ignored: "));
    CHECK_MESSAGE(has(result.err, unfit.reason), result.err);
    CHECK_FALSE(has(result.out, "from the cache"));
    const bool is_replaced = unfit.what != "folder";
    CHECK(has(run_bounded(words).out, "from the cache") == is_replaced);
  }
}

TEST_CASE("input: whatever stands for a file of a checkpoint is refused") {
  for (const std::string name : {"checkpoint.json", "states", "lock"}) {
    for (const Unfit& unfit : unfit_files) {
      if (name == "lock" && unfit.what != "folder" && unfit.what != "pipe") continue;
      if (name == "states" && unfit.what == "large") continue;  // more than counts is overwritten
      CAPTURE(name);
      CAPTURE(unfit.what);
      const TemporaryFolder folder;
      const std::string job = folder.path() + "/job";
      REQUIRE(
          run_bounded("check raft --servers 4 --max-states 50 --checkpoint " + job).exit_status ==
          2);
      place(unfit.what, job + "/" + name);
      const ProgramResult result = run_bounded("resume " + job + " --max-states none");
      CHECK(result.exit_status == 65);
      CHECK(result.out.empty());
      CHECK_MESSAGE(result.err.starts_with("scrutineer: " + job), result.err);
    }
  }
}

}  // namespace scrutineer::test
