// Jobs under the real mpirun, where MPI was found: results, signals, and ranks that die.
#include <doctest/doctest.h>

#include <chrono>

#include "tests/cli/node_run.h"
#include "tests/cli/rank_runs.h"
#include "tests/docs/markdown.h"
#include "tests/paths.h"
#include "tests/sizes.h"
#include "tests/skipping.h"

#ifdef SCRUTINEER_TESTS_MPI
namespace scrutineer::test {
namespace {

// Open MPI is to run as root too, with more ranks than processors, and not to wait for seconds
// after a status that is not 0.
ProgramResult run_with_mpi(const TemporaryFolder& folder, const std::string& script) {
  return run_shell(fmt::format(
      "cd '{}'; export PATH=\"{}:$PATH\" OMPI_ALLOW_RUN_AS_ROOT=1 OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1 "
      "OMPI_MCA_rmaps_base_oversubscribe=1 PRTE_MCA_rmaps_default_mapping_policy=:oversubscribe "
      "OMPI_MCA_pml=ob1 OMPI_MCA_odls_base_sigkill_timeout=0 OMPI_MCA_orte_execute_quiet=1; {}",
      folder.path(), test_paths::mpi_folder(), script));
}

std::string mpirun(unsigned ranks) { return fmt::format("timeout 120 mpirun -n {} ", ranks); }

// A job whose ranks run `before` in a shell first, in which $r is the rank.
std::string job_after(const std::string& before, unsigned ranks, const std::string& line) {
  return fmt::format("{}sh -c 'r=$OMPI_COMM_WORLD_RANK$PMI_RANK; {}; exec scrutineer {}'",
                     mpirun(ranks), before, line);
}

// Sends a signal to one rank, some seconds after the first checkpoint in `job` was begun.
ProgramResult run_signalled(const TemporaryFolder& folder, unsigned ranks, const std::string& line,
                            const char* signal, unsigned rank, double seconds = 0) {
  return run_with_mpi(folder,
                      fmt::format("{} & while [ ! -e job/states ] && kill -0 $!; do sleep 0.01; "
                                  "done; sleep {:.3f}; kill -{} $(cat pid{}); wait $!",
                                  job_after("echo $$ >pid$r", ranks,
                                            line + " --checkpoint job --checkpoint-every 20ms"),
                                  seconds, signal, rank));
}

void compare_under_mpirun(unsigned checks) {
  const TemporaryFolder folder;
  Sample sample(5);
  for (unsigned k = 0; k < checks; ++k) {
    const std::string line = random_check(k);
    const std::string alone = all_output(line, run_scrutineer);
    for (const unsigned ranks : {1U, 2U, 3U, 8U}) {
      for (const unsigned threads : {1U, 2U}) {
        if (sample.skips()) continue;
        const auto run = [&](const std::string& all) {
          return run_with_mpi(
              folder, fmt::format("{}scrutineer {} --threads {}", mpirun(ranks), all, threads));
        };
        CHECK_MESSAGE(all_output(line, run) == alone, line, " on ", ranks, " of ", threads);
      }
    }
  }
}

void kill_and_resume(unsigned jobs) {
  const std::string line = "check count-stale-votes --continue --no-reduction --quiet --json -";
  const auto start = std::chrono::steady_clock::now();
  const std::string whole = without_costs(run_scrutineer(line).out);
  const std::chrono::duration<double> duration = std::chrono::steady_clock::now() - start;
  std::mt19937 random(1);
  const auto below = [&](unsigned end) { return static_cast<unsigned>(random() % end); };
  unsigned cut_short = 0;
  // Some end before the signal comes; they do not count.
  for (unsigned k = 0; cut_short < jobs && k < 10 * jobs; ++k) {
    const TemporaryFolder folder;
    const unsigned ranks = 2 + below(3);
    const double seconds = duration.count() * below(800) / 1000;
    const ProgramResult killed = run_signalled(folder, ranks, line, "KILL", below(ranks), seconds);
    CHECK(killed.exit_status != 124);  // of `timeout`: the other ranks would have waited for ever
    if (!has(killed.out, "verdict")) ++cut_short;
    const unsigned other = (ranks + below(3)) % 4 + 1;
    const ProgramResult resumed =
        run_with_mpi(folder, mpirun(other) + "scrutineer resume job --json result");
    REQUIRE_MESSAGE(resumed.exit_status == 1, resumed.err);
    CHECK(without_costs(read_file(folder.path() + "/result")) == whole);
  }
  CHECK(cut_short == jobs);
}

}  // namespace

TEST_CASE("mpi: results are those of one process") { compare_under_mpirun(sized(3U, 10U)); }

TEST_CASE("mpi: a node program has the results of one process") {
  const TemporaryFolder folder;
  for (const auto& [program, options] : {std::pair{"raft.py", "--max-term 1 --set max_crashes=1"},
                                         {"raft.py", "--max-term 1 --set vote_once_per_term=false"},
                                         {"odd.py late", "--max-term 1 --servers 2"},
                                         {"odd.py exit", "--max-term 1"}}) {
    const std::string line =
        fmt::format("check {} {} --progress none", node_option(program), options);
    const auto run = [&](const std::string& all) {
      return run_with_mpi(folder, mpirun(2) + "scrutineer " + all);
    };
    CHECK_MESSAGE(all_output(line, run) == all_output(line, run_scrutineer), line);
  }
}

TEST_CASE("mpi: a job with a killed rank goes on with another number of ranks") {
  kill_and_resume(sized(2U, 20U));
}

TEST_CASE("mpi: a signal to any rank ends the job with a checkpoint, and with its status") {
  for (const auto& row : {std::pair("TERM", 143), {"INT", 130}, {"USR2", 2}}) {
    const TemporaryFolder folder;
    const ProgramResult result = run_signalled(folder, 3, big, row.first, 1);
    CHECK(result.exit_status == row.second);
    CHECK(has(result.out, "; to go on: scrutineer resume job"));
  }
}

// The job waits twenty seconds for the rank.
TEST_CASE("mpi: a rank that stands still is named, and ends the job" * doctest::skip(!runs_all())) {
  const TemporaryFolder folder;
  const ProgramResult result = run_signalled(folder, 3, big, "STOP", 2);
  CHECK(result.exit_status == 2);
  CHECK(has(result.err, "scrutineer: incomplete: rank 2 (on "));
  CHECK(has(result.err, ") does not answer; the last checkpoint"));
}

TEST_CASE("mpi: a rank that does not see the folder of the checkpoint is named") {
  const TemporaryFolder folder;
  const ProgramResult result =
      run_with_mpi(folder, job_after("mkdir $r; cd $r", 2, "check --checkpoint job"));
  CHECK(result.exit_status == 65);
  CHECK(has(result.err, "scrutineer: rank 1 (on "));
  CHECK(has(result.err, "accepted: one on a file system that all ranks share"));
}

TEST_CASE("mpi: the benchmark compares ranks with threads") {
  const TemporaryFolder folder;
  const ProgramResult result = run_with_mpi(
      folder, "'" + test_paths::source() + "/bench/compare_ranks' scrutineer --pairs 1 -- raft");
  CHECK_MESSAGE(result.out.starts_with("161 states, 862 transitions"), result.err);
  CHECK(has(result.out, " bytes per transition\n"));
}

TEST_CASE("mpi: the commands and scripts of the documents end as they say") {
  const TemporaryFolder folder;
  unsigned count = 0;
  for (const auto& command :
       console_commands(read_file(test_paths::source() + "/docs/large-searches.md"))) {
    if (!command.text.starts_with("mpirun ")) continue;
    CHECK_MESSAGE(run_with_mpi(folder, command.text).exit_status == command.exit_status,
                  command.text);
    ++count;
  }
  CHECK(count >= 3);
  folder.write("hosts", "localhost slots=2\n");
  std::filesystem::permissions(
      folder.write("srun", "#!/bin/sh\nshift 2; exec mpirun -n 2 \"$@\"\n"),
      std::filesystem::perms::owner_all);
  for (const char* script : {"slurm.sh by-slurm", "ssh.sh hosts by-ssh"}) {
    for (const char* check : {"split-brain", "raft"}) {  // the second run resumes the first
      const auto result = run_with_mpi(
          folder, fmt::format("PATH=.:$PATH SLURM_CPUS_PER_TASK=1 sh '{}'/examples/cluster/{} {}",
                              test_paths::source(), script, check));
      CHECK_MESSAGE(has(result.out, "VIOLATED: election_safety in 2 steps"), result.err);
    }
  }
}

}  // namespace scrutineer::test
#else
TEST_CASE("mpi: all cases under mpirun") { scrutineer::test::report_missing("MPI"); }
#endif
