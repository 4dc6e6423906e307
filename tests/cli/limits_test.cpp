// An exhausted address space never crashes a search, and no limit hides a violation.
#include <doctest/doctest.h>

#include <filesystem>

#include "tests/cli/json_run.h"
#include "tests/paths.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

// The program under a limit on the address space, in KiB.
ProgramResult run_limited_to(int kib, const std::string& words) {
  return run_shell("ulimit -v " + std::to_string(kib) + " && timeout 120 '" +
                   test_paths::program() + "' " + words);
}

// The address space in which the program just starts, in KiB. It depends on the system's libraries.
int kib_to_start() {
  static const int least = [] {
    int too_few = 0;
    int enough = 1 << 20;
    REQUIRE(run_limited_to(enough, "--version").exit_status == 0);
    while (enough - too_few > 64) {
      const int middle = (too_few + enough) / 2;
      (run_limited_to(middle, "--version").exit_status == 0 ? enough : too_few) = middle;
    }
    return enough;
  }();
  return least;
}

// A check that has `kib` more address space than the program needs to start.
ProgramResult run_in_address_space(int kib, const std::string& words, const std::string& json) {
  return run_limited_to(kib_to_start() + kib, words + " --json '" + json + "'");
}

}  // namespace

TEST_CASE("cli: an address space that is used up ends the search as incomplete" *
          doctest::test_suite("unsanitized")) {
  const TemporaryFolder folder;
  const std::string file = folder.path() + "/result.json";
  for (const int kib : {44000, 184000, 484000}) {
    for (const std::string threads : {"1", "2"}) {
      if (kib > 44000 && !runs_all()) continue;
      CAPTURE(kib);
      CAPTURE(threads);
      const ProgramResult result =
          run_in_address_space(kib, big + " --quiet --threads " + threads, file);
      CHECK(result.exit_status == 2);
      CHECK(result.err.empty());
      CHECK(has(result.out, "INCOMPLETE: memory ran out; nothing is proved"));
      const auto json = parse_json(read_file(file));
      CHECK(json.at("limits").at("reached") == "memory");
      CHECK(json.at("distinct") > 1000);
      std::filesystem::remove(file);
    }
  }
}

TEST_CASE("cli: threads that cannot be started for want of memory do not crash the program" *
          doctest::test_suite("unsanitized")) {
  const TemporaryFolder folder;
  const std::string file = folder.path() + "/result.json";
  for (const std::string threads : {"2", "16", "64"}) {
    for (const int kib : {8000, 184000}) {
      CAPTURE(kib);
      CAPTURE(threads);
      const ProgramResult result =
          run_in_address_space(kib, big + " --quiet --threads " + threads, file);
      CHECK(result.exit_status == 2);
      CHECK(has(result.out, "INCOMPLETE: memory ran out; nothing is proved"));
      CHECK(std::filesystem::exists(file));
      std::filesystem::remove(file);
    }
  }
}

TEST_CASE("cli: the search ends wherever the address space runs out while threads start" *
          doctest::test_suite("unsanitized")) {
  const TemporaryFolder folder;
  for (int kib = 5000; kib <= 26000; kib += 500) {
    CAPTURE(kib);
    const std::string words = big + " --quiet --threads 2";
    REQUIRE(run_in_address_space(kib, words, folder.path() + "/result.json").exit_status == 2);
  }
}

TEST_CASE("cli: memory that runs out while the graph is drawn does not cost the report" *
          doctest::test_suite("unsanitized")) {
  const TemporaryFolder folder;
  const std::string file = folder.path() + "/result.json";
  const ProgramResult result = run_in_address_space(
      84000,
      big + " --quiet --threads 1 --graph-states 1M --graph " + folder.path() + "/states.dot",
      file);
  // 74 where the drawing found no room: it was asked for and is not there.
  const bool is_told = result.exit_status == 2 || result.exit_status == 74;
  CHECK(is_told);
  CHECK(has(result.out, "INCOMPLETE: memory ran out; nothing is proved"));
  REQUIRE(std::filesystem::exists(file));
  CHECK(parse_json(read_file(file)).at("verdict") == "incomplete");
}

TEST_CASE("cli: a violation wins over every limit") {
  const std::string endless = "split-brain --servers 5 --max-term 3 --continue ";
  for (const auto& [limit, reached] :
       std::vector<std::pair<std::string, std::string>>{{"--max-states 5000", "states"},
                                                        {"--max-memory 3M", "memory"},
                                                        {"--time-limit ", "time"}}) {
    const auto& limit_here = limit;
    CAPTURE(limit_here);
    const bool is_time = reached == "time";
    ProgramResult result;
    raise_time_limit(200, [&](int milliseconds) {
      const std::string time = is_time ? std::to_string(milliseconds) + "ms" : "";
      result = run_line("check " + endless + limit_here + time + " --quiet --json -");
      return !is_time || parse_json(result.out).at("depth") > 2;
    });
    CHECK(result.exit_status == 1);
    CHECK(result.err.starts_with("VIOLATED: election_safety in 2 steps"));
    const auto json = parse_json(result.out);
    CHECK(json.at("verdict") == "violated");
    CHECK(json.at("limits").at("reached") == reached);
    CHECK(property_in(json, "election_safety").at("length") == 2);
    CHECK(property_in(json, "vote_once").at("verdict") == "undecided");
  }
  // The limit reached within the very level of the violation.
  const auto json = check_json("write-up-fix --no-reduction --max-states 2000");
  CHECK(json.at("distinct") == 2000);
  CHECK(json.at("verdict") == "violated");
  CHECK(json.at("limits").at("reached") == "states");
  CHECK(property_in(json, "election_safety").at("length") == 6);
  // The limit reached before: nothing was found, nothing is claimed.
  CHECK(check_json("write-up-fix --no-reduction --max-states 50").at("verdict") == "incomplete");
}

TEST_CASE("cli: a violation wins over an address space that is used up" *
          doctest::test_suite("unsanitized")) {
  const TemporaryFolder folder;
  const std::string file = folder.path() + "/result.json";
  const ProgramResult result = run_in_address_space(
      134000,
      "check split-brain --servers 5 --max-term 3 --set network=at-most-once --continue --quiet "
      "--threads 2",
      file);
  CHECK(result.exit_status == 1);
  CHECK(has(result.out, "VIOLATED: election_safety in 2 steps"));
  CHECK(has(result.out, "(memory ran out)"));
  CHECK(parse_json(read_file(file)).at("limits").at("reached") == "memory");
}

}  // namespace scrutineer::test
