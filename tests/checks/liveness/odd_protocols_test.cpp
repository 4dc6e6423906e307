// Small protocols that were made to get a wrong answer about progress, and once did.
#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

// `first`: whether a node is n1.
ProgramResult asked_of(const std::string& rules, std::vector<std::string> words) {
  static const TemporaryFolder folder;  // traces name their files
  static int count = 0;
  words.insert(words.begin() + 1, folder.write(std::to_string(++count) + ".lua", R"(
protocol("odd", "made to mislead")
local function first(i) for j in each(all_nodes) do return j == i end end
)" + rules + R"(
waits_for_silence("Timeout", "leader")
function signal(me) return false end
function heeds(me) return all_nodes - me.id end
reachable("leader", "some node leads", function(a) return a.role == "leader" end)
)"));
  return run_inside(words);
}

// It asks again for as long as the no comes before the yes.
constexpr const char* race = R"(
volatile { role = one_of("idle", "asking", "refused", "leader") }
message "Ask" {}
message "Yes" {}
message "No" {}
function input.Timeout(me)
  needs(first(me.id) and me.role == "idle")
  me.role = "asking"
  broadcast(Ask {})
end
function receive.Ask(me, m)
  send(m.from, Yes {})
  send(m.from, No {})
end
function receive.No(me, m) if me.role == "asking" then me.role = "refused" end end
function receive.Yes(me, m)
  if me.role == "refused" then
    me.role = "asking"
    broadcast(Ask {})
  elseif me.role == "asking" then
    me.role = "leader"
  end
end
)";

}  // namespace

TEST_CASE("odd protocols: a loop of messages alone is fair, and chance leaves it") {
  CHECK(asked_of(race, {"settle", "--servers", "2"}).exit_status == 0);
  const ProgramResult loop =
      asked_of(race, {"settle", "--servers", "2", "--fairness", "fast,timers", "--trace", "-"});
  REQUIRE_MESSAGE(loop.exit_status == 1, loop.err);
  CHECK(run_inside({"replay", "-"}, loop.out).exit_status == 0);
  auto file = nlohmann::json::parse(loop.out);
  file["sequel"]["question"] = file["sequel"]["name"] = "settles: leader";
  CHECK(run_inside({"replay", "-"}, file.dump()).out.find("chance finds it") != std::string::npos);
}

TEST_CASE("odd protocols: a member that keeps an old term leaves only slow messages undecided") {
  const auto rules = [](const std::string& member) {
    return "persistent { term = term" + member + R"( }
volatile { role = one_of("follower", "leader"), tries = up_to(3) }
message "Word" {}
function receive.Word(me, m) end
function input.Timeout(me)
  needs(me.role == "follower" and me.tries < 3)
  me.term = me.term + 1
  me.tries = me.tries + 1
end
function input.Win(me)
  needs(me.role == "follower" and me.tries < 3)
  me.role = "leader"
end
)";
  };
  using Words = std::vector<std::string>;
  for (Words words : {Words{"possible", "--set", "max_lag=1"}, Words{"settle"},
                      Words{"settle", "--again", "--fairness", "delivery,timers"}}) {
    CAPTURE(words.back());
    words.insert(words.end(), {"--servers", "1"});
    const ProgramResult plain = asked_of(rules(""), words);
    CHECK_MESSAGE(plain.exit_status == 1, plain.out << plain.err);
    const ProgramResult held = asked_of(rules(", led = term"), words);
    const bool is_fast = words[0] == "settle" && words[1] != "--again";
    CHECK_MESSAGE(
        held.out.find(is_fast ? "VIOLATED" : "so terms cannot be lowered") != std::string::npos,
        held.out << held.err);
  }
}

TEST_CASE("odd protocols: a term that is begun and given up again is unrest") {
  const ProgramResult told = asked_of(R"(
persistent { term = term }
volatile { role = one_of("follower", "probing", "leader") }
message "Word" {}
function receive.Word(me, m) end
function input.Timeout(me)
  needs(me.role == "follower")
  if first(me.id) then me.role = "leader" else me.role = "probing"; me.term = me.term + 1 end
end
function input.GiveUp(me)
  needs(me.role == "probing")
  me.role = "follower"
  me.term = term_0
end
)",
                                      {"settle", "--servers", "2"});
  CHECK_MESSAGE(told.exit_status == 1, told.out << told.err);
}

TEST_CASE("odd protocols: what a node does about one peer is no excuse for another") {
  const ProgramResult told = asked_of(R"(
volatile { role = one_of("candidate", "leader"), votes = set_of_nodes }
message "Ask" {}
message "Yes" {}
function input.Timeout(me) end
function input.Request(me, peer)
  needs(first(me.id) and me.role == "candidate" and peer ~= me.id)
  send(peer, Ask {})
end
function receive.Ask(me, m) send(m.from, Yes {}) end
function receive.Yes(me, m)
  me.votes = me.votes + m.from
  if #me.votes == 2 then me.role = "leader" end
end
)",
                                      {"settle", "--again", "--fairness", "delivery,timers"});
  CHECK_MESSAGE(told.exit_status == 0, told.out << told.err);
}

TEST_CASE("odd protocols: where only max_term stops everybody, a trace is of no trap") {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/stuck.json";
  (void)run_inside({"explore", "raft", "--servers", "2", "--max-term", "1"},
                   "Timeout(n1)\nTimeout(n2)\nsave " + trace + "\n");
  auto file = nlohmann::json::parse(read_file(trace));
  file["version"] = 2;
  file["sequel"] = {{"question", "always possible: leader_followed"},
                    {"name", "leader_possible"},
                    {"lost", "all"}};
  const ProgramResult told = run_inside({"replay", "-"}, file.dump());
  CHECK(told.exit_status == 1);
  CHECK(told.out.find("leader_followed becomes true after") != std::string::npos);
}

}  // namespace scrutineer::test
