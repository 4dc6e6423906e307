// What a cached result or a checkpoint may be taken for: the answer of the same program to the same
// question, whoever asked first.
#include <doctest/doctest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <optional>

#include "tests/cli/json_run.h"

namespace scrutineer::test {
namespace {

namespace fs = std::filesystem;

// The lines of a suite's runs without what tells of the cache and of times.
std::string verdicts_of(const ProgramResult& result) {
  std::string text;
  for (const std::string& line : lines_of(result.out)) {
    const std::size_t costs = line.find("  (");
    text += line.substr(0, costs) + "\n";
    if (line.empty()) break;
  }
  return text;
}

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
  std::string bytes = read_file(SCRUTINEER_PROGRAM);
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

TEST_CASE("cache: what can follow is known again, with its traces; and a baseline knows its bugs") {
  const TemporaryFolder folder;
  const std::string file = SCRUTINEER_SOURCE_DIR "/examples/protocols/pre-vote.lua";
  const std::string suite = folder.write("future.toml", R"(
[[run]]
name = "way"
servers = 2
properties = ["always possible: led"]
[[run]]
name = "no way"
protocol = ")" + file + R"("
properties = ["always possible"]
guards = { ask_again = false }
[[run]]
name = "no end"
properties = ["settles"]
cut = "links"
max_cuts = 2
[questions.led]
reaches = "a.role == 'leader'"
sentence = "somebody leads"
)");
  const std::string cached = "suite " + suite + " --cache " + folder.path() + "/cache --json ";
  const auto results = [&](const std::string& name, const std::string& more) {
    const std::string json = folder.path() + "/" + name;
    const ProgramResult result = run_line(cached + json + more);
    CHECK_MESSAGE(result.err.find("ignored") == std::string::npos, result.err);
    return std::pair(result, parse_json(read_file(json)));
  };
  const auto [searched, first] = results("first.json", "");
  const auto [recalled, second] = results("second.json", "");
  CHECK(searched.exit_status == 3);
  CHECK(recalled.exit_status == 3);
  CHECK(verdicts_of(recalled) == verdicts_of(searched));
  REQUIRE(first.at("runs").size() == 3);
  for (std::size_t k = 0; k < 3; ++k) {
    CAPTURE(k);
    CHECK(first.at("runs")[k].at("is_cached") == false);
    CHECK(second.at("runs")[k].at("is_cached") == true);
    const auto& one = first.at("runs")[k].at("result").at("properties");
    CHECK(one == second.at("runs")[k].at("result").at("properties"));
    CHECK(first.at("runs")[k].at("bugs") == second.at("runs")[k].at("bugs"));
  }
  // Another question is not answered with it.
  const std::string other = folder.write("other.toml",
                                         "[[run]]\nname = 'other'\nservers = 2\n"
                                         "properties = ['possible without repairs']\n");
  CHECK(run_line("suite " + other + " --cache " + folder.path() + "/cache").exit_status == 0);

  const std::string known = " --baseline " + folder.path() + "/known.txt";
  CHECK(results("third.json", known + " --update-baseline").first.exit_status == 3);
  for (const char* more : {"", " --no-cache"}) {
    CAPTURE(more);
    CHECK(run_line("suite " + suite + " --quiet" + known + more).exit_status == 0);
  }
}

TEST_CASE("cache: whether a budget suffices does not depend on who asked first") {
  const std::string free = "[[run]]\nname = 'free'\n";
  for (const std::string budget :
       {"states = 1", "states = 5", "states = 160", "states = 161", "states = 1000000",
        "memory = '1K'", "memory = '1G'", "time = '1h'"}) {
    for (const std::string verdict : {"holds", "incomplete"}) {
      CAPTURE(budget);
      CAPTURE(verdict);
      const TemporaryFolder folder;
      const std::string bounded = "[[run]]\nname = 'bounded'\nbudget = { " + budget +
                                  " }\nexpect = { verdict = '" + verdict + "' }\n";
      const std::string alone = folder.write("alone.toml", bounded);
      const std::string both = folder.write("both.toml", free + bounded);
      const ProgramResult searched = run_line("suite --no-cache " + alone);
      const std::string cache = " --cache " + folder.path() + "/cache";
      REQUIRE(run_line("suite " + folder.write("free.toml", free) + cache).exit_status == 0);
      for (int k = 0; k < 2; ++k) {
        const ProgramResult cached = run_line("suite " + alone + cache);
        CHECK(cached.exit_status == searched.exit_status);
        CHECK(verdicts_of(cached) == verdicts_of(searched));
        CHECK(run_line("suite " + both + cache).exit_status == searched.exit_status);
      }
    }
  }
}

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
