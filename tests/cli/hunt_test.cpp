// `scrutineer hunt`: it finds deep bugs, never says that something holds, and serves suites.
#include <doctest/doctest.h>

#include <csignal>

#include "tests/cli/json_run.h"
#include "tests/cli/running_program.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

const std::string endless_hunt = "hunt raft --servers 5 --max-term 4 --set max_entries=2";

ProgramResult suite_of_hunt(const std::string& keys, const std::string& more = "--no-cache") {
  const TemporaryFolder folder;
  const std::string file = folder.write("gate.toml", "[[run]]\nsearch = 'hunt'\n" + keys);
  return run_line("suite " + file + " " + more);
}

}  // namespace

TEST_CASE("hunt: it finds the membership bug of five servers, and the trace replays") {
  const TemporaryFolder folder;
  const std::string trace = folder.path() + "/found.json";
  const std::vector<std::string> hunt = {
      "hunt",         SCRUTINEER_SOURCE_DIR "/tests/cli/protocols/stalled-apply.lua",
      "--time-limit", "1h",
      "--property",   "election_safety"};
  const auto with = [&](const std::string& more) {
    std::vector<std::string> words = hunt;
    for (const std::string& word : words_of(more)) words.push_back(word);
    return run_inside(words);
  };
  CHECK(with(sized("--max-states 2000", "--max-states 1M")).exit_status == 2);
  if (is_sanitized) return;  // the bug takes some 200,000 states
  const auto result = with("--set guards.no_campaign_while_unapplied=false --trace " + trace);
  REQUIRE(result.exit_status == 1);
  CHECK(has(result.out, " steps; found by a hunt, not proved shortest\n"));
  CHECK(!has(result.out, "shortest counterexample"));
  CHECK(parse_json(read_file(trace)).at("steps").size() <= 28);
  CHECK(run_line("replay " + trace).exit_status == 0);
}

TEST_CASE("hunt: it is incomplete even if it has seen every state") {
  const auto result = run_line("hunt raft --servers 2 --max-term 1");
  CHECK(result.exit_status == 2);
  CHECK(has(result.out, "\nINCOMPLETE: the hunt met no violation; the last width ended"));
  CHECK(has(result.out, "  leader_elected     witnessed after 3 steps; found at width 1\n"));
  CHECK(!has(result.out, "holds"));
  CHECK(run_line("hunt raft --property leader_elected").exit_status == 2);
}

TEST_CASE("hunt: its JSON is a result without levels, and the trace in it replays") {
  const TemporaryFolder folder;
  const std::string file = folder.path() + "/result.json";
  CHECK(run_line("hunt forget-vote --json " + file).exit_status == 1);
  const auto found = parse_json(read_file(file));
  CHECK(found["verdict"] == "violated");
  CHECK(found["levels"].is_null());
  CHECK(run_line("replay " + file).exit_status == 0);

  const ProgramResult open = run_line("hunt raft --max-states 50 --json -");
  CHECK(parse_json(open.out)["verdict"] == "incomplete");
  CHECK(parse_json(open.out)["distinct"] == 50);
  CHECK(has(open.err, "INCOMPLETE"));
  CHECK(run_line("hunt raft --json - --trace -").exit_status == 64);
  CHECK(run_line("hunt raft --json " + file + " --trace " + file).exit_status == 64);
}

TEST_CASE("hunt: a bound on states gives one report for any number of threads") {
  const std::string line = "hunt forget-term --servers 4 --continue --time-limit 1h --max-states " +
                           std::string(sized("40000", "100000")) + " --threads ";
  const auto one = run_line(line + "1");
  CHECK(one.exit_status == 1);
  CHECK(has(one.out, "term_monotonic     violated in "));
  CHECK(has(one.out, "\nwidth 2 "));
  CHECK(has(one.out, " states was reached\n"));
  CHECK(steady_part(run_line(line + "3").out) == steady_part(one.out));
}

TEST_CASE("hunt: limits and signals end it with a report") {
  CHECK(has(run_line(endless_hunt + " --max-states 10").out, "\nwidth 1     10 states, not fin"));
  CHECK(has(run_line(endless_hunt + " --max-memory 1M").out, "the memory limit of 1.0 MiB was"));
  CHECK(has(run_line(endless_hunt + " --time-limit 0.05s").out, "the time limit of 0.05 s was"));
  const TemporaryFolder folder;
  RunningProgram program(folder, endless_hunt + " --time-limit 1h --quiet");
  program.wait_until_caught(SIGINT);
  program.send(SIGINT);
  const ProgramResult result = program.wait(120);
  CHECK(result.exit_status == 130);
  CHECK(has(result.out, "the search was interrupted; nothing is proved\n"));
}

