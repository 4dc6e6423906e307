// Searches with checkpoints, ended from outside at random moments: SIGINT and SIGTERM leave a
// report and a checkpoint, SIGKILL a checkpoint, none of them anything half-written; and what is
// resumed ends as what was never ended. Checkpoints come every 30 ms.
#include <doctest/doctest.h>
#include <sys/times.h>

#include <chrono>
#include <filesystem>
#include <random>
#include <set>

#include "tests/cli/running_program.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

namespace fs = std::filesystem;

constexpr double patience = is_sanitized ? 600 : 60;
const int moments = sized(6, 10);

struct Job {
  std::string words;
  std::uint64_t distinct;
};
// The witness is met on the way. The first takes under a second with its checkpoints, the other one
// several seconds.
const Job short_job = {
    "raft --servers 4 --max-term 1 --set network=at-most-once --no-reduction "
    "--property election_safety --property leader_elected",
    712'976};
const Job long_job = {
    "raft --set network=at-most-once --no-reduction --property election_safety "
    "--property leader_elected",
    7'547'303};
const Job* const job_now = sized(&short_job, &long_job);

// The result of the whole search, and the processor time that it takes with checkpoints.
struct Whole {
  std::string result;
  double seconds = 0;
};

// The processor time of all programs that have ended.
double children_seconds() {
  tms used{};
  times(&used);
  return static_cast<double>(used.tms_cutime + used.tms_cstime) /
         static_cast<double>(sysconf(_SC_CLK_TCK));
}

const Whole& whole() {
  static const Whole known = [] {
    const TemporaryFolder folder;
    const std::string json = folder.path() + "/result.json";
    const double begin = children_seconds();
    const ProgramResult result = run_scrutineer("check " + job_now->words +
                                                " --quiet --checkpoint-every 30ms --checkpoint " +
                                                folder.path() + "/job --json " + json);
    REQUIRE(result.exit_status == 0);
    REQUIRE(parse_json(read_file(json)).at("distinct") == job_now->distinct);
    return Whole{without_costs(read_file(json)), children_seconds() - begin};
  }();
  return known;
}

// Goes on with what is in the folder, or begins if there is nothing yet, and compares.
void require_resumable(const TemporaryFolder& folder) {
  const std::string job = folder.path() + "/job";
  const std::string json = folder.path() + "/result.json";
  const bool is_begun = fs::exists(job + "/checkpoint.json");
  const std::string line =
      is_begun ? "resume " + job : "check " + job_now->words + " --checkpoint " + job;
  const ProgramResult result = run_scrutineer(line + " --quiet --json " + json);
  CHECK_MESSAGE(result.exit_status == 0, result.err);
  CHECK(without_costs(read_file(json)) == whole().result);
  CHECK_FALSE(fs::exists(job + "/checkpoint.json.tmp"));
}

struct Ended {
  ProgramResult result;
  bool was_running = false;
};

Ended end_at(const TemporaryFolder& folder, double seconds, int signal_number) {
  RunningProgram program(folder, "check " + job_now->words +
                                     " --checkpoint-every 30ms --checkpoint " + folder.path() +
                                     "/job --json " + folder.path() + "/result.json");
  if (signal_number != SIGKILL) program.wait_until_caught(signal_number);
  program.wait_until_worked(seconds);
  Ended ended;
  ended.was_running = program.is_running();
  program.send(signal_number);
  ended.result = program.wait(patience);
  return ended;
}

void require_report_and_checkpoint() {
  std::mt19937 random(1);
  int interrupted = 0;
  for (const auto& [signal_number, exit_status] :
       {std::pair(SIGINT, 130), std::pair(SIGTERM, 143)}) {
    for (int k = 0; k < moments; ++k) {
      const double seconds = whole().seconds * static_cast<double>(random() % 1000) / 1000;
      CAPTURE(seconds);
      const TemporaryFolder folder;
      const std::string job = folder.path() + "/job";
      const Ended ended = end_at(folder, seconds, signal_number);
      if (!ended.was_running) continue;
      // It may have been about to end; if not, it says how to go on.
      const bool is_told = has(ended.result.out, "; to go on: scrutineer resume " + job + "\n");
      const bool is_complete = has(ended.result.out, "holds a complete search");
      CHECK(is_told != is_complete);
      CHECK((ended.result.exit_status == exit_status || is_complete));
      const auto json = parse_json(read_file(folder.path() + "/result.json"));
      CHECK(json.at("stop") == (is_told ? "interrupted" : "exhausted"));
      CHECK(names_in(folder.path()) == std::set<std::string>{"out", "err", "job", "result.json"});
      auto names = names_in(job);
      names.erase("states");  // not there before the first round
      CHECK(names == std::set<std::string>{"checkpoint.json", "lock"});
      interrupted += is_told ? 1 : 0;
      if (k % 4 == 0) require_resumable(folder);
    }
  }
  CHECK(interrupted > 0);
}

void require_resumed_after_kill() {
  std::mt19937 random(2);
  int killed = 0;
  for (int k = 0; k < moments; ++k) {
    const double seconds = whole().seconds * static_cast<double>(random() % 1000) / 1000;
    CAPTURE(seconds);
    const TemporaryFolder folder;
    const Ended ended = end_at(folder, seconds, SIGKILL);
    killed += ended.result.exit_status == -SIGKILL ? 1 : 0;
    require_resumable(folder);
  }
  CHECK(killed > 0);
}

}  // namespace

TEST_CASE("kill: SIGINT and SIGTERM at any moment leave a report and a checkpoint") {
  require_report_and_checkpoint();
}

TEST_CASE("kill: after SIGKILL at any moment the search is resumed to the same result") {
  require_resumed_after_kill();
}

TEST_CASE("kill: a search that is killed again and again comes to its end") {
  std::mt19937 random(3);
  const TemporaryFolder folder;
  const std::string job = folder.path() + "/job";
  {
    RunningProgram program(
        folder, "check " + job_now->words + " --quiet --checkpoint-every 30ms --checkpoint " + job);
    REQUIRE(within(patience, [&] { return fs::exists(job + "/checkpoint.json"); }));
    program.send(SIGKILL);
    (void)program.wait(patience);
  }
  for (int k = 0; k < moments / 2; ++k) {
    RunningProgram program(folder, "resume " + job + " --quiet");
    program.wait_until_worked(whole().seconds * static_cast<double>(random() % 1000) / 2000);
    program.send(SIGKILL);
    (void)program.wait(patience);
  }
  require_resumable(folder);
}

}  // namespace scrutineer::test
