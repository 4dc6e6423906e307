// Checkpoints of the released commits end with the result of a search that was never interrupted.
#include <doctest/doctest.h>

#include "tests/cli/running_program.h"
#include "tests/released/released_copy.h"
#include "tests/skipping.h"

namespace scrutineer::test {
namespace {

#if defined(SCRUTINEER_SHUFFLED) && SCRUTINEER_SHUFFLED
constexpr bool has_released_tables = false;
#else
constexpr bool has_released_tables = true;
#endif

struct StoredJob {
  std::string folder;
  std::string command;  // that began it
  std::uint64_t distinct;
  std::string program = {};  // the option that names its node program
};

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

// Resumes the job to its end, and returns whether it went on from its states.
bool goes_on(const ReleasedCopy& copy, const StoredJob& job, const std::string& launcher = "") {
  INFO(job.folder);
  const std::string results = " --quiet --json result";
  const ProgramResult whole = copy.run("scrutineer " + job.command + job.program + results);
  const std::string expected = read_file(copy.path("result"));
  const ProgramResult resumed = copy.run("rm result && " + launcher + "scrutineer resume " +
                                         job.folder + job.program + " --max-states none" + results);
  REQUIRE_MESSAGE(resumed.exit_status == whole.exit_status, resumed.err);
  auto one = parse_json(read_file(copy.path("result")));
  auto other = parse_json(expected);
  CHECK(one.at("distinct") == job.distinct);
  for (const char* member : {"verdict", "stop", "generated", "depth", "actions", "reductions"})
    CHECK(one.at(member) == other.at(member));
  CHECK(one.at("properties").size() == other.at("properties").size());
  for (auto* result : {&one, &other}) {
    for (auto& property : result->at("properties")) {
      if (property.contains("future")) property["future"].erase("seconds");
    }
  }
  CHECK(one.at("properties") == other.at("properties"));
  CHECK(one["remarks"] == other["remarks"]);
  const bool has_old_states = std::filesystem::exists(copy.path(job.folder + "/states"));
  CHECK(has(resumed.err, "the stored check is searched again\n") == !has_old_states);
  return has_old_states;
}

}  // namespace

TEST_CASE("released: checkpoints of format 2 go on from where they were") {
  const ReleasedCopy copy("a373ca1");
  for (const auto* jobs : {&jobs_of_both, &jobs_of_format_2, &jobs_with_steps}) {
    for (const StoredJob& job : *jobs)
      CHECK_MESSAGE((goes_on(copy, job) || !has_released_tables), job.folder);
  }
}

TEST_CASE("released: the checkpoints of de478f2 go on, also that of a node program") {
  const ReleasedCopy copy("de478f2");
  std::vector<StoredJob> jobs = jobs_of_both;
  jobs.push_back({"job-lua", "check log.lua", 302846});
  if (has_tool("python3")) {
    jobs.push_back(
        {"job-node", "check --max-term 3 --set max_crashes=1", 2114, " --node 'python3 node.py'"});
  }
  for (const StoredJob& job : jobs)
    CHECK_MESSAGE((goes_on(copy, job) || !has_released_tables), job.folder);
}

TEST_CASE("released: checkpoints of format 1, or with other tables, are searched again") {
  const ReleasedCopy first("007122b");
  for (const StoredJob& job : jobs_of_both) CHECK_FALSE(goes_on(first, job));
  const ReleasedCopy second("a373ca1");
  CHECK_FALSE(goes_on(second, shuffled_job));
  CHECK_FALSE(goes_on(second, {"job-settle-shuffled", slow_settling, 5868}));
}

TEST_CASE("released: several ranks go on from a checkpoint, or search it again" *
          doctest::test_suite("unsanitized")) {
#ifdef SCRUTINEER_MPI_FOLDER
  const std::string launcher = "timeout 300 mpirun -n 2 ";
  const ReleasedCopy copy("a373ca1", SCRUTINEER_MPI_FOLDER);
  CHECK(goes_on(copy, jobs_of_both.front()) == has_released_tables);
  CHECK(goes_on(copy, jobs_of_both.back(), launcher) == has_released_tables);
  CHECK(goes_on(copy, {"job-ranks", "check raft --servers 4", 654}, launcher) ==
        has_released_tables);
  CHECK(goes_on(copy, jobs_of_format_2.back(), launcher) == has_released_tables);
  CHECK_FALSE(goes_on(copy, shuffled_job, launcher));
  CHECK_FALSE(
      goes_on(ReleasedCopy("007122b", SCRUTINEER_MPI_FOLDER), jobs_of_both.back(), launcher));
#else
  report_missing("MPI");
#endif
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
