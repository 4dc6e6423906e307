// What a trace of a protocol file says of the file, and of what its functions changed.
#include <doctest/doctest.h>

#include "tests/cli/json_run.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

const std::string gallery = SCRUTINEER_SOURCE_DIR "/examples/protocols/";

// "/my-raft.lua:7", where the file has this text.
std::string place_of(const std::string& text, const std::string& part) {
  const auto before = text.begin() + static_cast<std::ptrdiff_t>(text.find(part));
  return "/my-raft.lua:" + std::to_string(1 + std::count(text.begin(), before, '\n'));
}

}  // namespace

TEST_CASE("protocol trace: a step has the line of the rule that took it") {
  const TemporaryFolder folder;
  const std::string text = read_file(gallery + "raft.lua");
  const std::string file = folder.write("my-raft.lua", text);
  const std::string trace = folder.path() + "/trace.json";
  const std::vector<std::string> check = {
      "check", file, "--set", "guards.vote_once_per_term=false", "--property", "vote_once"};
  const std::string timeout = place_of(text, "function input.Timeout");
  const std::string request = place_of(text, "function receive.RequestVote");

  for (const char* format : {"text", "markdown", "html"}) {
    CAPTURE(format);
    auto words = check;
    words.insert(words.end(), {"--format", format});
    CHECK(has(run_inside(words).out, request + ")"));
  }

  auto words = check;
  words.insert(words.end(), {"--trace", trace, "--quiet"});
  CHECK(run_inside(words).exit_status == 1);
  const auto steps = nlohmann::json::parse(read_file(trace)).at("steps");
  CHECK(steps.at(0).at("place") == folder.path() + timeout);
  CHECK(steps.at(2).at("place") == folder.path() + request);

  // The same trace, whatever line the rule has by now.
  folder.write("my-raft.lua", "-- mine\n" + text);
  CHECK(run_inside({"replay", trace}).exit_status == 0);
}

TEST_CASE("protocol trace: of a property about steps it says what the last step changed") {
  const auto why = [](const std::string& guard, const std::string& property) {
    const std::string line = "check " + gallery + "raft.lua --property " + property +
                             " --set max_crashes=1 --json - --quiet --set guards." + guard +
                             "=false";
    const auto result = parse_json(run_line(line).out);
    std::string text;
    const auto found = property_in(result, property);
    for (const auto& one : found.at("explanation").at("proof")) {
      text += one.at("text").get<std::string>() + "\n";
    }
    return text;
  };
  const std::string vote = why("vote_once_per_term", "vote_once");
  CHECK_MESSAGE(
      has(vote, "n2 voted for itself in term 1 at step 2.\nIt gave its vote to n1 at step 3 ("),
      vote);
  const std::string lost = why("persist_vote", "vote_once");
  CHECK_MESSAGE(has(lost, "n1 voted for itself in term 1 at step 1."), lost);
  CHECK_MESSAGE(has(lost, " erased its vote, so it can vote again in term 1."), lost);
  const std::string term = why("persist_term", "term_monotonic");
  CHECK_MESSAGE(has(term, "n1 entered term 1 at step 1.\nIts crash at step 2"), term);
  CHECK_MESSAGE(has(term, " took it back to term 0."), term);
}

// The node that becomes the primary is "normal" again, as in the beginning.
TEST_CASE("protocol trace: a proof names the last step, whatever it leads back to") {
  const std::string file = gallery + "viewstamped-replication.lua:forgetful";
  const auto found = property_in(check_json(file), "committed_stays");
  const std::string text = found.at("explanation").at("proof").dump();
  CHECK_MESSAGE(has(text, "The status of n2 had been changing since step 8"), text);
  CHECK_MESSAGE(has(text, "and became normal at step 9"), text);
}

TEST_CASE("protocol trace: a flag is true or false, and a negation is not negated again") {
  const TemporaryFolder folder;
  const std::string file = folder.write("lock.lua", R"(protocol("lock", "one node has the lock")
guard("ask", "a node asks before it takes the lock")
volatile { has_lock = flag, silent = flag }
function input.Hush(me) me.silent = true end
function input.Take(me)
  needs(not me.silent)
  if not guards.ask then me.has_lock = true end
end
invariant("one", "one node has the lock", function(a, b) return not (a.has_lock and b.has_lock) end)
)");
  const auto result = run_inside({"check", file, "--set", "guards.ask=false", "--columns", "300"});
  CHECK_MESSAGE(has(result.out, "The flag has_lock of n1 has been true since step 1"), result.out);
  CHECK_MESSAGE(has(result.out, "the flag has_lock of n1 is false"), result.out);

  const std::string trace = folder.path() + "/trace.json";
  REQUIRE(run_inside({"check", file, "--reaches", "a.silent", "--trace", trace}).exit_status == 0);
  const std::string why = run_inside({"why-not", trace, "Take(n1)"}).out;
  CHECK_MESSAGE(has(why, "is not enabled after step 1: me.silent is true\n"), why);
}

TEST_CASE("protocol trace: what no file declares has no line") {
  const auto result = run_inside({"check", "vote-twice", "--format", "json"});
  CHECK_FALSE(has(result.out, "\"place\""));
}

}  // namespace scrutineer::test
