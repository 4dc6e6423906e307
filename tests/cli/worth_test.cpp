// A "holds" is worth something only if the question could be answered: what a user sees where the
// bounds cannot ask it.
#include <doctest/doctest.h>

#include <fmt/format.h>

#include "cli/files/protocols.h"
#include "tests/cli/json_run.h"
#include "tests/sizes.h"
#include "traces/text/amounts.h"

namespace scrutineer::test {
namespace {

struct Case {
  const char* words;
  const char* reason;  // in the verdict line
};

}  // namespace

TEST_CASE("worth: a guard that is off and cannot matter is no proof, and the bound is named") {
  for (const Case& one : {
           Case{"raft --set guards.persist_vote=false",
                "persist_vote is off and cannot matter: max_crashes is 0; try max_crashes = 1"},
           {"raft --set guards.persist_term=false --servers 5",
            "persist_term is off and cannot matter: max_crashes is 0; try max_crashes = 1"},
           {"raft --set guards.clear_votes=false --max-term 1",
            "clear_votes is off and cannot matter: max_term is 1; try max_term = 3"},
           {"raft --set guards.check_vote_term=false --max-term 1",
            "check_vote_term is off and cannot matter: max_term is 1; try max_term = 2"},
           {"raft --set guards.step_down_on_higher_term=false --max-term 1 --servers 4",
            "step_down_on_higher_term is off and cannot matter: max_term is 1; try max_term = 2"},
           {"raft --set guards.check_heartbeat_term=false --max-term 1",
            "check_heartbeat_term is off and cannot matter: max_term is 1; try max_term = 2"},
           {"raft --set guards.recheck_before_leading=false --max-term 1",
            "recheck_before_leading is off and cannot matter: max_term is 1; try max_term = 2"},
           {"raft --set guards.count_voters_once=false",
            "count_voters_once is off and cannot matter: servers is 3; try servers = 5"},
           {"count-votes-twice --servers 4 --set network=at-most-once",
            "count_voters_once is off and cannot matter: network is at-most-once; try network = "
            "duplicating"},
           {"raft --servers 1 --set guards.vote_once_per_term=false",
            "vote_once_per_term is off and cannot matter: servers is 1; try servers = 3"},
           {"raft --servers 1 --set guards.wait_for_quorum=false",
            "wait_for_quorum is off and cannot matter: servers is 1; try servers = 3"},
       }) {
    for (const char* more : {"", " --no-reduction"}) {
      const std::string line = std::string("check ") + one.words + more + " --quiet";
      if (line.find("--servers 5") != std::string::npos && *more != '\0') continue;  // too large
      CAPTURE(line);
      const auto result = run_line(line);
      CHECK(result.exit_status == 3);
      CHECK(result.out.starts_with(std::string("EXPECTATION NOT MET: ") + one.reason + "\n"));
    }
  }
}

TEST_CASE("worth: for all of Raft, and any other protocol, the bound is named too" *
          doctest::test_suite("unsanitized")) {
  for (const Case& one : {
           Case{"raft --set max_entries=1 --max-term 1 --set guards.persist_vote=false "
                "--allow leader_completeness",
                "persist_vote is off and cannot matter: max_crashes is 0; try max_crashes = 1"},
           {"raft --set max_entries=1 --max-term 1 --set guards.pre_vote_keeps_vote=false "
            "--allow leader_completeness",
            "pre_vote_keeps_vote is off and cannot matter: pre_vote is false and max_term is 1; "
            "try pre_vote = true and max_term = 2"},
           {"bully-without-await-answers --servers 1",
            "await_answers is off and cannot matter: servers is 1; try servers = 2"},
       }) {
    CAPTURE(one.words);
    const auto result = run_line(std::string("check ") + one.words + " --quiet");
    CHECK(result.exit_status == 3);
    CHECK(result.out.starts_with(std::string("EXPECTATION NOT MET: ") + one.reason + "\n"));
  }
}

TEST_CASE("worth: a protocol file is told of the same guards as the model that it writes again" *
          doctest::test_suite("unsanitized")) {
  const std::string file = SCRUTINEER_SOURCE_DIR "/examples/protocols/raft.lua";
  const Settings correct = cli::find_protocol(file)->variants.front().settings;
  Sample sample(4);
  for (const std::string bounds : {"--max-term 1", "--servers 2", "--servers 1"}) {
    for (const Setting& setting : correct.table()) {
      if (sample.skips()) continue;
      if (!setting.key.starts_with(guard_prefix)) continue;
      const std::string words = fmt::format(" {} --set {}=false --quiet", bounds, setting.key);
      CAPTURE(words);
      const int status = run_line("check raft" + words).exit_status;
      CHECK(run_line("check " + file + words).exit_status == status);
    }
  }
}

TEST_CASE("worth: two guards that matter only together are not said to be for nothing") {
  const std::string text = R"(protocol("pair", "two rules that stand for each other")
guard("one", "the first rule")
guard("two", "the second rule")
volatile { rank = up_to(1) }
message "Note" {}
function input.Rise(me)
  needs(me.rank == 0)
  if guards.one and guards.two then return end
  me.rank = 1
  broadcast(Note {})
end
function receive.Note(me, m) end
invariant("named", "a rank has a name", function(a) return a.rank < 2 end)
)";
  const TemporaryFolder folder;
  const std::string check = "check " + folder.write("pair.lua", text) + " --quiet --set guards.";
  CHECK(run_line(check + "one=false --set guards.two=false").exit_status == 0);
}

