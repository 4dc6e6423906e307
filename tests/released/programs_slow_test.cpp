// Node programs, adapters and jobs of released commits keep their verdicts. These cases search
// long, or need MPI or packages of Python.
#include <doctest/doctest.h>

#include <fstream>

#include "tests/paths.h"
#include "tests/released/stored_job.h"
#include "tests/sizes.h"
#include "tests/skipping.h"

namespace scrutineer::test {
namespace {

// Debian's packages are installed for Debian's Python.
const std::string debians_python = "\"${PYTHON:-/usr/bin/python3}\" -B";

bool has_python_modules(std::initializer_list<std::string> modules) {
  return std::ranges::all_of(modules, [](const std::string& module) {
    const bool is_found =
        run_shell(debians_python + " -c 'import " + module + "'").exit_status == 0;
    if (!is_found) report_missing("python3-" + module);
    return is_found;
  });
}

// The check finds the violation of the stored trace again, in as many steps.
void expect_violation_of(const ReleasedCopy& copy, const std::string& trace,
                         const std::string& check) {
  const ProgramResult result = copy.run(check + " --quiet --json -");
  REQUIRE_MESSAGE(result.exit_status == 1, check << "\n" << result.err);
  const auto stored = parse_json(read_file(copy.path(trace)));
  const auto property = property_in(parse_json(result.out), stored.at("property"));
  CHECK(property.at("verdict") == "violated");
  CHECK(property.at("length") == stored.at("steps").size());
}

}  // namespace

TEST_CASE("released: the checkpoints of the starters in Python are searched again") {
  if (!has_tool("python3")) return;
  const std::string check = "check --max-term 3 --set max_crashes=1";
  const std::string node = " --node 'python3 node.py'";
  for (const auto& [commit, job] :
       {std::pair{"de478f2", StoredJob{"job-node", check, 2114, node}},
        std::pair{"0840cc01", StoredJob{"job-starter", check, 2606, node}}}) {
    const ReleasedCopy copy(commit);
    CHECK_FALSE(goes_on(copy, job));
    CHECK(parse_json(read_file(copy.path("result"))).at("verdict") == "holds");
  }
}

TEST_CASE("released: several ranks go on from a checkpoint, or search it again" *
          doctest::test_suite("unsanitized")) {
#ifdef SCRUTINEER_TESTS_MPI
  const std::string launcher = "timeout 300 mpirun -n 2 ";
  const StoredJob plain = {"job", "check raft --no-reduction", 524'589};
  const StoredJob reduced = {"job-reduced", "check raft --servers 5", 4081};
  const ReleasedCopy copy("a373ca1", test_paths::mpi_folder());
  CHECK(goes_on(copy, plain) == has_released_tables);
  for (const StoredJob& job : {reduced,
                               {"job-ranks", "check raft --servers 4", 654},
                               {"job-possible", "possible raft --set max_crashes=1", 420}}) {
    CHECK(goes_on(copy, job, launcher) == has_released_tables);
  }
  CHECK_FALSE(goes_on(copy, {"job-shuffled", "check raft --servers 4", 654}, launcher));
  CHECK_FALSE(goes_on(ReleasedCopy("007122b", test_paths::mpi_folder()), reduced, launcher));
#else
  report_missing("MPI");
#endif
}

TEST_CASE("released: the suite that a sweep wrote passes") {
  if (!has_tool("python3")) return;
  const ProgramResult result = ReleasedCopy("0840cc01").run("scrutineer suite swept.toml");
  CHECK_MESSAGE(result.exit_status == 0, result.out << result.err);
  CHECK(has(result.out, "3 runs: 3 passed"));
}

TEST_CASE("released: a gate for Go passes, and a kept finding fails until its fix") {
  if (!has_tool("go")) return;
  const ReleasedCopy copy("2210e3a5");
  const auto status_of = [&](const std::string& command) {
    return copy.run("XDG_CACHE_HOME='" + test_paths::artefacts() + "/go-cache' " + command)
        .exit_status;
  };
  CHECK(status_of("scrutineer suite swept.toml --strict") == 0);
  CHECK(status_of("scrutineer suite kept/gate.toml --strict") == 3);
  (void)copy.run(R"(sed -i 's/if granted /if granted \&\& n.term == term /' tutorial/election.go)");
  CHECK(status_of("scrutineer suite kept/gate.toml --strict") == 0);

  // A random walk has found this one, and it fails by its own step.
  std::ofstream(copy.path("stuck.toml")) << "[[run]]\ntrace = 'go-stuck.json'\ngo = 'stuck'\n";
  CHECK(status_of("scrutineer suite stuck.toml | grep 'no recovery after 1 step'") == 0);
  CHECK(status_of("scrutineer replay go-stuck.json --go stuck | grep 'recovers is violated'") == 0);
}

// In the trace, a crash takes back a term that no other node has heard of.
TEST_CASE("released: the files of --python open, and a harmless finding passes if it was kept") {
  if (!has_python_modules({"greenlet"})) return;
  const ReleasedCopy copy("2210e3a5");
  const std::string adapter = "peers/scrutineer_adapter.py";
  std::ofstream(copy.path("kept.toml"))
      << "[[run]]\ntrace = 'python-peers.json'\npython = '" << adapter << "'\n";
  for (const std::string& command : {"replay python-peers.json --python " + adapter,
                                     "resume job-python --max-states none --python " + adapter,
                                     std::string("suite kept.toml --strict")}) {
    const ProgramResult result =
        copy.run("PYTHON=\"${PYTHON:-/usr/bin/python3}\" scrutineer " + command);
    CHECK_MESSAGE(result.exit_status == 0, command << result.out << result.err);
  }
}

TEST_CASE("released: the traces of Java and of PostgreSQL replay on their code") {
  const ReleasedCopy copy("62484681");
  const auto expect_replay = [&](const std::string& command) {
    const ProgramResult result = copy.run(command);
    CHECK_MESSAGE(result.exit_status == 0, command << result.out << result.err);
  };
  if (run_shell("'" + test_paths::source() + "/adapters/java/run' jdk").exit_status == 0) {
    expect_replay("XDG_CACHE_HOME='" + test_paths::artefacts() +
                  "/java-cache' scrutineer replay java.json --java java");
  } else {
    report_missing("JDK 25");
  }
  if (!has_tool("go") || !has_tool("pg_config")) return;
  if (new_go_folder().empty()) return report_skipped("no new Go can be had");
  expect_replay("export PATH=\"" + new_go_folder() +
                ":$PATH\" && go -C ledger mod download && "
                "scrutineer replay go-ledger.json --go ledger");
}

// Go 1.19 does not seed math/rand, so there the same code has other timeouts.
TEST_CASE("released: a simulated run of Go replays with a Go that seeds its random numbers") {
  if (!has_tool("go")) return;
  if (new_go_folder().empty()) return report_skipped("no new Go can be had");
  const ProgramResult result =
      ReleasedCopy("62484681")
          .run("PATH=\"" + new_go_folder() +
               ":$PATH\" scrutineer replay go-register.json --go register");
  CHECK_MESSAGE(result.exit_status == 0, result.out << result.err);
}

TEST_CASE("released: a sampled gate passes, and the kept finding of a lease fails until its fix") {
  if (!has_tool("go") || !has_tool("redis-server") || !has_python_modules({"greenlet", "redis"}))
    return;
  const ReleasedCopy copy("62484681");
  const ProgramResult swept = copy.run("XDG_CACHE_HOME='" + test_paths::artefacts() +
                                       "/go-cache' scrutineer suite swept.toml --strict");
  CHECK_MESSAGE(swept.exit_status == 0, swept.out << swept.err);
  const std::string gate =
      "PYTHON=\"${PYTHON:-/usr/bin/python3}\" scrutineer suite kept-lease/gate.toml";
  const ProgramResult kept = copy.run(gate);
  CHECK_MESSAGE(kept.exit_status == 3, kept.out << kept.err);
  CHECK(has(kept.out, "recovers"));
  if (!runs_all()) return;
  const ProgramResult mended =
      copy.run(R"(sed -i "s/'exists', KEYS.1.) == 1/'get', KEYS[1]) == ARGV[1]/" )"
               "renewal/election.py && " +
               gate);
  CHECK_MESSAGE(mended.exit_status == 0, mended.out << mended.err);
}

TEST_CASE("released: the adapters in Go find their bugs again") {
  if (!has_tool("go")) return;
  const ReleasedCopy copy("0840cc01");
  expect_violation_of(copy, "go-race.json", "scrutineer check --go race --set max_delays=1");
  expect_violation_of(copy, "go-lease.json", "scrutineer check --go lease");
}

TEST_CASE("released: the adapter of redis-py finds its bug again under --node") {
  if (!has_tool("redis-server") || !has_python_modules({"greenlet", "redis"})) return;
  const ReleasedCopy copy("0840cc01");
  const std::string node = " --node \"${PYTHON:-/usr/bin/python3} -B redis/adapter.py\"";
  const std::string program =
      "PYTHONPATH='" + test_paths::source() + "/adapters/python' scrutineer ";
  const ProgramResult replayed = copy.run(program + "replay redis.json" + node);
  CHECK_MESSAGE(replayed.exit_status == 0, replayed.out << replayed.err);
  expect_violation_of(copy, "redis.json",
                      program + "check --set memory=1 --set max_delay=2" + node);
}

}  // namespace scrutineer::test
