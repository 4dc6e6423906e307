// Traces, results and baselines of the released commits open, whole.
#include <doctest/doctest.h>

#include <fstream>

#include "tests/paths.h"
#include "tests/released/released_copy.h"
#include "tests/skipping.h"

namespace scrutineer::test {
namespace {

// `programs_slow_test.cpp` replays these.
const std::set<std::string> needs_more_tools = {"redis.json", "python-peers.json", "java.json",
                                                "go-ledger.json", "go-register.json"};

std::vector<std::string> traces_in(const ReleasedCopy& copy) {
  std::vector<std::string> names;
  for (const std::string& name : names_in(copy.path(""))) {
    if (name.ends_with(".json")) names.push_back(name);
  }
  return names;
}

// The option that names the program of a trace; empty for the trace of a protocol.
std::string program_of(const std::string& trace) {
  if (trace.starts_with("node")) return " --node 'python3 node.py'";
  if (trace.starts_with("go-")) return " --go " + trace.substr(3, trace.find('.') - 3);
  if (trace == "two-torn-types.json") {
    return " --node 'python3 " + test_paths::source() + "/tests/nodes/corners.py two_torn_types'";
  }
  return trace == "torn.json" ? " --node 'python3 torn.py'" : "";
}

int replay_status(const ReleasedCopy& copy, const nlohmann::json& document,
                  const std::string& node = "") {
  std::ofstream(copy.path("changed")) << document;
  return copy.run("scrutineer replay - <changed" + node).exit_status;
}

}  // namespace

TEST_CASE("released: every trace and result replays, and is shown with all of its steps") {
  std::size_t count = 0;
  for (const char* commit : released_commits) {
    const ReleasedCopy copy(commit);
    for (const std::string& name : traces_in(copy)) {
      INFO(commit << "/" << name);
      ++count;
      const std::string node = program_of(name);
      const bool can_replay = !needs_more_tools.contains(name) &&
                              (node.empty() || has_tool(has(node, "--go") ? "go" : "python3"));
      if (can_replay) {
        const ProgramResult replayed = copy.run("scrutineer replay " + name + node);
        CHECK_MESSAGE(replayed.exit_status == 0, replayed.out << replayed.err);
      }
      CHECK(copy.run("scrutineer show " + name).exit_status == 0);
      const auto stored = parse_json(read_file(copy.path(name)));
      if (!stored.contains("steps")) continue;
      const auto shown = parse_json(copy.run("scrutineer show --format json " + name).out);
      for (const char* member : {"variant", "description", "settings", "property"})
        CHECK(shown.at(member) == stored.at(member));
      REQUIRE(shown.at("steps").size() == stored.at("steps").size());
      for (std::size_t k = 0; k < stored.at("steps").size(); ++k)
        CHECK(shown["steps"][k]["action"]["name"] == stored["steps"][k]["action"]["name"]);
      if (can_replay) CHECK(replay_status(copy, shown, node) == 0);
    }
  }
  CHECK(count >= 42);
}

TEST_CASE("released: a trace with an environment is still judged, member by member") {
  const ReleasedCopy copy("007122b");
  const auto stored = parse_json(read_file(copy.path("around-late-write.json")));
  CHECK(replay_status(copy, stored) == 0);  // with its members in another order
  const auto status_with = [&](const char* pointer, const nlohmann::json& value) {
    auto changed = stored;
    changed[nlohmann::json::json_pointer(pointer)] = value;
    return replay_status(copy, changed);
  };
  CHECK(status_with("/steps/4/state/environment/lock/left", 2) == 1);
  CHECK(status_with("/steps/6/state/environment/servers/0/lease/epoch", 2) == 1);
  CHECK(status_with("/steps/12/state/environment/stale", false) == 1);
  CHECK(status_with("/steps/11/action/write/token", 1) == 1);
  CHECK(status_with("/steps/11/action/text", "ReceiveWrite(0 of n1 #1)") == 65);
  CHECK(status_with("/description", "another") == 65);
  CHECK(status_with("/initial/environment/unknown", 1) == 65);
  for (const char* pointer : {"/initial/environment", "/initial/environment/servers", "/initial",
                              "/steps/11/action/write", "/steps/6/state/environment/writes/0"}) {
    CHECK_MESSAGE(status_with(pointer, 7) == 65, pointer);
  }
}

// A result has the states of a trace file, and no digest.
TEST_CASE("released: the traces of a result with an environment replay") {
  const ReleasedCopy copy("007122b");
  const auto trace = parse_json(read_file(copy.path("lease.json")));
  auto result = parse_json(read_file(copy.path("result.json")));
  result["settings"] = trace["settings"];
  result["properties"] = {{{"name", "vote_once"}, {"verdict", "undecided"}, {"trace", nullptr}},
                          {{"name", "lease_exclusive"},
                           {"verdict", "violated"},
                           {"trace", {{"initial", trace["initial"]}, {"steps", trace["steps"]}}}}};
  CHECK(replay_status(copy, result) == 0);
}

TEST_CASE("released: a baseline knows its bugs again") {
  for (const char* commit : released_commits) {
    const ProgramResult result =
        ReleasedCopy(commit).run("scrutineer suite gate.toml --baseline known-bugs.txt");
    CHECK_MESSAGE(result.exit_status == 0, commit << result.out << result.err);
    CHECK(has(result.out, "2 runs: 2 known"));
  }
}

TEST_CASE("released: the starters of 'init node' hold, unchanged") {
  struct Row {
    std::string commit, tool, build, program;
  };
  const std::vector<Row> rows = {{"0840cc01", "python3", "true", "python3 node.py"},
                                 {"0840cc01", "node", "true", "node node.mjs"},
                                 {"de478f2", "python3", "true", "python3 node.py"},
                                 {"de478f2", "go", "go build -o node node.go", "./node"},
                                 {"de478f2", "cc", "cc node.c -ljansson -o node", "./node"}};
  for (const Row& row : rows) {
    INFO(row.commit);
    const ReleasedCopy copy(row.commit);
    if (!has_tool(row.tool)) continue;
    if (row.tool == "cc" && copy.run("pkg-config --exists jansson").exit_status != 0) {
      report_missing("jansson");
      continue;
    }
    const ProgramResult result =
        copy.run(row.build + " && scrutineer check --node '" + row.program + "'");
    CHECK_MESSAGE(result.exit_status == 0, row.tool << result.out << result.err);
    CHECK(has(result.out, "HOLDS"));
  }
}

TEST_CASE("released: a first baseline knows its bugs with mitigations, and no others") {
  const ReleasedCopy copy("007122b");
  const std::string suite = "scrutineer suite mitigations.toml --baseline mitigations-bugs.txt";
  const ProgramResult known = copy.run(suite);
  CHECK_MESSAGE(known.exit_status == 0, known.out << known.err);
  CHECK(has(known.out, "5 runs: 5 known"));
  const ProgramResult other =
      copy.run("sed -i 's/Tick late n1/Tick late n2/' mitigations-bugs.txt && " + suite);
  CHECK(other.exit_status == 3);
  CHECK(has(other.out, "4 known, 1 failed"));
}

}  // namespace scrutineer::test
