// What `possible` and `settle` answer of protocol files, however these are written.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "tests/cli/answer_rows.h"

namespace scrutineer::test {

TEST_CASE("protocol answers: a rule that names max_term makes no trap") {
  const std::string rules = R"(protocol("terms", "terms rise")
persistent { term = term }
volatile { won = flag }
reachable("won", "somebody has won", function(a) return a.won end)
function input.Lose(me) needs(me.won) me.won = false end
)";
  const std::string win = " me.term = me.term + 1 me.won = true end";
  for (const std::string condition :
       {"needs(not me.won)", "needs(not me.won and me.term < max_term)",
        "needs(not me.won) needs(max_term > me.term)"}) {
    for (const char* terms : {"1", "2"}) {
      check_rows(rules, {{"function input.Win(me) " + condition + win,
                          {"possible", "--servers", "2", "--max-term", terms},
                          "HOLDS"}});
    }
  }
}

TEST_CASE("protocol answers: a question with a name is the one that it stands for") {
  const std::string rules = R"(protocol("count", "nodes count to three")
persistent { number = up_to(3) }
function input.Count(me) needs(me.number < 3) me.number = me.number + 1 end
waits_for_silence("Count", "a node that is done")
function signal(me) return me.number == 3 end
function heeds(me) return all_nodes - me.id end
reachable("done", "a node has counted to three", function(a) return a.number == 3 end)
)";
  const std::vector<std::pair<std::string, bool>> questions = {
      {"always possible: done", true},
      {"always possible within 1 step: done", false},
      {"always possible within 3 steps: done", true},
      {"possible without repairs within 1 step: done", false},
      {"possible without repairs within 3 steps: done", true},
      {"settles: done", true},
      {"settles if fast and timers: done", true},
      {"again and again if timers are fair: done", true}};
  for (const auto& [asks, holds] : questions) {
    const std::string file = R"(question("named", "the question", ")" + asks + R"("))";
    for (const std::string& name : {std::string("named"), asks}) {
      check_rows(rules, {{file,
                          {"check", "--servers", "2", "--property", name},
                          holds ? "HOLDS: " : name + " is violated"}});
    }
  }
  check_rows(rules, {{R"(question("far", "it is far", "always possible within 3 steps: done"))",
                      {"check", "--servers", "2", "--property", "far within 1 step"},
                      "far within 1 step is violated"}});
}

TEST_CASE("protocol answers: the end of the terms is not the end of the elections") {
  const std::string rules = R"(protocol("lag", "two nodes take turns")
persistent { term = term }
volatile { leads = flag }
function input.Timeout(me) needs(me.id ~= n3) me.term = me.term + 1 me.leads = true end
waits_for_silence("Timeout", "a leader")
function signal(me) return me.leads end
function heeds(me) return nobody end
reachable("led", "somebody leads", function(a) return a.leads end)
)";
  check_rows(rules, {{"", {"settle", "--max-term", "1"}, "VIOLATED"},
                     {"", {"settle", "--max-term", "5"}, "VIOLATED"},
                     {"", {"settle", "--max-term", "6"}, "accepted: 1 to 5"},
                     {"", {"settle", "--max-term", "7"}, "accepted: 1 to 5"}});
}

TEST_CASE("protocol answers: whoever is down or unheard counts as down where elections settle") {
  const std::string rules = R"(protocol("down", "nodes lead")
persistent { leads = flag }
function input.Lead(me) me.leads = true end
waits_for_silence("Lead", "a leader")
function signal(me) return me.leads end
reachable("all_up", "all nodes are up", function(a, b, c) return a.up and b.up and c.up end)
reachable("led", "somebody leads", function(a) return a.leads end)
)";
  const auto asked = [&](const std::string& goal, const std::string& bound) {
    return std::vector<std::string>{"settle", "--property", goal, "--set", bound};
  };
  check_rows(rules, {{"", asked("all_up", "max_crashes=0"), "HOLDS"},
                     {"", asked("all_up", "max_crashes=1"), "VIOLATED"},
                     {"", asked("all_up", "max_cuts=1"), "VIOLATED"},
                     {"", asked("led", "max_crashes=1"), "HOLDS"}});
}

TEST_CASE("protocol answers: messages that begin to go to and fro after a crash never settle") {
  const std::string rules = R"(protocol("pong", "after a crash, messages go to and fro for ever")
persistent { begun = flag }
volatile { fresh = flag, lost = flag }
message "Begun" {}
message "Pong" {}
function input.Begin(me)
  needs(not me.begun)
  me.begun, me.fresh = true, true
  broadcast(Begun {})
end
function receive.Begun(me, m)
  if me.begun and not me.fresh then send(m.from, Pong {}) return end
  if not me.begun then
    me.begun, me.fresh = true, true
    send(m.from, Begun {})
  end
end
function receive.Pong(me, m) me.lost = true send(m.from, Pong {}) end
function signal(me) return me.begun end
waits_for_silence("Begin", "a leader")
reachable("fine", "nobody is lost", function(a, b) return not a.lost and not b.lost end)
)";
  for (const char* fairness : {"chance", "fast,timers"}) {
    const std::vector<std::string> settle = {"settle", "--servers", "2", "--fairness", fairness};
    std::vector<std::string> crash = settle;
    crash.insert(crash.end(), {"--set", "max_crashes=1"});
    check_rows(rules, {{"", settle, "HOLDS"}, {"", crash, "VIOLATED"}});
  }
}

TEST_CASE("protocol answers: a refused message stays in flight, and is told to keep its term") {
  const std::string rules = R"(protocol("refused", "nobody takes a note")
persistent { term = term }
volatile { leads = flag }
message "Note" { term = term }
function input.Timeout(me)
  me.term = me.term + 1
  me.leads = true
  broadcast(Note { term = me.term })
end
waits_for_silence("Timeout", "a leader")
function signal(me) return false end
reachable("led", "somebody leads", function(a) return a.leads end)
)";
  check_rows(rules,
             {{"function receive.Note(me, m) needs(false) end",
               {"settle", "--servers", "2"},
               "Note is refused and stays in flight"},
              {"function receive.Note(me, m) if m.term > me.term then me.term = m.term end end",
               {"settle", "--servers", "2"},
               "VIOLATED"}});
}

}  // namespace scrutineer::test
