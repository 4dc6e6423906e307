// `scrutineer sweep`. The clock decides how far a sweep comes, so these cases either fix the bounds
// that are expensive, or look only at what comes first.
#include <filesystem>
#include <set>
#include <span>

#include <doctest/doctest.h>

#include "tests/cli/node_run.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

ProgramResult sweep_node(const std::string& program, const std::string& options) {
  return run_scrutineer(fmt::format("sweep {} {}", node_option(program), options));
}

nlohmann::json sweep_json(const std::string& program, const std::string& options) {
  const ProgramResult result = sweep_node(program, options + " --quiet --json -");
  REQUIRE_MESSAGE(!result.out.empty(), result.err);
  return parse_json(result.out);
}

// The values that a setting has on the rungs.
std::set<int> values_on_rungs(const nlohmann::json& result, const std::string& key) {
  std::set<int> values;
  for (const auto& rung : result.at("rungs")) {
    if (rung.at("settings").contains(key)) values.insert(rung.at("settings").at(key).get<int>());
  }
  return values;
}

// A sample of recovery takes longer than these few proofs, and has tests of its own.
const std::string few_rungs = "--servers 3 --max-term 2 --time-limit 10m --no-recovery ";

}  // namespace

TEST_CASE("sweep: a finding is shortest, says what it needs, and its command repeats it") {
  const std::vector<std::tuple<std::string, int, std::vector<std::string>>> bugs = {
      {"vote-twice", 6, {}},
      {"forget-vote", 8, {"a crash"}},
      {"truncate-always", 9, {"reordering"}},
      {"count-votes-twice", 8, {"a duplicate", "four servers"}}};
  for (const auto& one : std::span(bugs).first(sized<std::size_t>(2, bugs.size()))) {
    CAPTURE(std::get<0>(one));
    const auto result =
        sweep_json("log_raft.py", "--time-limit 20m --no-recovery --set bug=" + std::get<0>(one));
    REQUIRE(result.at("verdict") == "violated");
    const auto& finding = result.at("findings").at(0);
    CHECK(finding.at("length") == std::get<1>(one));
    CHECK(finding.at("shortest") == true);
    CHECK(finding.at("needs") == std::get<2>(one));
    const std::string command = finding.at("command");
    const ProgramResult again = run_scrutineer(command.substr(command.find(' ')) + " --quiet");
    CHECK(again.exit_status == 1);
    CHECK(has(again.out, fmt::format("in {} steps", std::get<1>(one))));
  }
}

TEST_CASE("sweep: without bounds it finds the planted bugs, and Figure 8 among them") {
  std::vector<std::string> bugs = {"skip-log-check"};
  if (runs_all()) {
    bugs.insert(bugs.end(),
                {"half-quorum", "forget-log", "count-denials", "count-stale-votes",
                 "forget-vote-on-heartbeat", "lead-on-when-asked", "forget-term",
                 "compare-terms-only", "compare-lengths-only", "obey-stale-appends",
                 "skip-prev-check", "commit-beyond-match", "match-whole-log", "figure-8"});
  }
  for (const std::string& bug : bugs) {
    // The limit is generous, since `bench/` and no test measures what two minutes find.
    CHECK_MESSAGE(sweep_node("log_raft.py", "--time-limit 10m --set bug=" + bug).exit_status == 1,
                  bug);
  }
}

TEST_CASE("sweep: the script of the measurements reads its results") {
  const ProgramResult result = run_shell(fmt::format("'{}/bench/sweep_bugs.py' '{}' half-quorum",
                                                     SCRUTINEER_SOURCE_DIR, SCRUTINEER_PROGRAM));
  CHECK_MESSAGE(has(result.out, "| half-quorum | 1 | election_safety in 2 steps |"), result.err);
}