TEST_CASE("worth: a property of which nothing ever happened is vacuous" *
          doctest::test_suite("unsanitized")) {
  const std::string leases = " --set mitigations.leases=true";
  const std::string repairs = " --set mitigations.max_repairs=1 --property repair_keeps_newest";
  const std::string writes = " --set mitigations.max_writes=2 --property no_stale_write";
  for (const auto& [words, advice] : std::vector<std::pair<std::string, std::string>>{
           {"--servers 2" + repairs, "try servers = 3"},
           {"--max-term 1" + repairs, "try max_term = 2"},
           {"--servers 2 --set mitigations.max_drift=7 --property lease_exclusive" + leases,
            "try servers = 3"},
           {"--set mitigations.max_grants=1 --property lease_exclusive" + leases,
            "try mitigations.max_grants = 2"},
           {"--property no_false_term_alarm", "try max_term = 3"},
           {"--property no_false_alarm --servers 2", "try servers = 3"},
           {"--property no_false_alarm --max-term 1", "try max_term = 2"},
           {"--property two_leaders_at_most --max-term 1", "try max_term = 2"},
           {"--max-term 1 --servers 2" + writes, "try max_term = 2"},
           {"--servers 2 --set mitigations.max_grants=1" + leases + writes,
            "try mitigations.max_grants = 2"},
           {"--property alarm_catches", "in one term; if it can happen at all, raise max_term"},
       }) {
    const std::string& words_here = words;  // clang 14 captures no structured binding
    CAPTURE(words_here);
    const auto result = run_line("check raft " + words + " --quiet");
    CHECK(result.exit_status == 3);
    CHECK(has(result.out, " says nothing here: there is no reachable state in which "));
    CHECK(has(result.out, advice + "\n"));
    CHECK(check_json("raft " + words).at("properties").at(0).at("verdict") == "vacuous");
  }
}

