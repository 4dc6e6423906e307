// The command line on several ranks, which are threads here, and with --spill.
#include <doctest/doctest.h>

#include "cli/run.h"
#include "tests/cli/rank_runs.h"
#include "tests/cli/running_program.h"
#include "tests/paths.h"
#include "tests/sizes.h"
#include "tests/skipping.h"
#include "tests/thread_ranks.h"

namespace scrutineer::test {
namespace {

// The result of the first rank; the others must be silent. `more`: words for the last rank alone.
ProgramResult run_as_job(std::size_t count, const std::string& line, const std::string& more = "") {
  const auto results = on_ranks(count, [&](Ranks& ranks) {
    std::ostringstream out;
    std::ostringstream err;
    const auto words = words_of(ranks.rank() + 1 == count ? line + more : line);
    const int status = cli::run(words, {out, err, false, nullptr, false, {}, &ranks});
    return ProgramResult{status, out.str(), err.str()};
  });
  for (std::size_t r = 1; r < count; ++r) {
    CHECK(results[r].exit_status == results.front().exit_status);
    CHECK((results[r].out + results[r].err).empty());
  }
  return results.front();
}

// Returns whether the line is a check that can be made.
bool is_checked_alike(const std::string& line, std::size_t count, const std::string& more = "") {
  CAPTURE(line);
  CAPTURE(count);
  const std::string alone = all_output(line, run_line);
  CHECK(all_output(line + more, [&](const auto& all) { return run_as_job(count, all); }) == alone);
  return has(alone, "\"verdict\"");
}

// The temporary folder may be in memory.
const std::string spill =
    " --spill " + std::filesystem::path(test_paths::program()).parent_path().string();

}  // namespace

TEST_CASE("ranks: variants have the same text, JSON and trace as in one process") {
  const unsigned count = sized(6U, static_cast<unsigned>(cli::variant_names().size()));
  unsigned checked = 0;
  for (unsigned k = 0; k < count; ++k) {
    const std::string more = fmt::format(" --threads {}{}", 1 + k % 2, k % 3 == 0 ? spill : "");
    if (is_checked_alike(random_check(k), std::array{2U, 3U, 2U, 8U, 1U}[k % 5], more)) ++checked;
  }
  CHECK(checked > count * 3 / 4);
}

TEST_CASE("ranks: traps, relative terms, constraints and protocol files are as in one process") {
  const std::string files = test_paths::source() + "/examples/protocols/";
  for (const std::string& line : std::vector<std::string>{
           "possible raft --set max_crashes=1", "possible raft --max-states 700",
           "possible raft --set terms=relative",
           "possible " + files + "pre-vote.lua --set guards.ask_again=false",
           "check " + files + "ring.lua", "check write-up-fix --set terms=relative",
           "check raft --within a.role~='leader'",
           // Only late states show that this tells servers apart, and the search begins again.
           "check raft --holds not(a.id==n2)or(a.role~='leader')or(b.role~='leader')"}) {
    CHECK_MESSAGE(is_checked_alike(line, 3), line);
  }
}

TEST_CASE("ranks: what only one process can do is refused") {
  for (const char* line :
       {"settle raft", "check raft --property leader_stays", "check --estimate",
        "check --graph a.dot", "check --start -", "simulate raft", "grow raft"}) {
    const ProgramResult result = run_as_job(2, line);
    CHECK(result.exit_status == 64);
    CHECK(has(result.err, " does not work on several ranks; run it without mpirun\n"));
  }
}

TEST_CASE("ranks: an error is told once, also where only the first rank meets it") {
  for (const char* line : {"check nothing", "check --servers 99", "check --json /no/folder/a.json",
                           "check --checkpoint /no/folder/job", "resume /no/folder"}) {
    const ProgramResult result = run_as_job(3, line);
    CHECK(result.exit_status == run_line(line).exit_status);
    CHECK(result.err == run_line(line).err);
  }
}

TEST_CASE("ranks: one with other arguments is named") {
  const ProgramResult result = run_as_job(3, "check raft", " --servers 4");
  CHECK(result.exit_status == 65);
  CHECK(result.err.starts_with("scrutineer: rank 2 (on here) has a different check from rank 0"));
}

TEST_CASE("ranks: the limit on memory is that of each, and the one that reaches it is named") {
  const std::string line = big + " --quiet --json - --max-memory 8M";
  const ProgramResult result = run_as_job(4, line);
  CHECK(result.exit_status == 2);
  CHECK(has(result.err, " (on here): its memory is full\n"));
  CHECK(parse_json(result.out).at("distinct") >
        2 * parse_json(run_line(line).out).at("distinct").get<int>());
}

#if !SCRUTINEER_HAS_MPI
TEST_CASE("ranks: a build without MPI says what to install, once") {
  const auto run_as = [](int rank) {
    return run_shell(fmt::format("PMI_RANK={} PMI_SIZE=8 '{}' check", rank, test_paths::program()));
  };
  CHECK(run_as(0).exit_status == 64);
  CHECK(has(run_as(0).err, "'./bootstrap build --mpi' installs libopenmpi-dev"));
  const ProgramResult other = run_as(5);
  CHECK(other.exit_status == 64);
  CHECK((run_as(0).out + other.out + other.err).empty());
  const std::string by_srun =
      "SLURM_PROCID=0 SLURM_STEP_NUM_TASKS=8 '" + test_paths::program() + "' check";
  CHECK(run_shell(by_srun).err == run_as(0).err);
}

// Runs the program below a shell, as task 0 of four.
ProgramResult run_in_task(const std::string& variables, const std::string& words) {
  return run_shell(fmt::format("export SLURM_PROCID=0 SLURM_STEP_NUM_TASKS=4 {}; '{}' {}; exit $?",
                               variables, test_paths::program(), words));
}

TEST_CASE("ranks: what is typed in the shell of srun --pty runs as one process") {
  for (const std::string more : {"", "PMI_RANK=0 PMI_SIZE=4", "PMIX_RANK=0"}) {
    for (const char* words : {"--version", "check raft", "simulate split-brain --quiet"}) {
      const ProgramResult result = run_in_task("SLURM_PTY_PORT=4711 " + more, words);
      CHECK_MESSAGE(result.exit_status == run_scrutineer(words).exit_status, more, result.err);
    }
  }
  if (!has_tool("script")) return;
  const std::string typed = fmt::format(
      "SLURM_TASK_PID=$$ SLURM_PTY_PORT=4711 SLURM_PROCID=0 SLURM_STEP_NUM_TASKS=4 \"{}\" check",
      test_paths::program());
  CHECK(run_shell("script -qec '" + typed + "; exit $?' /dev/null </dev/null").exit_status == 0);
}

TEST_CASE("ranks: a launcher that is typed in the shell of srun --pty starts ranks") {
  for (const std::string more : {"OMPI_COMM_WORLD_RANK=0 OMPI_COMM_WORLD_SIZE=2",
                                 "PMI_RANK=0 PMI_SIZE=2 MPI_LOCALNRANKS=2"}) {
    CHECK(has(run_in_task("SLURM_PTY_PORT=4711 " + more, "check").err, "each of the 2 ranks"));
  }
  // srun starts the program itself, or a script without a terminal that starts it.
  for (const char* start : {"exec", "exec </dev/null;"}) {
    const ProgramResult result =
        run_shell(fmt::format("SLURM_PTY_PORT=4711 SLURM_PROCID=0 SLURM_STEP_NUM_TASKS=4 "
                              "sh -c 'export SLURM_TASK_PID=$$; {} \"{}\" check; exit $?'",
                              start, test_paths::program()));
    CHECK_MESSAGE(has(result.err, "each of the 4 ranks"), start);
  }
}

TEST_CASE("ranks: a command that searches nothing works under any launcher's variables") {
  for (const char* words : {"--version", "--help", "help check", "check --help", "list variants",
                            "completion bash", "manual", "init"}) {
    for (const char* variables : {"", "PMI_RANK=3 PMI_SIZE=4"}) {
      const ProgramResult result = run_in_task(variables, words);
      CHECK_MESSAGE(result.exit_status == 0, words, result.err);
      CHECK(result.out == run_scrutineer(words).out);
    }
  }
  for (const char* words : {"check", "resume job", "grow raft", "simulate raft", "suite a.toml"}) {
    CHECK_MESSAGE(has(run_in_task("", words).err, "each of the 4 ranks"), words);
  }
}
#endif

TEST_CASE("spill: a full disk ends the search as incomplete, with a checkpoint to go on from") {
  const TemporaryFolder folder;
  const ProgramResult full =
      run_shell(fmt::format("ulimit -f 4000 && '{}' check --no-reduction --checkpoint {}{}",
                            test_paths::program(), folder.path(), spill));
  if (has(full.err, "in memory itself")) return report_skipped("the build is not on a disk");
  CHECK(full.exit_status == 2);
  CHECK(has(full.out, "INCOMPLETE: the disk is full; nothing is proved"));
  CHECK(has(full.err, "scrutineer: no room for levels, "));
  CHECK(has(full.out, "resume " + folder.path() + " --spill "));
  CHECK_FALSE(has(full.out, "no states yet"));
  CHECK(parse_json(run_scrutineer("resume --json - " + folder.path() + spill).out).at("distinct") ==
        524'589);
}

TEST_CASE("spill: levels in the file leave their memory to the trace" *
          doctest::test_suite("unsanitized")) {
  const std::string line = "check write-up-fix --servers 4 --no-reduction --progress none";
  const ProgramResult spilled = run_line(line + spill + " --max-memory 45M");
  if (has(spilled.err, "in memory itself")) return report_skipped("the build is not on a disk");
  CHECK(has(spilled.out, "There are 43008 shortest counterexamples"));
}

TEST_CASE("cli: SIGUSR2 writes a checkpoint, and ends the check with status 2") {
  const TemporaryFolder folder;
  RunningProgram program(folder, big + " --checkpoint " + folder.path() + "/job");
  program.wait_until_caught(SIGUSR2);
  program.send(SIGUSR2);
  const ProgramResult result = program.wait(120);
  CHECK(result.exit_status == 2);
  CHECK(has(result.out, "; to go on: scrutineer resume "));
}

}  // namespace scrutineer::test
