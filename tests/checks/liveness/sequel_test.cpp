// Traces that end in a trap or a loop: their judges, their files and their stories.
#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

#include "checks/liveness/judges.h"
#include "checks/protocols/kit_subject.h"
#include "checks/protocols/raft/subject.h"
#include "tests/checks/liveness/plain_graph.h"
#include "tests/paths.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

bool says(const std::string& text, std::string_view part) { return text.find(part) != text.npos; }

const Texts duel = {"settle", "raft", "--again", "--fairness", "delivery,timers"};
const Texts lost_questions = {"possible", test_paths::source() + "/examples/protocols/pre-vote.lua",
                              "--set", "guards.ask_again=false"};

// Why two servers that take these steps, and the last of them for ever, are no counterexample.
std::string objection(const Texts& stem, const Texts& round, const std::string& assumed,
                      int terms_later, int chosen = 0) {
  const auto& raft = raft::subject();
  const served::Settings settings =
      raft.rulebook()->configured(settings_with(raft, {"servers=2", "max_term=7", "max_cuts=1"}));
  Sequel sequel;
  sequel.calm_from = stem.size();
  sequel.round = round.size();
  sequel.terms_later = terms_later;
  sequel.chosen = chosen;
  const auto found = served::objection_to_loop(
      settings, served::path_after(served::Model(settings), with(stem, round)),
      {LivenessKind::recurs, "leader_followed", 0, Fairness::named(assumed)}, sequel);
  return found ? found->text : "";
}

}  // namespace

TEST_CASE("sequel: the judge of loops takes what is fair and closes, and says why not the rest") {
  const Texts both = {"Timeout(n1)", "Timeout(n2)"};
  const Texts stem = with(both, both);
  CHECK(objection(stem, both, "delivery,timers", 1) == "");
  CHECK(says(objection(stem, both, "delivery,timers", 0), "does not match"));
  CHECK(says(objection(stem, {"Timeout(n1)"}, "delivery", 1), "does not match"));
  CHECK(says(objection(stem, both, "alone", 1, 1),
             "step 6, Timeout(n2), is the timer of another server"));
  CHECK(says(objection(stem, {"Partition({n1} {n2})", "Partition(healed)"}, "nothing", 0),
             "is a fault"));
  // Nothing has to happen, but for what is assumed.
  CHECK(objection({"Timeout(n1)"}, {}, "nothing", 0) == "");
  CHECK(says(objection({"Timeout(n1)"}, {}, "timers", 0), "Timeout(n1) stays possible"));
  CHECK(says(objection({"Timeout(n1)"}, {}, "delivery", 0), "ReceiveRequestVote(t1 n1>n2) stays"));
  // One that overtakes its own votes.
  const Texts asked = {"Timeout(n1)", "ReceiveRequestVote(t1 n1>n2)", "Timeout(n1)",
                       "ReceiveRequestVote(t2 n1>n2)"};
  const Texts again = {"Timeout(n1)", "ReceiveRequestVote(t3 n1>n2)"};
  CHECK(objection(asked, again, "delivery,alone", 1, 1) == "");
  CHECK(says(objection(asked, again, "delivery,quiet", 1, 1), "a message that it has to wait for"));
  CHECK(says(objection(asked, again, "delivery,timers", 1), "Timeout(n2) stays possible"));
  CHECK(says(objection(with(asked, {"ReceiveVote(t2 n2>n1 granted)"}), {}, "nothing", 0),
             "is true after step 5"));
}

