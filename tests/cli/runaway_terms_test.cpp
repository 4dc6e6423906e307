// What `possible` and `settle` say where terms rise for ever, at a limit, and after a trace.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/json_run.h"

namespace scrutineer::test {
namespace {

std::string kept_protocol(const std::string& name) {
  return std::string(SCRUTINEER_SOURCE_DIR) + "/tests/cli/protocols/" + name + ".lua";
}

void check_answer(const std::string& line, int exit_status, const std::string& says) {
  const ProgramResult result = run_line(line);
  CAPTURE(line);
  CHECK_MESSAGE(result.exit_status == exit_status, result.out << result.err);
  CHECK_MESSAGE(has(result.out + result.err, says), result.out << result.err);
}

// Checks that the trace of a violation replays, and returns it.
nlohmann::json replayed_trace(const std::string& line) {
  const ProgramResult found = run_line(line + " --trace -");
  REQUIRE_MESSAGE(found.exit_status == 1, found.err);
  const ProgramResult replay = run_inside({"replay", "-"}, found.out);
  CHECK_MESSAGE(replay.exit_status == 0, replay.out << replay.err);
  return parse_json(found.out);
}

}  // namespace

TEST_CASE("runaway terms: a node that nobody listens to is a loop, unless another one leads") {
  for (const std::string lag : {"", " --set max_lag=4"}) {
    const std::string line = "settle " + kept_protocol("runaway-term") + lag;
    check_answer(line, 1, "The term of n1 runs away");
    check_answer(line + " --set who_leads=n2", 0, "HOLDS");
    CHECK(replayed_trace(line).at("sequel").at("terms_later") == 1);
  }
}

TEST_CASE("runaway terms: a goal that no state has is a trap at once") {
  const std::string line = "possible " + kept_protocol("lone-candidate-possible");
  check_answer(line, 1, "in 0 steps");
  check_answer(line + " --set max_lag=2", 1, "in 0 steps");
  CHECK(replayed_trace(line).at("steps").empty());
  // This goal is true after 26 timeouts, which no search sees.
  std::string distant = "a.term>b.term";
  for (int k = 0; k < 25; ++k) distant += "+1";
  check_answer(line + " --servers 2 --reaches " + distant, 2, "INCOMPLETE");
}

TEST_CASE("runaway terms: a gap that narrows is no way to the goal") {
  const std::string rules = R"(protocol("level", "n2 leads if it draws level")
setting("ahead", 0, 9, "how often n1 rises")
setting("behind", 0, 9, "how often n2 rises after that")
usual { servers = 2 }
persistent { term = term, rises = up_to(9), begun = flag, leads = flag }
message "Rise" {}
message "Is" { term = term }
message "Go" {}
local function rise(me, most)
  needs(me.rises < most)
  me.term, me.rises = me.term + 1, me.rises + 1
end
function input.Timeout(me)
  needs(me.id == n1 or me.begun)
  rise(me, me.id == n1 and settings.ahead or settings.behind)
  if me.id == n2 then send(n1, Rise {}) elseif me.rises == settings.ahead then send(n2, Go {}) end
end
function receive.Go(me, m) me.begun = true end
function receive.Rise(me, m) send(n2, Is { term = me.term }) end
function receive.Is(me, m) if m.term == me.term then me.leads = true end end
waits_for_silence("Timeout", "leader")
function signal(me) return false end
reachable("leader", "some node leads", function(a) return a.leads end)
)";
  const TemporaryFolder folder;
  const std::string file = folder.write("level.lua", rules);
  for (const std::string command : {"settle", "possible"}) {
    for (int ahead = 2; ahead <= 8; ++ahead) {
      const auto status = [&](int behind) {
        return run_line(fmt::format("{} {} --set ahead={} --set behind={} {}", command, file, ahead,
                                    behind, command == "possible" ? "--set max_losses=0" : ""))
            .exit_status;
      };
      CAPTURE(command);
      CAPTURE(ahead);
      const int never = status(ahead - 1);
      CHECK((never == 1 || never == 2));
      const int always = status(ahead);
      CHECK((always == 0 || always == 2));
    }
  }
  check_answer("settle " + file + " --set ahead=5 --set behind=5", 2, "catches up");
}

TEST_CASE("runaway terms: a node that can rise for as long as it takes draws level") {
  const TemporaryFolder folder;
  const std::string file = folder.write("catch.lua", R"(protocol("catch", "n2 has to pass n1")
usual { servers = 2 }
persistent { term = term, leads = flag }
message "Ask" { term = term }
message "Yes" {}
function input.Timeout(me)
  needs(not me.leads)
  me.term = me.term + 1
  if me.id == n2 then send(n1, Ask { term = me.term }) end
end
function receive.Ask(me, m) if m.term > me.term then send(n2, Yes {}) end end
function receive.Yes(me, m) me.leads = true end
waits_for_silence("Timeout", "leader")
function signal(me) return me.leads end
function heeds(me) return all_nodes - me.id end
reachable("leader", "some node leads", function(a) return a.leads end)
)");
  const nlohmann::json result = parse_json(run_line("settle " + file + " --quiet --json -").out);
  CHECK(result.at("verdict") == "holds");
  CHECK(result.at("properties").at(0).at("future").at("cut") == false);
  check_answer("settle " + file + " --fairness fast,timers", 1, "VIOLATED");
}