TEST_CASE("sweep: it writes the proved rungs as a gate, which works from its own folder") {
  const TemporaryFolder folder;
  const std::string gate = folder.write("gate.toml", "");
  const std::string junit = folder.write("junit.xml", "");
  std::filesystem::create_directory(folder.path() + "/code");
  std::filesystem::copy(SCRUTINEER_SOURCE_DIR "/tests/nodes/raft.py", folder.path() + "/code");
  const std::string program = std::filesystem::relative(folder.path() + "/code/raft.py").string();
  const ProgramResult result = run_scrutineer(fmt::format(
      "sweep --node 'python3 {}' {} --write-suite {} --junit {}", program, few_rungs, gate, junit));
  CHECK(result.exit_status == 0);
  CHECK(has(result.out, "not varied   "));
  CHECK(has(result.out, "HOLDS within the proved bounds: no_panic, election_safety"));
  CHECK(has(read_file(junit), R"(failures="0")"));
  CHECK(has(read_file(gate), R"(node = ["python3", "code/raft.py"])"));
  CHECK(run_scrutineer("suite --strict " + gate).exit_status == 0);
  std::string code = read_file(program);
  code.replace(code.find("size // 2 + 1"), 13, "1");
  (void)folder.write("code/raft.py", code);
  CHECK(run_scrutineer("suite " + gate).exit_status == 3);
}

TEST_CASE("sweep: it is not green without 3 servers, two elections, its premises and its time") {
  const auto expect = [](const std::string& program, const std::string& options, int status,
                         const std::string& part) {
    const ProgramResult result = sweep_node(program, options);
    CHECK_MESSAGE(result.exit_status == status, options);
    CHECK_MESSAGE(has(result.out, part), result.out << result.err);
  };
  const std::string too_few = "no run within these bounds has 3 servers and two elections";
  expect("raft.py", "--servers 2 --max-term 2 --time-limit 10m --no-recovery", 3, too_few);
  expect("raft.py", "--servers 3 --max-term 1 --time-limit 10m", 3, too_few);
  expect("raft.py", few_rungs + "--set max_inputs.timeout=1", 3, too_few);
  expect("log_raft.py", few_rungs + "--set max_inputs.write=0", 3, "says nothing here");
  expect("changed_raft.py misnamed", "", 3, "rename current_term to term");
  expect("log_raft.py", "--time-limit 50ms", 2, "INCOMPLETE");
  const ProgramResult blind = sweep_node("searched.py counter 3", "--servers 3");
  CHECK(blind.exit_status == 3);
}

TEST_CASE("sweep: a gate is strict, and fails for what no rung has tested") {
  const TemporaryFolder folder;
  const std::string gate = folder.path() + "/gate.toml";
  const auto gate_after = [&](const std::string& options, int status) {
    CHECK(run_scrutineer(fmt::format("sweep {} --write-suite {}", options, gate)).exit_status ==
          status);
    return run_scrutineer("suite --strict --no-cache " + gate).exit_status;
  };
  CHECK(gate_after("raft " + few_rungs, 0) == 0);
  CHECK(gate_after(node_option("log_raft.py") + " " + few_rungs + "--set max_inputs.write=0", 3) ==
        3);
}

TEST_CASE("sweep: queues get more room, and the report names what is fixed") {
  const ProgramResult result =
      sweep_node("searched.py queue 3", "--full --servers 2 --set network=fifo");
  CHECK(result.exit_status == 1);
  CHECK(has(result.out, "--set max_queue=4"));
  CHECK(has(result.out, "fixed        max_cuts 0, network fifo"));
  const ProgramResult covered = run_line("sweep raft " + few_rungs +
                                         "--set max_crashes=0 --set network=fifo --write-suite -");
  CHECK(has(covered.out, "max_queue = 2"));
  CHECK(has(covered.err, "proved             3          4"));
}

