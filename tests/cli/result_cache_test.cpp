// The cache knows its program by the build ID. These cases change that ID in a copy.
#include <doctest/doctest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <optional>

#include "tests/cli/json_run.h"
#include "tests/paths.h"

namespace scrutineer::test {
namespace {

namespace fs = std::filesystem;

// The place of the build ID in a program's bytes: behind the head of its note, whose name is GNU,
// whose type is 3 and whose description has 20 bytes.
std::size_t build_id_place(const std::string& program) {
  const std::string head("\x04\0\0\0\x14\0\0\0\x03\0\0\0GNU\0", 16);
  const std::size_t place = program.find(head);
  REQUIRE(place != std::string::npos);
  return place + head.size();
}

// A copy of the program under test: with its build ID, another one or none. Nobody may read it.
std::string copy_of_program(const TemporaryFolder& folder, const std::string& name,
                            std::optional<char> id_begin, bool has_id = true) {
  std::string bytes = read_file(test_paths::program());
  const std::size_t place = build_id_place(bytes);
  if (id_begin) bytes[place] = *id_begin;
  if (!has_id) bytes[place - 8] = '\x7f';  // a note of another type
  const std::string path = folder.write(name, bytes);
  REQUIRE(chmod(path.c_str(), 0111) == 0);
  return path;
}

// Runs it as a user who may execute but not read it: the superuser may read everything.
ProgramResult run_unread(const std::string& program, const std::string& words) {
  const std::string other = "setpriv --reuid 65534 --regid 65534 --clear-groups ";
  return run_shell((geteuid() == 0 ? other : "") + "'" + program + "' " + words);
}

}  // namespace

// A sanitizer has to read the program.
TEST_CASE("cache: a program that cannot read its own file still knows what is its own" *
          doctest::test_suite("unsanitized")) {
  const TemporaryFolder folder;
  REQUIRE(chmod(folder.path().c_str(), 0777) == 0);
  const std::string one = copy_of_program(folder, "one", 'a');
  const std::string other = copy_of_program(folder, "other", 'b');
  const std::string gate = folder.write("gate.toml", "[[run]]\n");
  const std::string suite = "suite " + gate + " --cache " + folder.path() + "/cache";
  CHECK_FALSE(has(run_unread(one, suite).out, "from the cache"));
  CHECK(has(run_unread(one, suite).out, "from the cache"));
  CHECK_FALSE(has(run_unread(other, suite).out, "from the cache"));
  const std::string job = folder.path() + "/job";
  REQUIRE(run_unread(one, "check raft --max-states 9 --checkpoint " + job).exit_status == 2);
  CHECK(run_unread(other, "resume " + job + " --max-states none").exit_status == 0);
}

TEST_CASE("cache: a program without an identity has no cache, and says so; it has checkpoints" *
          doctest::test_suite("unsanitized")) {
  const TemporaryFolder folder;
  REQUIRE(chmod(folder.path().c_str(), 0777) == 0);
  const std::string program = copy_of_program(folder, "nobody", std::nullopt, false);
  const std::string gate = folder.write("gate.toml", "[[run]]\n");
  const std::string suite = "suite " + gate + " --cache " + folder.path() + "/cache";
  for (int k = 0; k < 2; ++k) {
    const ProgramResult result = run_unread(program, suite);
    CHECK(result.exit_status == 0);
    CHECK(has(result.err, "scrutineer: results are not cached: this program has no build ID"));
    CHECK_FALSE(has(result.out, "from the cache"));
  }
  CHECK_FALSE(fs::exists(folder.path() + "/cache"));
  CHECK(run_unread(program, "suite " + gate + " --no-cache").err.empty());
  const std::string job = folder.path() + "/job";
  CHECK(run_unread(program, "check raft --max-states 9 --checkpoint " + job).exit_status == 2);
  const ProgramResult resumed = run_unread(program, "resume " + job + " --max-states none");
  CHECK(resumed.exit_status == 0);
  CHECK(resumed.err.empty());
}

}  // namespace scrutineer::test
