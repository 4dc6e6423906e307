// The property `recovers` of models, in `check`, `hunt`, sweeps and suites. `tests/green` has it
// for real code.
#include <doctest/doctest.h>

#include "tests/cli/node_run.h"

namespace scrutineer::test {
namespace {

// The example of Raft with some texts replaced.
class ChangedRaft {
 public:
  explicit ChangedRaft(std::initializer_list<std::pair<std::string, std::string>> changes) {
    std::string text = read_file(SCRUTINEER_SOURCE_DIR "/examples/protocols/raft.lua");
    for (const auto& [before, after] : changes) {
      REQUIRE(has(text, before));
      text.replace(text.find(before), before.size(), after);
    }
    file = folder.write("raft.lua", text);
  }

  [[nodiscard]] ProgramResult run(const std::string& command, const std::string& options) const {
    return run_scrutineer(fmt::format("{} {} {}", command, file, options));
  }
  [[nodiscard]] nlohmann::json recovery(const std::string& options) const {
    return parse_json(run("check", "--property recovers --quiet --json - " + options).out);
  }

  TemporaryFolder folder;
  std::string file;
};

const std::pair<std::string, std::string> stands_once = {R"(needs(me.role ~= "leader"))",
                                                         R"(needs(me.role == "follower"))"};
const std::pair<std::string, std::string> keeps_vote = {"  me.voted_for = none\n  forget_votes",
                                                        "  forget_votes"};

void expect_report(const ProgramResult& result, int status, const std::string& part) {
  CHECK_MESSAGE(result.exit_status == status, result.out << result.err);
  CHECK_MESSAGE(has(result.out + result.err, part), result.out << result.err);
}

}  // namespace

TEST_CASE("recovers: it is sampled, and never holds") {
  const std::string asked = "check raft --property recovers --situations 40 ";
  const ProgramResult alone = run_scrutineer(asked);
  expect_report(alone, 0, "SAMPLED: the cluster recovered from 40 situations");
  CHECK(!has(alone.out, "HOLDS"));
  const auto result = parse_json(run_scrutineer(asked + "--seed 7 --quiet --json -").out);
  CHECK(result.at("verdict") == "sampled");
  CHECK(result.at("properties").at(0).at("verdict") == "sampled");
  CHECK(result.at("properties").at(0).at("future").at("seed") == 7);
  expect_report(run_scrutineer(asked + "--max-term 1 --property election_safety"), 0,
                "HOLDS: election_safety; only sampled: recovers");
  CHECK(!has(run_scrutineer("check raft --max-term 1").out, "recovers"));
}

TEST_CASE("recovers: correct models recover with any seed") {
  for (const char* settings : {"", "--servers 5", "--set max_entries=2", "--set network=fifo",
                               "--set pre_vote=true --set check_quorum=true"}) {
    for (int seed = 1; seed <= 2; ++seed) {
      const ProgramResult result = run_scrutineer(fmt::format(
          "check raft --property recovers --set max_crashes=1 --situations 60 --seed {} {}", seed,
          settings));
      expect_report(result, 0, "recovered from 60 situations");
    }
  }
}

TEST_CASE("recovers: a finding is shrunk, says why, and replays until it is mended") {
  const ChangedRaft broken({stands_once});
  const std::string trace = broken.folder.path() + "/trace.json";
  const ProgramResult result = broken.run("check", "--property recovers --trace " + trace);
  expect_report(result, 1, "is the fatal one");
  CHECK(has(result.out, "raft.lua:"));
  CHECK(has(result.out, "no leader comes"));
  CHECK(parse_json(read_file(trace)).at("steps").size() <= 3);
  expect_report(run_scrutineer("replay " + trace), 0, "so recovers is violated");
  (void)broken.folder.write("raft.lua",
                            read_file(SCRUTINEER_SOURCE_DIR "/examples/protocols/raft.lua"));
  expect_report(run_scrutineer("replay " + trace), 1, "the cluster recovers");
}

TEST_CASE("recovers: the answer is the same for any threads") {
  const ChangedRaft broken({keeps_vote});
  for (const char* seed : {"1", "2", "3"}) {
    const auto one = broken.recovery(fmt::format("--seed {} --threads 1", seed));
    CHECK(one.at("verdict") == "violated");
    CHECK(one.at("properties") ==
          broken.recovery(fmt::format("--seed {} --threads 4", seed)).at("properties"));
  }
}

TEST_CASE("recovers: without evidence it is not green") {
  expect_report(ChangedRaft({{R"(needs(me.role ~= "leader"))", "needs(false)"}})
                    .run("check", "--property recovers"),
                3, "nobody leads even without faults");
  expect_report(run_scrutineer("check raft --property recovers --situations 1000000000 --servers 7 "
                               "--max-term 7 --time-limit 50ms"),
                2, "INCOMPLETE");
  expect_report(run_scrutineer("check bully --property recovers"), 65, R"(no role "leader")");
  expect_report(run_scrutineer("hunt raft --property recovers --situations 10"), 2, "INCOMPLETE");
}

TEST_CASE("recovers: a model without heartbeats only has to elect somebody, and a remark says so") {
  const ChangedRaft mute({{"broadcast(Heartbeat { term = me.term })", "needs(false)"}});
  expect_report(mute.run("check", "--property recovers --situations 50"), 0, "sends no heartbeats");
}

TEST_CASE("recovers: a protocol's own property keeps that name") {
  const ChangedRaft own(
      {{R"(invariant("election_safety")",
        "invariant(\"recovers\", \"nobody leads\", function(a) return a.role ~= \"leader\" end)\n"
        R"(invariant("election_safety")"}});
  expect_report(own.run("check", "--property recovers"), 1, "it says that nobody leads");
}

TEST_CASE("recovers: its walks test the invariants of a hunt") {
  expect_report(run_scrutineer("hunt forget-vote --property recovers --property election_safety"),
                1, "found by a walk");
}

TEST_CASE("recovers: a sweep finds it, unless it is switched off") {
  const ChangedRaft broken({stands_once});
  const std::string few = "--servers 3 --max-term 2 --set max_crashes=0 --time-limit 10m ";
  const auto found = parse_json(broken.run("sweep", few + "--seed 5 --quiet --json -").out);
  CHECK(found.at("verdict") == "violated");
  const std::string command = found.at("findings").at(0).at("command");
  CHECK(has(command, "--property recovers --seed 5"));
  expect_report(run_scrutineer(command.substr(command.find(' '))), 1, "VIOLATED: recovers");
  const ProgramResult off = broken.run("sweep", few + "--no-recovery");
  expect_report(off, 0, "HOLDS");
  CHECK(!has(off.out, "recovery  "));
  expect_report(run_scrutineer("sweep raft " + few), 0,
                "recovery     sampled: the cluster recovered from");
}

TEST_CASE("recovers: a suite names it with a seed and a number of situations") {
  const ChangedRaft broken({stands_once});
  const auto suite = [&](const std::string& run) {
    return run_scrutineer("suite --no-cache " +
                          broken.folder.write("suite.toml", "[[run]]\n" + run));
  };
  const std::string asked = "properties = [\"recovers\"]\nseed = 3\nsituations = 30\n";
  expect_report(suite(asked), 0, "sampled");
  expect_report(suite(asked + "protocol = \"raft.lua\"\n"), 3, "violated: recovers");
  expect_report(suite(asked + "protocol = \"raft.lua\"\nexpect.recovers = \"violated\"\n"), 0,
                "passed");
  expect_report(suite(asked + "expect.recovers = \"holds\"\n"), 65, "can never be 'holds'");
  expect_report(suite("seed = 3\n"), 65, "suite.toml:2");
  expect_report(suite("properties = [\"recovers\"]\nsituations = 0\n"), 65, "at least 1");
}

TEST_CASE("recovers: options that do not fit are refused") {
  expect_report(run_scrutineer("check raft --seed 3"), 64, "--property recovers");
  expect_report(run_scrutineer("check raft --property recovers --situations 0"), 64,
                "--situations");
  expect_report(run_scrutineer("check raft --property recover"), 64, "did you mean 'recovers'");
  expect_report(run_scrutineer("check raft --property recovers --checkpoint job"), 64,
                "no checkpoint");
  expect_report(run_scrutineer("check raft --property recovers --search cover"), 65,
                "a cover cannot");
  expect_report(run_scrutineer("simulate raft --property recovers"), 64, "cannot decide");
  expect_report(run_scrutineer("sweep raft --no-recovery --seed 2"), 64, "--seed");
}

}  // namespace scrutineer::test
