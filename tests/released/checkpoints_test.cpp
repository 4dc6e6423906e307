// Checkpoints of the released commits end with the result of a search that was never interrupted.
#include <doctest/doctest.h>

#include "tests/cli/running_program.h"
#include "tests/released/stored_job.h"
#include "tests/skipping.h"

namespace scrutineer::test {
namespace {

const std::string slow_settling =
    "settle raft --property leader_eventually --fairness delivery,quiet";
const std::vector<StoredJob> jobs_of_both = {{"job", "check raft --no-reduction", 524'589},
                                             {"job-reduced", "check raft --servers 5", 4081}};
const std::vector<StoredJob> jobs_of_format_2 = {
    {"job-lua", "check log.lua", 302'846},
    {"job-crlf", "check crlf.lua --servers 4 --no-reduction", 72},
    {"job-log", "check raft --set max_entries=1", 9169},
    {"job-question", "check raft --holds a.up --property election_safety --set pre_vote=true",
     3544},
    {"job-vacuous", "check raft --holds a.up --property no_false_term_alarm", 161},
    {"job-step", "check vote-twice --continue", 570},
    {"job-lease", "check raft --set mitigations.leases=true --property lease_exclusive", 1613},
    {"job-relative", "check raft --set terms=relative", 1500},
    {"job-bully", "check bully --set timeouts=suspect --set max_crashes=1", 2183},
    {"job-ranks", "check raft --servers 4", 654},
    {"job-possible", "possible raft --set max_crashes=1", 420}};
const std::vector<StoredJob> jobs_with_steps = {{"job-settle", "settle raft --set max_cuts=1", 728},
                                                {"job-settle-slow", slow_settling, 5868}};
const StoredJob shuffled_job = {"job-shuffled", "check raft --servers 4", 654};

}  // namespace

TEST_CASE("released: checkpoints of format 2 go on from where they were") {
  const ReleasedCopy copy("a373ca1");
  for (const auto* jobs : {&jobs_of_both, &jobs_of_format_2, &jobs_with_steps}) {
    for (const StoredJob& job : *jobs)
      CHECK_MESSAGE((goes_on(copy, job) || !has_released_tables), job.folder);
  }
}

// The checkpoints of programs in Python are in `programs_slow_test.cpp`.
TEST_CASE("released: the checkpoints from de478f2 on go on") {
  std::vector<StoredJob> jobs = jobs_of_both;
  jobs.push_back({"job-lua", "check log.lua", 302'846});
  for (const char* commit : {"de478f2", "0840cc01", "2210e3a5", "62484681"}) {
    const ReleasedCopy copy(commit);
    for (const StoredJob& job : jobs)
      CHECK_MESSAGE((goes_on(copy, job) || !has_released_tables), commit << "/" << job.folder);
  }
}

TEST_CASE("released: the checkpoint of a package in Go is searched again, and still holds") {
  if (!has_tool("go")) return;
  for (const char* commit : {"0840cc01", "2210e3a5"}) {
    const ReleasedCopy copy(commit);
    CHECK_FALSE(goes_on(copy, {"job-go", "check", 1627, " --go correct"}));
    CHECK(parse_json(read_file(copy.path("result"))).at("verdict") == "holds");
  }
}

TEST_CASE("released: checkpoints of format 1, or with other tables, are searched again") {
  const ReleasedCopy first("007122b");
  for (const StoredJob& job : jobs_of_both) CHECK_FALSE(goes_on(first, job));
  const ReleasedCopy second("a373ca1");
  CHECK_FALSE(goes_on(second, shuffled_job));
  CHECK_FALSE(goes_on(second, {"job-settle-shuffled", slow_settling, 5868}));
}

TEST_CASE("released: the old files stay until a new checkpoint is whole") {
  for (const auto& [commit, name] : {std::pair{"007122b", "job"}, {"a373ca1", "job-shuffled"}}) {
    const ReleasedCopy copy(commit);
    const std::string job = name;
    const auto files = [&] {
      return read_file(copy.path(job + "/checkpoint.json")) + read_file(copy.path(job + "/states"));
    };
    const std::string before = files();
    // With a folder of this name, no new manifest can be written.
    std::filesystem::create_directory(copy.path(job + "/checkpoint.json.tmp"));
    CHECK(copy.run("scrutineer resume " + job).exit_status == 2);
    CHECK(files() == before);
    std::filesystem::remove(copy.path(job + "/checkpoint.json.tmp"));
    CHECK(has(copy.run("scrutineer resume " + job).err, "searched again"));
    CHECK(names_in(copy.path(job)) == std::set<std::string>{"checkpoint.json", "lock", "states-b"});
    const ProgramResult last = copy.run("scrutineer resume --quiet --max-states none " + job);
    CHECK(last.exit_status == 0);
    CHECK(last.err.empty());
  }
}

TEST_CASE("released: a kill while a job is searched again loses nothing") {
  for (const double seconds : {0.0, 0.02, 0.04, 0.07, 0.1, 0.2}) {
    CAPTURE(seconds);
    const ReleasedCopy copy("007122b");
    const TemporaryFolder output;
    RunningProgram program(output,
                           "resume --max-states none --checkpoint-every 5ms " + copy.path("job"));
    program.wait_until_told(60);
    program.wait_until_worked(seconds);
    program.send(SIGKILL);
    (void)program.wait(60);
    const ProgramResult resumed = copy.run("scrutineer resume job --max-states none --json -");
    CHECK(resumed.exit_status == 0);
    CHECK(parse_json(resumed.out).at("distinct") == 524'589);
  }
}

TEST_CASE("released: a checkpoint of a protocol file that has changed is refused") {
  const ReleasedCopy copy("a373ca1");
  for (const char* change : {"echo '-- more' >>log.lua && scrutineer resume job-lua",
                             "echo '-- more' >>crlf.lua && scrutineer resume job-crlf"}) {
    const ProgramResult refused = copy.run(change);
    CHECK(refused.exit_status == 65);
    CHECK(has(refused.err, ".lua has changed since"));
  }
}

// Checkpoints of a373ca1 have no digest of their tables, so the program trusts that they have those
// of today. If this fails, that trust is wrong: see `cli/files/checkpoint_folder.h`.
TEST_CASE("released: the models have the tables that they had" *
          doctest::test_suite("unsanitized")) {
  const ReleasedCopy copy("a373ca1");
  copy.unpack_documents();
  const std::vector<std::string> lines = lines_of(read_file(copy.path("tables.txt")));
  REQUIRE(lines.size() > 30);
  for (const std::string& line : lines) {
    INFO(line);
    const std::size_t space = line.find(' ');
    (void)copy.run("rm -r job; scrutineer check --no-reduction --max-states 1 --checkpoint job" +
                   line.substr(space));
    const auto manifest = parse_json(read_file(copy.path("job/checkpoint.json")));
    if (has_released_tables) CHECK(manifest.at("subject").at("tables") == line.substr(0, space));
  }
  if (!has_released_tables) report_skipped("this build shuffles its tables");
}

}  // namespace scrutineer::test