TEST_CASE("runaway terms: what happens only after many terms is never ruled out") {
  const TemporaryFolder folder;
  const std::string file = folder.write("late.lua", R"(protocol("late", "n1 deposes n2 in the end")
setting("after", 3, 30, "how many terms that takes")
setting("by", { "gap", "count" }, "whether n2 measures the gap, or n1 counts")
usual { servers = 2 }
persistent { term = term, tries = up_to(30), leads = flag }
message "Ask" { term = term, is_enough = flag }
initially(function(me) me.leads = me.id == n2 end)
function input.Timeout(me)
  needs(me.id == n1)
  me.term = me.term + 1
  if settings.by == "count" then me.tries = min(me.tries + 1, settings.after) end
  send(n2, Ask { term = me.term, is_enough = me.tries == settings.after })
end
function receive.Ask(me, m)
  local term = me.term
  for _ = 1, settings.by == "gap" and settings.after or 0 do
    if term >= m.term then return end
    term = term + 1
  end
  if settings.by == "gap" or m.is_enough then me.leads = false end
end
waits_for_silence("Timeout", "leader")
function signal(me) return false end
reachable("leader", "some node leads", function(a) return a.leads end)
)");
  for (const char* by : {"gap", "count"}) {
    for (const int after : {2, 3, 5, 8, 12, 25}) {
      const std::string line = fmt::format("settle {} --set by={} --set after={}", file, by, after);
      check_answer(line, after <= 5 ? 1 : 2, after <= 5 ? "VIOLATED" : "INCOMPLETE");
    }
  }
  check_answer("settle " + file + " --again --set by=count --set after=8", 2, "a loop was found");
}

TEST_CASE("runaway terms: a service runs away, or a node goes on from its older term") {
  const std::string ending = R"(
waits_for_silence("Timeout", "leader")
function signal(me) return me.leads end
function heeds(me) return all_nodes - me.id end
reachable("leader", "some node leads", function(a) return a.leads end)
)";
  const TemporaryFolder folder;
  const std::string registry = folder.write("registry.lua", R"(protocol("registry", "n3 flaps")
service "registry" { epoch = term }
volatile { leads = flag }
function input.Timeout(me) needs(me.id == n1) me.leads = true end
function input.Flap(me, registry) needs(me.id == n3) registry.epoch = registry.epoch + 1 end)" +
                                                                ending);
  check_answer("settle " + registry, 0, "HOLDS");
  check_answer("settle " + registry + " --set max_cuts=1", 1, "VIOLATED");  // n1 is cut off
  const std::string ballots = folder.write("ballots.lua", R"(protocol("ballots", "two terms a node")
usual { servers = 2 }
persistent { ballot = term, promised = term, leads = flag }
message "Prepare" { ballot = term }
function input.Timeout(me) me.ballot = me.ballot + 1 broadcast(Prepare { ballot = me.ballot }) end
function receive.Prepare(me, m) me.promised = max(me.promised, m.ballot) end)" +
                                                              ending);
  check_answer("settle " + ballots, 1, "VIOLATED");
}

TEST_CASE("runaway terms: turns go round, and a refusal names the member and the line") {
  check_answer("settle " + kept_protocol("settle-turns") + " --set max_crashes=1", 0, "HOLDS");
  check_answer("possible " + kept_protocol("reset-term-member") + " --set max_lag=2", 65,
               "(member since, line 6) goes back to term 0");
  check_answer("possible " + kept_protocol("reset-term-member"), 0, "HOLDS");
}

TEST_CASE("a search for loops that meets a limit says what it visited, and what is smaller") {
  const std::string line = "settle " + kept_protocol("settle-blow-up") +
                           " --set guards.candidate_answers=false --set max_crashes=1"
                           " --set max_cuts=1 --set max_lag=2 --max-states 2000";
  check_answer(line, 2, "states were visited");
  check_answer(line, 2, "--set network=rpc");
  const nlohmann::json result = parse_json(run_line(line + " --quiet --json -").out);
  CHECK(result.at("properties").at(0).at("future").at("visited") >= 2000);
}

TEST_CASE("after --start the goal is the protocol's, and a loop begins with the trace") {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/start.json";
  const auto start_where = [&](const std::string& settings, const std::string& expression) {
    std::vector<std::string> words = words_of("check " + settings + " --trace " + trace);
    words.insert(words.end(), {"--reaches", expression});
    REQUIRE(run_inside(words).exit_status == 0);
  };
  start_where("raft --set network=at-most-once", "a.role == 'candidate' and b.role == 'candidate'");
  check_answer("possible --start " + trace, 0, "leader_followed");
  check_answer("settle --start " + trace, 0, "leader_followed");
  check_answer("check --start " + trace, 0, "a.role == 'candidate'");

  start_where(kept_protocol("runaway-term") + " --max-term 7 --set network=at-most-once",
              "a.term > b.term + 1 + 1 + 1 + 1");
  check_answer("settle --at 0 --start " + trace, 1, "in 6 steps");
  check_answer("settle --set who_leads=n2 --start " + trace, 0, "HOLDS");

  start_where(kept_protocol("runaway-term"), "a.term > b.term + 1");
  const nlohmann::json loop = replayed_trace("settle --start " + trace);
  const nlohmann::json first = parse_json(read_file(trace)).at("steps");
  REQUIRE(loop.at("steps").size() > first.size());
  for (std::size_t k = 0; k < first.size(); ++k) {
    CHECK(loop.at("steps").at(k).at("action") == first.at(k).at("action"));
  }
}

}  // namespace scrutineer::test
