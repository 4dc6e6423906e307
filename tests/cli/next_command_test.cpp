// A report fits 100 columns, and ends with a command that runs.
#include "cli/commands/next_command.h"

#include <filesystem>

#include <doctest/doctest.h>

#include "tests/cli/node_run.h"
#include "tests/paths.h"
#include "traces/formats/text/line.h"

namespace scrutineer::test {
namespace {

ProgramResult run_in(const TemporaryFolder& folder, const std::string& command) {
  const std::string bin = std::filesystem::path(test_paths::program()).parent_path();
  return run_shell(fmt::format("cd '{}' && PATH='{}':$PATH && {}", folder.path(), bin,
                               command.substr(0, command.find_last_not_of('\n') + 1)));
}

// Only the verdict may be wider, since scripts read it as one line.
std::string next_in(const ProgramResult& result) {
  for (const std::string& line : lines_of(result.out)) {
    const bool is_verdict = line.starts_with("HOLDS") || line.starts_with("VIOLATED");
    CHECK_MESSAGE((columns_of(line) <= 100 || is_verdict), line);
  }
  const std::size_t label = result.out.rfind("\nnext   ");
  REQUIRE_MESSAGE(label != std::string::npos, result.out << result.err);
  return result.out.substr(result.out.find("scrutineer ", label));
}

}  // namespace

TEST_CASE("next command: after a violation it keeps the trace, then draws it, and spares files") {
  const TemporaryFolder folder;
  folder.write("trace.json", "mine");
  const std::string again =
      next_in(run_in(folder,
                     "scrutineer check forget-vote --set network=at-most-once --set timeouts=any "
                     "--holds 'a.role ~= \"leader\" or b.role ~= \"leader\" or a.term ~= b.term'"));
  CHECK(has(again, " \\\n"));
  const ProgramResult kept = run_in(folder, again);
  CHECK(kept.exit_status == 1);
  CHECK(read_file(folder.path() + "/trace.json") == "mine");
  CHECK(has(read_file(folder.path() + "/trace.html"), "<h2>Why</h2>"));
  CHECK(next_in(kept).starts_with("scrutineer show trace-2.json --output trace"));
  CHECK(run_in(folder, next_in(kept)).exit_status == 0);
}

TEST_CASE("next command: larger bounds follow a proof, and a hunt follows a limit") {
  const TemporaryFolder folder;
  const auto next = [&](const std::string& words) {
    return next_in(run_in(folder, "scrutineer " + words));
  };
  CHECK(
      next("check raft --max-term 1 --set max_crashes=1 --set network=fifo --property vote_once") ==
      "scrutineer sweep raft --set network=fifo --property vote_once\n");
  CHECK(next("check raft --servers 4 --max-states 10") == "scrutineer hunt raft --set servers=4\n");
  CHECK(next("check raft --set max_entries=1 --max-term 1 --property log_matching") ==
        "scrutineer sweep raft --set max_entries=1 --property log_matching\n");
  CHECK(next("check raft --set terms=relative --servers 2").ends_with(" --servers 3\n"));
  CHECK(next("possible raft --servers=2") == "scrutineer possible raft --servers 3\n");
  CHECK(next("possible raft --set servers=2") == "scrutineer possible raft --set servers=3\n");
  CHECK(run_in(folder, next("check split-brain --checkpoint job")).exit_status == 1);
  CHECK(std::filesystem::exists(folder.path() + "/trace.html"));
  const std::string paused =
      run_in(folder, "scrutineer check --max-states 5 --checkpoint node " + node_option("raft.py"))
          .out;
  CHECK(run_in(folder, paused.substr(paused.rfind("scrutineer resume"))).exit_status == 2);
  CHECK(next("simulate split-brain").starts_with("scrutineer simulate split-brain --seed "));
  CHECK(run_in(folder, next("sweep split-brain")).exit_status == 0);
  CHECK(has(read_file(folder.path() + "/trace-2.html"), "<h2>Why</h2>"));
}

TEST_CASE("next command: --quiet prints the two lines of the verdict, whole and alone") {
  const auto lines = lines_of(run_line("check raft --quiet").out);
  REQUIRE(lines.size() == 2);
  CHECK(lines[1].starts_with("  within servers 3, "));
  CHECK(lines[1].ends_with("; storage exact"));
}

TEST_CASE("report: the undecided properties share a line") {
  CHECK(has(run_line("check split-brain --property election_safety --property vote_once "
                     "--property term_monotonic")
                .out,
            "\n  term_monotonic, vote_once undecided: the search ended early\n"));
  const ProgramResult many = check_node("log_raft.py", "--servers 2 --set bug=half-quorum");
  CHECK(has(many.out, "\n  10 properties      undecided: the search ended early\n"));
}

}  // namespace scrutineer::test
