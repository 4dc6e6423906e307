// Checkpoints of a program that is still running or was killed, and checkpoints of other builds.
#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <set>

#include "cli/files/checkpoint_folder.h"
#include "tests/cli/running_program.h"

namespace scrutineer::test {
namespace {

namespace fs = std::filesystem;

// The JSON result of a line, without its costs.
std::string result_of(const std::string& line) {
  const ProgramResult result = run_line(line + " --quiet --json -");
  REQUIRE_MESSAGE(!result.out.empty(), line << ": " << result.err);
  return without_costs(result.out);
}

}  // namespace

// Twenty moments of each signal are in kill_slow_test.cpp.
TEST_CASE("cli: a check that was killed is resumed to the result of one that was not") {
  const std::string words =
      "raft --servers 4 --max-term 1 --set network=at-most-once --no-reduction";
  const ProgramResult whole = run_scrutineer("check " + words + " --quiet --json -");
  REQUIRE(whole.exit_status == 0);
  for (const double seconds : {0.005, 0.06, 0.2}) {
    CAPTURE(seconds);
    const TemporaryFolder folder;
    const std::string job = folder.path() + "/job";
    RunningProgram program(folder, "check " + words +
                                       " --quiet --checkpoint-every 20ms "
                                       "--checkpoint " +
                                       job);
    program.wait_until_worked(seconds);
    program.send(SIGKILL);
    (void)program.wait(60);
    const bool is_begun = fs::exists(job + "/checkpoint.json");
    const ProgramResult resumed =
        run_scrutineer((is_begun ? "resume " + job : "check " + words) + " --quiet --json -");
    CHECK(resumed.exit_status == 0);
    CHECK(without_costs(resumed.out) == without_costs(whole.out));
  }
}

TEST_CASE("cli: another build goes on from a checkpoint, unless the model has other tables") {
  const TemporaryFolder folder;
  const std::string job = folder.path() + "/job";
  // The tests' own executable writes it, the program reads it: two builds of one version.
  REQUIRE(run_line("check raft --quiet --max-states 50 --checkpoint " + job).exit_status == 2);
  const ProgramResult resumed = run_scrutineer("resume " + job + " --quiet --max-states 100");
  CHECK(resumed.exit_status == 2);
  CHECK(resumed.err.empty());
  for (const char* states : {"states-b", "states"}) {
    CheckpointManifest manifest = manifest_of(read_file(job + "/checkpoint.json"));
    manifest.subject.insert(manifest.subject.find(R"("tables":")") + 10, "0");
    std::ofstream(job + "/checkpoint.json", std::ios::binary) << manifest_text(manifest);
    CHECK(run_scrutineer("resume " + job + " --quiet").err ==
          "scrutineer: the states in " + job +
              " cannot be used: the tables of the model have changed; the stored check is searched "
              "again\n");
    CHECK(names_in(job) == std::set<std::string>{"checkpoint.json", "lock", states});
    CHECK(run_scrutineer("resume " + job + " --quiet").err.empty());
  }
  CHECK(result_of("resume " + job + " --max-states none") == result_of("check raft"));
}

TEST_CASE("cli: a stored check loses a reduction that is not sound for it, and begins again") {
  const TemporaryFolder folder;
  const std::string job = folder.path() + "/job";
  const std::string target = "raft --max-term 1 --set mitigations.max_removals=1";
  REQUIRE(run_line("check " + target + " --no-reduction --max-states 50 --checkpoint " + job)
              .exit_status == 2);
  CheckpointManifest manifest = manifest_of(read_file(job + "/checkpoint.json"));
  manifest.subject.insert(manifest.subject.find(R"("reductions":[)") + 14, R"("symmetry")");
  std::ofstream(job + "/checkpoint.json", std::ios::binary) << manifest_text(manifest);
  const ProgramResult resumed = run_line("resume " + job + " --max-states none --quiet --json -");
  CHECK(has(resumed.err, "they rest on a reduction that this program does not use"));
  CHECK(parse_json(resumed.out).at("distinct") ==
        check_json(target + " --no-reduction").at("distinct"));
}

TEST_CASE("cli: a checkpoint of a check that this program does not know is refused") {
  const TemporaryFolder folder;
  const std::string own = R"({"model":)";
  for (const auto& [subject, reason] : std::vector<std::pair<std::string, std::string>>{
           {"{}", "/checkpoint.json does not describe a check that can be resumed: "},
           {own + "1}",
            "/checkpoint.json does not describe a check that can be resumed: model is 1;"},
           {own + R"("paxos"})", "model is \"paxos\"; accepted: a protocol"}}) {
    const std::string job = folder.path() + "/" + std::to_string(subject.size());
    {
      (void)Checkpoint::begin(job, subject);
    }
    const ProgramResult result = run_line("resume " + job);
    CHECK(result.exit_status == 65);
    CHECK_MESSAGE(has(result.err, reason), result.err);
    // Whoever begins there is told that it is taken.
    CHECK(run_line("check raft --checkpoint " + job).exit_status == 65);
  }
}

TEST_CASE("cli: two programs do not work in one folder") {
  const TemporaryFolder folder;
  const std::string job = folder.path() + "/job";
  RunningProgram program(folder, big + " --quiet --checkpoint " + job);
  program.wait_until_caught(SIGTERM);
  REQUIRE(within(600, [&] { return fs::exists(job + "/checkpoint.json"); }));
  for (const std::string& line : {"resume " + job, big + " --checkpoint " + job}) {
    const ProgramResult result = run_line(line);
    CHECK(result.exit_status == 65);
    CHECK(has(result.err, job + " is in use by another process; "));
  }
  program.send(SIGTERM);
  CHECK(program.wait(is_sanitized ? 120 : 20).exit_status == 143);
  CHECK(run_scrutineer("resume " + job + " --quiet --time-limit 100ms").exit_status == 2);
}

TEST_CASE("cli: a folder that is deleted or moved meanwhile is told as such, not as intact") {
  for (const bool is_moved : {false, true}) {
    CAPTURE(is_moved);
    const TemporaryFolder folder;
    const std::string job = folder.path() + "/job";
    RunningProgram program(folder, big + " --checkpoint-every 50ms --checkpoint " + job);
    program.wait_until_caught(SIGTERM);
    REQUIRE(within(600, [&] { return fs::exists(job + "/states"); }));
    if (is_moved) {
      fs::rename(job, job + "-moved");
    } else {
      // Again if a file was made in it meanwhile.
      for (std::error_code error; fs::exists(job);) fs::remove_all(job, error);
    }
    // A second check in a folder of the same name keeps what is its own.
    const std::string other = "check raft --quiet --max-states 50 --checkpoint " + job;
    REQUIRE(run_scrutineer(other).exit_status == 2);
    const std::string manifest = read_file(job + "/checkpoint.json");
    if (!is_moved) program.wait_until_told("no checkpoint was written");
    program.send(SIGTERM);
    const ProgramResult result = program.wait(is_sanitized ? 120 : 20);
    CHECK(result.exit_status == 143);
    CHECK(read_file(job + "/checkpoint.json") == manifest);
    CHECK_FALSE(has(result.err, "intact"));
    if (is_moved) {
      CHECK(result.err.empty());
      CHECK(has(result.out, "; to go on: scrutineer resume " + job + "-moved\n"));
      CHECK(run_scrutineer("resume " + job + "-moved --quiet --time-limit 1ms").exit_status == 2);
    } else {
      CHECK(has(result.err, "scrutineer: warning: no checkpoint was written to " + job +
                                ": its files were deleted or replaced\n"));
      CHECK(has(result.out, "\ncheckpoint  " + job + " is lost: its files were deleted or "));
      CHECK_FALSE(has(result.out, "to go on"));
    }
  }
}

}  // namespace scrutineer::test