TEST_CASE("sequel: a loop is drawn in every format, from its check and from its file alike") {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/loop.json";
  const ProgramResult result = run_inside(with(duel, {"--json", "-", "--trace", trace}));
  REQUIRE(result.exit_status == 1);
  const auto sequel =
      nlohmann::json::parse(result.out).at("properties").at(0).at("future").at("sequel");
  CHECK(sequel == nlohmann::json::parse(read_file(trace)).at("sequel"));
  CHECK(sequel.at("loop_from") == 6);
  for (const std::string& file : {trace, folder.write("result.json", result.out)}) {
    CHECK(says(run_inside({"replay", file}).out,
               "steps 7 to 9 repeat for ever, each time 1 term later"));
  }
  for (const auto& row : std::vector<std::pair<std::string, std::string>>{
           {"text", " and again\n"},
           {"markdown", "| ↻ 7 |"},
           {"mermaid", "  loop steps 7 to 9 repeat for ever"},
           {"graphviz", "step9:w -> step7:w"},
           {"html", "<g class=\"arrow lost loop\">"},
           {"svg", "<g class=\"arrow lost loop\">"},
           {"itf", "\"loop\": 6"}}) {
    CAPTURE(row.first);
    const std::string shown = run_inside({"show", trace, "--format", row.first}).out;
    CHECK(says(shown, row.second));
    CHECK(shown == run_inside(with(duel, {"--format", row.first})).out);
  }
  const auto tlc = nlohmann::json::parse(run_inside({"show", trace, "--format", "tlc"}).out);
  const auto& back = tlc.at("counterexample").at("action").back();
  CHECK(back.at(0).at(0) == 10);  // TLC counts states from 1 on
  CHECK(back.at(2).at(0) == 8);
}

TEST_CASE("sequel: explore and why-not work inside a loop, and another step ends its claim") {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/loop.json";
  const std::string other = folder.path() + "/other.json";
  const ProgramResult told = run_inside(with(duel, {"--trace", trace}));
  CHECK(says(told.out, "n3 waits for n1: leader_followed would be true if step 7"));
  const std::string session =
      run_inside({"explore", trace}, "goto 6\nhistory\nTimeout(n1)\nsave " + other + "\n").out;
  CHECK(says(session, "a loop begins: steps 7 to 9 repeat"));
  CHECK(says(session, "   8 | Timeout(n2)"));
  CHECK(says(run_inside({"replay", other}).out, "claims nothing"));
  CHECK(says(run_inside({"why-not", trace, "ReceiveVote(t3 n1>n3 granted)", "--step", "7"}).out,
             "not in flight"));
}

TEST_CASE("sequel: a trap has its loss as a step, and the rule that would lead out") {
  const ProgramResult told = run_inside(with(lost_questions, {"--columns", "200"}));
  for (const char* part :
       {"in 3 steps and a loss of messages", " all messages are lost", "The guard ask_again is off",
        "leader becomes true after 3 more steps"}) {
    CHECK_MESSAGE(says(told.out, part), part);
  }
}

TEST_CASE("sequel: a file that claims what is not so does not replay") {
  const auto replayed = [](const Texts& asked, const nlohmann::json& changes) {
    auto file = nlohmann::json::parse(run_inside(with(asked, {"--trace", "-"})).out);
    file["sequel"].update(changes);
    return run_inside({"replay", "-"}, file.dump());
  };
  CHECK(replayed(lost_questions, nlohmann::json::object()).exit_status == 0);
  const ProgramResult kept = replayed(lost_questions, {{"lost", nlohmann::json::array()}});
  CHECK(kept.exit_status == 1);
  CHECK(says(kept.out, "leader becomes true after 2 more steps"));
  CHECK(replayed(duel, {{"loop_from", 7}}).exit_status == 1);
  CHECK(replayed(duel, {{"terms_later", 2}}).exit_status == 1);
  CHECK(replayed(duel, {{"question", "again and again if delivery and quiet: leader_followed"},
                        {"name", "leader_eventually if delivery and quiet"},
                        {"chosen", 1}})
            .exit_status == 1);
  for (const nlohmann::json& wrong :
       std::vector<nlohmann::json>{{{"loop_from", 10}},
                                   {{"chosen", 1}},
                                   {{"lost", "all"}},
                                   {{"question", "settles"}},
                                   {{"name", "election_safety"}},
                                   {{"question", "settles: election_safety"}}}) {
    CAPTURE(wrong.dump());
    CHECK(replayed(duel, wrong).exit_status == 65);
  }
}

}  // namespace scrutineer::test