TEST_CASE("sweep: it fits its rungs to the program") {
  const auto endless = sweep_json("changed_raft.py endless",
                                  few_rungs + "--set max_crashes=0 --set leave_out.beats=false");
  CHECK(endless.at("verdict") == "holds");
  CHECK(values_on_rungs(endless, "max_inputs.heartbeat").size() > 3);
  CHECK(has(endless.at("notes").dump(), "the input heartbeat has no end"));

  const auto late = sweep_json("changed_raft.py late-terms", "--set quorum=half");
  CHECK(late.at("verdict") == "violated");
  CHECK(values_on_rungs(late, "max_term") == std::set{4, 5, 6, 7});

  const auto diskless = sweep_json("changed_raft.py no-disk", few_rungs);
  CHECK(diskless.at("verdict") == "violated");
  CHECK(has(diskless.at("findings").at(0).at("advice"), "--set max_crashes=0"));

  const auto three = sweep_json(
      "changed_raft.py three-servers",
      "--max-term 2 --set max_crashes=0 --set max_inputs.timeout=2 --time-limit 10m --no-recovery");
  CHECK(has(three.at("notes").dump(), "2 servers cannot be checked"));
  for (const std::string change : {"asserts-three", "greets-three"}) {
    const auto picky =
        sweep_json("changed_raft.py " + change, "--max-term 2 --time-limit 10m --no-recovery");
    CHECK(picky.at("verdict") == "holds");
    CHECK(has(picky.at("notes").dump(), "5 servers cannot be checked"));
  }
}

TEST_CASE("sweep: it leaves out a counter that nothing reads, and keeps one that decides") {
  const auto unread = sweep_json("changed_raft.py endless", few_rungs + "--set max_crashes=0");
  CHECK(unread.at("verdict") == "holds");
  CHECK(values_on_rungs(unread, "max_inputs.heartbeat").empty());
  CHECK(has(unread.at("notes").dump(), "the sweep sets leave_out.beats"));
  CHECK(has(unread.at("notes").dump(), "spot checks were aimed at what is left out"));
  const auto read = sweep_json("changed_raft.py counts-beats", few_rungs + "--set max_crashes=0");
  CHECK(read.at("findings").at(0).at("property") == "no_panic");
}

TEST_CASE("sweep: after a finding it lists the other properties that fall") {
  const auto result = sweep_json("raft.py", few_rungs + "--set persist_vote=false");
  REQUIRE(result.at("findings").size() == 1);
  const auto& other = result.at("also_violated").at(0);
  CHECK(other.at("property") != result.at("findings").at(0).at("property"));
  const std::string command = other.at("command");
  CHECK(run_scrutineer(command.substr(command.find(' ')) + " --quiet").exit_status == 1);
}

TEST_CASE("sweep: it varies a setting only if it is asked to, and continues only then") {
  const auto varied = sweep_json("raft.py", few_rungs + "--vary persist_vote --continue");
  CHECK(varied.at("verdict") == "violated");
  CHECK(!varied.at("not_varied").contains("persist_vote"));
  CHECK(varied.at("not_varied").contains("persist_term"));
  std::set<std::string> violated;
  for (const auto& one : varied.at("findings")) {
    CHECK(has(one.at("command"), "--set persist_vote=false"));
    violated.insert(one.at("property"));
  }
  CHECK(violated == std::set<std::string>{"election_safety", "vote_once"});
  CHECK(sweep_json("raft.py", few_rungs + "--vary persist_vote").at("findings").size() == 1);
}

TEST_CASE("sweep: a finding has a trace and fails the reports, and no gate is written") {
  const TemporaryFolder folder;
  const std::string base = folder.path();
  const ProgramResult result = run_scrutineer(fmt::format(
      "sweep vote-twice --trace {0}/t.json --junit {0}/j.xml --write-suite {0}/gate.toml", base));
  CHECK(result.exit_status == 1);
  CHECK(has(result.out, "found        "));
  CHECK(has(result.out, "repeat       scrutineer check vote-twice"));
  CHECK(has(run_scrutineer("replay " + base + "/t.json").out, "election_safety"));
  CHECK(has(read_file(base + "/j.xml"), "<failure"));
  CHECK(!std::filesystem::exists(base + "/gate.toml"));
}

TEST_CASE("sweep: bad input is refused before any search") {
  const auto expect = [](const std::string& options, int status, const std::string& part) {
    const ProgramResult result = run_scrutineer("sweep raft " + options);
    CHECK_MESSAGE(result.exit_status == status, options);
    CHECK_MESSAGE(has(result.err, part), result.err);
  };
  expect("--vary netwrok", 65, "network");
  expect("--vary network --set network=fifo", 64, "both set and varied");
  expect("--property none", 64, "needs an invariant");
  expect("--write-suite /nowhere/gate.toml", 74, "/nowhere");
  expect("--json same.json --trace same.json", 64, "same");
}

}  // namespace scrutineer::test
