// A deadline or a signal ends `scrutineer suite`.
#include <doctest/doctest.h>

#include <csignal>
#include <filesystem>

#include "tests/cli/running_program.h"

namespace scrutineer::test {
namespace {

namespace fs = std::filesystem;

const std::string holds = "[[run]]\nallow = ['max_term']\n";
// Larger than any test waits for.
const std::string endless =
    "[[run]]\nname = 'endless'\nservers = 5\nmax_term = 3\nnetwork = 'at-most-once'\n"
    "reductions = 'none'\n";

// `scrutineer suite` on a file with this text, within this process, without a cache.
ProgramResult suite(const std::string& text, const std::string& more = "--no-cache") {
  const TemporaryFolder folder;
  return run_line("suite " + folder.write("gate.toml", text) + " " + more);
}

std::size_t files_in(const std::string& folder) {
  if (!fs::exists(folder)) return 0;
  return static_cast<std::size_t>(
      std::distance(fs::directory_iterator(folder), fs::directory_iterator()));
}

}  // namespace

TEST_CASE("suite: after the deadline every run has a verdict, and the status is 2") {
  const auto result = suite(holds + endless + endless + "network = 'duplicating'\n", "--list");
  CHECK(result.exit_status == 65);  // two of one name
  std::string second = endless;
  second.replace(second.find("endless"), 7, "another");
  const std::string time = is_sanitized ? "10s" : "1s";
  const auto ended = suite(holds + endless + second, "--no-cache --deadline " + time);
  CHECK(ended.exit_status == 2);
  CHECK(has(ended.out, "passed       raft "));
  CHECK(has(ended.out, "      the deadline passed before it finished\n"));
  CHECK(has(ended.out, "not decided  another"));
  CHECK(ended.out.ends_with("NOT DECIDED\n"));
}

TEST_CASE("suite: a signal ends it with every run's verdict and every report") {
  for (const auto& [number, status] : {std::pair(SIGINT, 130), std::pair(SIGTERM, 143)}) {
    const TemporaryFolder folder;
    std::string second = endless;
    second.replace(second.find("endless"), 7, "another");
    const std::string gate = folder.write("gate.toml", holds + endless + second);
    RunningProgram program(folder, "suite " + gate + " --no-cache --jobs 1 --json " +
                                       folder.path() + "/r.json --junit " + folder.path() +
                                       "/j.xml");
    program.wait_until_caught(SIGTERM);
    program.wait_until_written("passed", 600);
    program.wait_until_worked(is_sanitized ? 5 : 0.5);  // nothing shows that a run has begun
    program.send(number);
    const auto result = program.wait(is_sanitized ? 120 : 20);
    CHECK(result.exit_status == status);
    CHECK(result.out.ends_with("NOT DECIDED\n"));
    const auto json = parse_json(read_file(folder.path() + "/r.json"));
    CHECK(json["runs"][0]["status"] == "passed");
    CHECK(json["runs"][1]["reason"] == "interrupted before it finished");
    CHECK(json["runs"][2]["status"] == "not decided");
    CHECK(read_file(folder.path() + "/j.xml").ends_with("</testsuites>\n"));
    CHECK(files_in(folder.path()) == 5);
  }
}

}  // namespace scrutineer::test