TEST_CASE("hunt: it begins where a trace ends, keeps a constraint, and refuses progress") {
  const TemporaryFolder folder;
  const std::string begin = folder.path() + "/begin.json";
  const std::string found = folder.path() + "/found.json";
  REQUIRE(run_line("check vote-twice --quiet --trace " + begin).exit_status == 1);
  CHECK(run_line("hunt --start " + begin + " --at 2 --trace " + found).exit_status == 1);
  CHECK(parse_json(read_file(found)).at("steps")[1] == parse_json(read_file(begin)).at("steps")[1]);
  CHECK(run_line("replay " + found).exit_status == 0);
  CHECK(run_line("hunt vote-twice --within a.role~='candidate'").exit_status == 2);
  const auto progress = run_line("hunt raft --property leader_possible");
  CHECK(progress.exit_status == 64);
  CHECK(has(progress.err, "a hunt cannot decide 'leader_possible'"));
}

TEST_CASE("hunt: a handler's failure counts only where a run reaches it, also in walks") {
  const TemporaryFolder folder;
  const std::string rules = R"(protocol("count-down", "one question, one answer")
usual { servers = 2, network = "at-most-once" }
volatile { asked = flag, open = up_to(1) }
message "Ask" {}
message "Answer" {}
function input.Ask(me) needs(me.id == n1 and not me.asked)
  me.asked, me.open = true, 1 broadcast(Ask {}) end
function receive.Ask(me, m) send(m.from, Answer {}) end
function receive.Answer(me, m) me.open = me.open - 1 end
invariant("few", "at most one question is open", function(a) return a.open <= 1 end)
)";
  const std::string file = folder.write("count-down.lua", rules);
  for (const std::string command : {"hunt ", "simulate --walks 20 "}) {
    CHECK(run_line(command + file).exit_status == 2);
    const auto result = run_line(command + file + " --set network=duplicating");
    CHECK(result.exit_status == 65);
    CHECK(has(result.err, "count-down.lua:9: "));
    CHECK(has(result.err, "; a way there: Ask(n1), ReceiveAsk(n1>n2), ReceiveAnswer(n2>n1)\n"));
  }
  const auto typed = run_inside({"explore", file}, "Answer n2>n1\n");
  CHECK(has(typed.out + typed.err, "(n2>n1) is not enabled: the message is not in flight\n"));
}

TEST_CASE("hunt: a suite takes a length as an upper bound, and nothing found is not decided") {
  const auto expecting = [](const std::string& length) {
    return suite_of_hunt("variant = 'vote-twice'\nexpect.election_safety = " +
                         ("{ verdict = 'violated', length = " + length + " }\n"));
  };
  CHECK(expecting("9").exit_status == 0);
  CHECK(has(expecting("5").out, "expected violated in at most 5 steps"));
  const std::string small = "servers = 2\nmax_term = 1\n";
  CHECK(suite_of_hunt(small).exit_status == 2);
  CHECK(suite_of_hunt(small + "expect.verdict = 'incomplete'\n").exit_status == 0);
  CHECK(suite_of_hunt("budget.states = 99\nexpect.verdict = 'incomplete'\n").exit_status == 0);
  CHECK(suite_of_hunt("variant = 'vote-twice'\nexpect.verdict = 'incomplete'\n").exit_status == 3);
  CHECK(has(suite_of_hunt("expect.depth = 3\n").err, "gate.toml:3: a hunt cannot tell 'depth'"));
  CHECK(has(suite_of_hunt("properties = ['leader_possible']\n").err, "a hunt cannot decide"));
}

TEST_CASE("hunt: the cache never answers a hunt with a check, or a check with a hunt") {
  const TemporaryFolder folder;
  const std::string file = folder.write(
      "gate.toml",
      "[defaults]\nservers = 2\nmax_term = 1\nreductions = 'none'\nbudget.time = '1m'\n"
      "[[run]]\nname = 'a'\nsearch = 'hunt'\n[[run]]\nname = 'b'\n");
  const std::string json = folder.path() + "/result.json";
  for (const bool is_second : {false, true}) {
    CHECK(run_line("suite " + file + " --cache " + folder.path() + " --json " + json).exit_status ==
          2);
    const auto runs = parse_json(read_file(json)).at("runs");
    CHECK(runs[0].at("search") == "hunt");
    CHECK(runs[0].at("result").at("verdict") == "incomplete");
    CHECK(runs[0].at("result").at("depth").is_null());
    CHECK(runs[0].at("is_cached") == false);
    CHECK(runs[1].at("result").at("verdict") == "holds");
    CHECK(runs[1].at("is_cached") == is_second);
  }
}

TEST_CASE("hunt: bench/compare_searches prints a cell for each search") {
  const auto result = run_shell("'" SCRUTINEER_SOURCE_DIR "/bench/compare_searches' '" +
                                std::string(SCRUTINEER_PROGRAM) + "' --only split-brain");
  CHECK(result.exit_status == 0);
  const std::vector<std::string> lines = lines_of(result.out);
  REQUIRE(lines.size() == 3);
  CHECK(lines[0] == "| bug | servers | terms | `check` | `hunt` | `simulate` |");
  CHECK(lines[2].starts_with("| split-brain | 3 | 1 | 2 steps, "));
  CHECK(!has(lines[2], "not found"));
}

}  // namespace scrutineer::test
