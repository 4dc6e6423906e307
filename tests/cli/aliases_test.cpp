// `max_delays`, the released name of `max_preemptions`.
#include "tests/cli/go_run.h"
#include "tests/cli/node_run.h"

namespace scrutineer::test {
namespace {

const std::string has_race = "--servers 2 --holds 'a.late < 2' ";

}  // namespace

TEST_CASE("alias: both names set one bound; people read the new one, and programs the old one") {
  const TemporaryFolder folder;
  for (const std::string key : {"max_preemptions", "max_delays"}) {
    CAPTURE(key);
    const std::string trace = folder.path() + "/" + key + ".json";
    const ProgramResult found = check_node(
        "chooses.py", fmt::format("{} --set {}=1 --json - --trace {}", has_race, key, trace));
    CHECK(found.exit_status == 1);
    CHECK(has(found.err, "max_preemptions 1"));
    for (const std::string& text : {found.out, read_file(trace)}) {
      CHECK(parse_json(text).at("settings").at("max_delays") == 1);
      CHECK(!parse_json(text).at("settings").contains("max_preemptions"));
    }
    CHECK(run_scrutineer("replay " + trace + " " + node_option("chooses.py")).exit_status == 0);
    const std::string file = folder.write("one.toml", key + " = 1\n");
    CHECK(check_node("chooses.py", has_race + file).exit_status == 1);

    const ProgramResult idle = check_node(
        "chooses.py", fmt::format("{} --set max_inputs.go=0 --set max_delays=1 --allow {} --json -",
                                  has_race, key));
    CHECK(idle.exit_status == 0);
    CHECK(has(parse_json(idle.out).at("remarks").dump(), R"("subject":"max_delays")"));
  }
}

TEST_CASE("alias: a run of a suite is named as its file spells it, so baselines still fit") {
  const TemporaryFolder folder;
  const auto list = [&](const std::string& defaults, const std::string& run) {
    const std::string text = fmt::format(
        "[defaults]\nnode = ['python3', '{}/tests/nodes/raft.py']\n{}\n[[run]]\nname = 'r'\n{}\n",
        SCRUTINEER_SOURCE_DIR, defaults, run);
    return run_scrutineer("suite --list " + folder.write("suite.toml", text));
  };
  CHECK(has(list("max_preemptions = [2, 3]", "max_delays = [0, 1]").out, "r/max_delays=1"));
  const std::string listed = list("max_delays = [2, 3]", "max_preemptions = [0, 1]").out;
  CHECK(has(listed, "r/max_preemptions=1"));
  CHECK(!has(listed, "max_delays"));
  expect(list("", "max_delays = 1\nmax_preemptions = 2"), 65, {"max_preemptions is given twice"});
}

TEST_CASE("alias: a bound under both names is refused, and a sweep keeps it under either") {
  const TemporaryFolder folder;
  expect(check_node("chooses.py", has_race + "--set max_delays=1 --set max_preemptions=0"), 64,
         {"max_preemptions is given twice, as 1 and 0"});
  expect(check_node("chooses.py",
                    has_race + folder.write("a.toml", "max_delays = 1\nmax_preemptions = 0\n")),
         65, {"max_preemptions is given twice"});
  const std::string sweep = fmt::format("sweep {} {} --set max_crashes=0 --max-term 1 ",
                                        node_option("chooses.py"), has_race);
  expect(run_scrutineer(sweep + "--set max_delays=0 --vary max_preemptions"), 64,
         {"is both set and varied"});
  const auto kept = parse_json(run_scrutineer(sweep + "--set max_delays=0 --json -").out);
  CHECK(kept.at("findings").empty());
  CHECK(kept.at("rungs").at(0).at("fixed").at("max_delays") == 0);
  const auto raised = parse_json(run_scrutineer(sweep + "--json -").out);
  CHECK(raised.at("verdict") == "violated");
  CHECK(raised.at("rungs").at(0).at("settings").contains("max_delays"));
}

TEST_CASE("alias: grow begins at its value, and JSON and JUnit keep the old name") {
  const TemporaryFolder folder;
  const std::string target = node_option("chooses.py") + " --set servers=2 --holds 'a.late < 9'";
  const ProgramResult grown =
      run_scrutineer("grow " + target + " --by max_preemptions --set max_delays=6 --json -");
  CHECK(parse_json(grown.out).at("searched").at(0).at("bounds").at("max_delays") == 6);
  const std::string junit = folder.path() + "/junit.xml";
  (void)run_scrutineer("sweep " + target + " --max-term 1 --set max_crashes=0 --junit " + junit);
  CHECK(has(read_file(junit), "sweep/max_delays=2"));
  CHECK(has(read_file(junit), R"(name="max_delays" value="2")"));
}

TEST_CASE("alias: a program keeps its own setting of the new name") {
  const std::string own = has_race + "--set max_preemptions=5 ";
  CHECK(check_node("chooses.py namesake", own).exit_status == 0);
  CHECK(check_node("chooses.py namesake", own + "--set max_delays=1").exit_status == 1);
}

}  // namespace scrutineer::test
