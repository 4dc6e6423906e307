// The setting `failing_links`: a known topology in the place of a search over cuts.
#include <doctest/doctest.h>

#include "tests/cli/json_run.h"

namespace scrutineer::test {

TEST_CASE("failing links: the states are those of a search over cuts that keeps to them") {
  const std::string ring = SCRUTINEER_SOURCE_DIR "/examples/protocols/ring.lua";
  for (const std::string& protocol : {ring, std::string("raft --max-term 1")}) {
    const std::string plain = protocol + " --no-reduction";
    const auto count = [&](const std::string& more) {
      return check_json(plain + more).at("distinct").get<int>();
    };
    CAPTURE(protocol);
    // Two servers have one split.
    CHECK(count(" --servers 2 --set failing_links=n1/n2") ==
          count(" --servers 2 --set max_cuts=1"));
    // With one cut, a run has seen no split, or one of four.
    int all = count("");
    for (const char* groups : {"n1/n2,n3", "n2/n1,n3", "n3/n1,n2", "n1/n2/n3"}) {
      all += count(std::string(" --set failing_links=") + groups) - count("");
    }
    CHECK(all >= count(" --set max_cuts=1"));
    CHECK(count(" --set failing_links=n1/n2,n3") < count(" --set max_cuts=1"));
    CHECK(count(" --set failing_links=n1/n2,n3") == count(" --set failing_links=n1-n2,n3-n1"));
    CHECK(count(" --set failing_links=n1-n2") == count(" --set failing_links=n1>n2,n2>n1"));
  }
}

TEST_CASE("failing links: no reduction changes a verdict or a length") {
  const std::string file = SCRUTINEER_SOURCE_DIR "/examples/protocols/raft.lua";
  for (const std::string& protocol : {file, std::string("raft")}) {
    for (const char* links : {"n3-n2", "n3>n1", "n1/n2,n3"}) {
      for (const char* goal : {"a.role=='leader'and(b.role=='leader')",
                               "a.role=='leader'and(not(a:reaches(b)))and(b.term>a.term)"}) {
        const std::string line = protocol + " --set timeouts=suspect --set failing_links=" + links +
                                 " --reaches " + goal;
        CAPTURE(line);
        const nlohmann::json reduced = check_json(line).at("properties").at(0);
        const nlohmann::json plain = check_json(line + " --no-reduction").at("properties").at(0);
        CHECK(reduced.at("verdict") == plain.at("verdict"));
        CHECK(reduced.at("length") == plain.at("length"));
      }
    }
  }
  const std::string line = "raft --max-term 1 --set failing_links=n2-n3";
  CHECK(check_json(line).at("distinct") < check_json(line + " --no-reduction").at("distinct"));
  CHECK(run_line("check " + line + " --set guards.wait_for_quorum=false").exit_status == 1);
}

TEST_CASE("failing links: a partial partition is a loop, whose trace names the links") {
  const std::string line = "settle raft --set failing_links=n1-n2";
  const ProgramResult loop = run_line(line + " --trace -");
  REQUIRE_MESSAGE(loop.exit_status == 1, loop.err);
  CHECK(has(loop.out, "Partition(n1>n2 n2>n1)"));
  CHECK(has(loop.err, "failing_links n1-n2"));
  CHECK(run_inside({"replay", "-"}, loop.out).exit_status == 0);
  CHECK(run_line(line + " --set pre_vote=true").exit_status == 0);
  CHECK(run_line("possible raft --set failing_links=n1-n2 --no-repairs").exit_status == 0);
}

TEST_CASE("failing links: a wrong text is refused with what is accepted") {
  for (const char* text : {"n1", "n1-n1", "n1-n2-n3", "n1/n1", "n1-n2/n3", "n1-n9", "a-b", "n1-"}) {
    const ProgramResult result = run_line(std::string("check raft --set failing_links=") + text);
    CAPTURE(text);
    CHECK(result.exit_status == 65);
    CHECK(has(result.err, "n1,n2/n3"));
  }
  CHECK(has(run_line("check raft --set failing_links=n1-n4").err, "names n4, and servers is 3"));
}

}  // namespace scrutineer::test