TEST_CASE("worth: what is allowed by name does not count, on the line and in a file") {
  const std::string off = "check raft --set guards.persist_vote=false --quiet";
  CHECK(run_line(off + " --allow persist_vote").exit_status == 0);
  CHECK(run_line(off + " --allow max_term,persist_vote").exit_status == 0);
  CHECK(run_line(off + " --allow persist_term").exit_status == 3);
  const auto unknown = run_line(off + " --allow persist_votes");
  CHECK(unknown.exit_status == 64);
  CHECK(has(unknown.err, "--allow is 'persist_votes', did you mean 'persist_vote'?; accepted: "));

  const TemporaryFolder folder;
  const std::string text = "[guards]\npersist_vote = false\n";
  CHECK(run_line("check " + folder.write("plain.toml", text) + " --quiet").exit_status == 3);
  const std::string allowing = folder.write("allow.toml", "allow = \"persist_vote\"\n" + text);
  CHECK(run_line("check " + allowing + " --quiet").exit_status == 0);
  const auto wrong =
      run_line("check " + folder.write("wrong.toml", "servers = 3\nallow = [\"crash\"]\n"));
  CHECK(wrong.exit_status == 65);
  CHECK(has(wrong.err, "wrong.toml:2: allow has 'crash'"));
}

TEST_CASE("worth: a guard that matters while nothing falls holds, with what is known of it") {
  const auto clear = run_line("check raft --set guards.clear_votes=false");
  CHECK(clear.exit_status == 0);
  CHECK(has(clear.out,
            "clear_votes is off and no property is violated: the known violation needs "
            "max_term = 3\n"));
  const auto quorum = run_line("check forget-self --servers 3");
  CHECK(quorum.exit_status == 0);
  CHECK(has(quorum.out,
            "quorum is peers-majority, which with 3 servers asks for as many votes as "
            "a majority; 4 servers tell them apart\n"));
  // It harms progress, which nobody asked about, and is known to be safe.
  const auto ignoring = run_line("check ignore-higher-term");
  CHECK(ignoring.exit_status == 0);
  CHECK(!has(ignoring.out, "step_down_on_higher_term is off"));
}

TEST_CASE("worth: violated outranks incomplete, and that outranks a question without an answer") {
  const std::string inert = " --set guards.persist_vote=false --quiet";
  CHECK(run_line("check vote-twice" + inert).exit_status == 1);
  CHECK(run_line("check raft --max-states 50" + inert).exit_status == 2);
  const auto stopped = run_line("check vote-twice --set guards.persist_vote=false");
  CHECK(has(stopped.out, "persist_vote is off and was not seen to matter\n"));
}

TEST_CASE("worth: random walks say of a guard only that it was not seen to matter") {
  const std::string line = "simulate raft --walks 10 --seed 1 --set guards.";
  CHECK(has(run_line(line + "persist_vote=false").out,
            "remarks\n  persist_vote is off and was not seen to matter\n"));
  CHECK(!has(run_line(line + "vote_once_per_term=false").out, "remarks"));
}

TEST_CASE("worth: a violated step stays violated in every later step that is shown") {
  const auto result = run_line("check forget-term --full");
  CHECK(has(result.out, "violated at step 5: term_monotonic"));
  CHECK(!has(result.out, "holds again: term_monotonic"));
}

TEST_CASE("worth: the verdict tells what holds from what was only witnessed") {
  CHECK(has(run_line("check raft --quiet").out, "vote_once; witnessed: leader_elected\n"));
  const auto witness = run_line("check raft --servers 5 --property leader_elected");
  CHECK(witness.exit_status == 0);
  CHECK(has(witness.out, "HOLDS: witnessed: leader_elected\n"));
  CHECK(check_json("raft --property leader_elected").at("stop") == "witnessed");
  CHECK(check_json("raft --property leader_elected --continue").at("stop") == "exhausted");
}

TEST_CASE("worth: what a reduced search did not take is sought where --remarks asks for it") {
  const std::string action = "ReceiveHeartbeatReject was ";
  CHECK(has(run_line("check raft").out, action + "not taken in this reduced search\n"));
  CHECK(!has(run_line("check raft --remarks").out, action));
  // Nobody suspects the first leader, so that no heartbeat is ever late.
  const std::string calm = "check split-brain --set timeouts=suspect";
  CHECK(has(run_line(calm + " --remarks").out, action + "never enabled\n"));
  CHECK(has(run_line(calm + " --no-reduction").out, action + "never enabled\n"));
}

}  // namespace scrutineer::test
