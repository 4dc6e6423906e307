// The protocol file for membership changes, as a user gets it.
#include <doctest/doctest.h>

#include <map>

#include "tests/cli/json_run.h"

namespace scrutineer::test {

TEST_CASE("raft-members: in the file that init writes, each bug shows and each repair holds" *
          doctest::test_suite("unsanitized")) {
  const TemporaryFolder folder;
  const std::string file = folder.write("members.lua", run_line("init raft-members").out);
  const std::string report = folder.path() + "/suite.json";
  const auto suite =
      run_inside({"suite", file, "--strict", "--no-cache", "--quiet", "--json", report});
  REQUIRE_MESSAGE(suite.exit_status == 0, suite.out << suite.err);

  const nlohmann::json all = parse_json(read_file(report));
  std::map<std::string, nlohmann::json> results;
  for (const auto& run : all.at("runs")) results[run.at("name")] = run.at("result");

  // How often an action happens in the reported story. Another bug of that length would differ.
  struct Story {
    std::string bug, action;
    int times;
  };
  const std::vector<Story> stories = {
      {"early-change", "ChangeOne", 2},        {"stand-unapplied", "Apply", 2},
      {"union-quorum", "EnterJoint", 1},       {"learner-counts", "ChangeOne", 0},
      {"no-vote-for-itself", "EnterJoint", 1}, {"newcomer-refuses", "EnterJoint", 1},
      {"removed-disturbs", "ChangeOne", 1}};
  CHECK(results.size() == 1 + 2 * stories.size());
  for (const Story& story : stories) {
    CAPTURE(story.bug);
    CHECK(results.at(story.bug + "-repaired").at("verdict") == "holds");
    const auto& steps = results.at(story.bug).at("properties").at(0).at("trace").at("steps");
    CHECK(std::count_if(steps.begin(), steps.end(), [&](const nlohmann::json& step) {
            return step.at("action").at("name") == story.action;
          }) == story.times);
  }
}

}  // namespace scrutineer::test
