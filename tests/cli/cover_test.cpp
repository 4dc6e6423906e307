// `check --search cover` on models, and what it refuses.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/json_run.h"

namespace scrutineer::test {
namespace {

std::vector<std::string> verdicts_of_properties(const nlohmann::json& result) {
  std::vector<std::string> all = {result.at("verdict")};
  for (const auto& one : result.at("properties")) all.push_back(one.at("verdict"));
  return all;
}

}  // namespace

TEST_CASE("cover: models of all kinds have the verdicts of the exact search") {
  const std::string files = SCRUTINEER_SOURCE_DIR "/examples/protocols/";
  for (const std::string& target : std::vector<std::string>{
           "raft", "raft --servers 2 --set max_crashes=1", "raft --max-term 1 --set max_cuts=1",
           "raft --max-term 1 --set max_cuts=1 --set timeouts=suspect", "raft --set network=fifo",
           "raft --set max_entries=1", "raft --max-term 1 --set max_entries=1", "split-brain",
           "vote-twice", "forget-term", "bully", "bully --set timeouts=suspect",
           files + "lease-lock.lua", files + "ring.lua", files + "raft.lua"}) {
    CAPTURE(target);
    const auto cover = check_json(target + " --continue --search cover");
    CHECK(verdicts_of_properties(cover) ==
          verdicts_of_properties(check_json(target + " --continue")));
    if (cover.at("verdict") != "holds" || !cover.at("cover").at("suspected").empty()) continue;
    CHECK(cover.at("cover").at("certified") == true);
  }
}

TEST_CASE("cover: it has far fewer states, and the same result for any threads") {
  const std::string line = "check raft --max-term 3 --search cover --quiet --json - --threads ";
  const ProgramResult one = run_line(line + "1");
  CHECK(one.exit_status == 0);
  CHECK(without_costs(one.out) == without_costs(run_line(line + "4").out));
  const auto plain = check_json("raft --max-term 3 --search cover --no-reduction");
  CHECK(plain.at("verdict") == "holds");
  CHECK(parse_json(one.out).at("distinct").get<int>() * 4 < plain.at("distinct").get<int>());
  CHECK(check_json("raft --search cover --no-reduction").at("distinct").get<int>() * 10 <
        check_json("raft --no-reduction").at("distinct").get<int>());
}

TEST_CASE("cover: a limit proves nothing, and the exact search suggests the cover") {
  const ProgramResult cut = run_line("check raft --max-term 3 --search cover --max-states 100");
  CHECK(cut.exit_status == 2);
  CHECK(has(cut.out, "not finished"));
  CHECK(!has(cut.out, "--search cover often"));
  CHECK(has(run_line("check raft --max-term 3 --max-states 100").out, "--search cover"));
  CHECK(!has(run_line("check raft --max-states 9 --holds m.term<=a.term").out, "--search cover"));
}

TEST_CASE("cover: a short counterexample is a shortest one, and replays") {
  const TemporaryFolder folder;
  const std::string trace = folder.write("trace.json", "");
  const ProgramResult found = run_line("check forget-term --search cover --trace " + trace);
  CHECK(found.exit_status == 1);
  const auto exact = property_in(check_json("forget-term"), "election_safety");
  CHECK(has(found.out, fmt::format("election_safety in {} steps", exact.at("length").get<int>())));
  CHECK(has(run_line("replay " + trace).out, "election_safety"));
}

TEST_CASE("cover: what it cannot decide is refused with the reason") {
  const auto expect = [](const std::string& options, int status, const std::string& part) {
    const ProgramResult result = run_line("check raft --search " + options);
    CHECK_MESSAGE(result.exit_status == status, options);
    CHECK_MESSAGE(has(result.err, part), result.err);
  };
  expect("cover --holds m.term<=a.term", 65, "speaks of messages in flight");
  expect("cover --within a.up", 65, "a constraint leaves states out");
  expect("cover --set terms=relative", 65, "terms is relative");
  expect("cover --checkpoint nowhere", 64, "--search cover and --checkpoint cannot go together");
  expect("cover --estimate", 64, "--estimate");
  expect("wide", 64, "cover");
}

TEST_CASE("cover: a suite has it as a search") {
  const TemporaryFolder folder;
  const std::string suite = folder.write("covers.toml", R"(
[defaults]
search = "cover"
[[run]]
variant = "raft"
[[run]]
variant = "vote-twice"
expect = { election_safety = { verdict = "violated", length = 6 } }
)");
  const std::string json = folder.write("covers.json", "");
  const ProgramResult result = run_line(fmt::format("suite {} --no-cache --json {}", suite, json));
  CHECK_MESSAGE(result.exit_status == 0, result.out << result.err);
  CHECK(has(result.out, "(cover, "));
  const ProgramResult refused = run_line("suite " + folder.write("messages.toml", R"(
[[run]]
search = "cover"
properties = ["holds: m.term <= a.term"]
)"));
  CHECK(refused.exit_status == 65);
  CHECK(has(refused.err, "messages.toml:2"));
}

}  // namespace scrutineer::test
