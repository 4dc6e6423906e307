// Cells and Raft's kind of proof for protocols that have no words of their own.
#include <regex>

#include <doctest/doctest.h>

#include "tests/cli/json_run.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

// The report with each paragraph in one line.
std::string unwrapped(const std::string& text) {
  return std::regex_replace(text, std::regex("\n {5}(?=\\S)"), " ");
}

std::string node_report(const std::string& program, const std::string& options) {
  auto words = words_of("check --max-term 1 " + options);
  words.insert(words.end(), {"--node", "python3 " SCRUTINEER_SOURCE_DIR "/tests/nodes/" + program});
  return unwrapped(run_inside(words).out);
}

}  // namespace

TEST_CASE("voting proof: a decision and a later election have quorums that do not meet") {
  const std::string out = run_line("check " SCRUTINEER_SOURCE_DIR
                                   "/tests/cli/protocols/one-change.lua --servers 4 --max-term 3 "
                                   "--set guards.own_entry_first=false --ascii --columns 100")
                              .out;
  CHECK_MESSAGE(has(unwrapped(out),
                    "n2 had only n2 and n3 behind it at step 18, and none of them voted for n1"),
                out);
  CHECK(std::regex_search(out, std::regex("\n   7  Vote t1 +leader t1 <")));
  CHECK(has(out, "of_term t1, without n2, heard {n1}"));
  CHECK_FALSE(std::regex_search(out.substr(0, out.find("\n  18!")),
                                std::regex("\n {20}.*\n {20}")));  // a cell's third line
}

TEST_CASE("voting proof: a log may be a list of records, and a first state may break a property") {
  const std::string out =
      run_line("check " SCRUTINEER_SOURCE_DIR "/examples/protocols/raft-members.lua:early-change")
          .out;
  CHECK_MESSAGE(has(out, "n2 committed the entry {term 2, voters {n1 n2 n3}} at index 2"), out);
  CHECK(has(out, "None of its voters had the entry: the two quorums do not meet."));
  CHECK(has(node_report("changed_raft.py born-leading", "--property election_safety"),
            "1. n1 led term 1 from the start.\n  2. n2 led term 1 from the start."));
}

TEST_CASE("voting proof: a ready name with another meaning gets a proof by causes") {
  const TemporaryFolder folder;
  const std::string file = folder.write("other.lua", R"lua(
protocol("other", "a log that is no list")
volatile { log = record_of { size = up_to(2), is_full = flag } }
function input.Write(me) me.log = { size = 2, is_full = true } end
invariant("log_matching", "no log is full", function(a) return not a.log.is_full end)
)lua");
  const ProgramResult result = run_line("check " + file);
  CHECK_MESSAGE(has(result.out, "1. n1: log {size 2, is_full"), result.out << result.err);
}

TEST_CASE("voting proof: it says what each leader had heard") {
  const auto why = [](const std::string& guard) {
    return unwrapped(run_line("check " SCRUTINEER_SOURCE_DIR "/examples/protocols/raft.lua "
                              "--property election_safety --set guards." +
                              guard + "=false")
                         .out);
  };
  CHECK(has(why("wait_for_quorum"), "by its timeout at step 2 with its own vote alone."));
  CHECK(has(why("count_only_grants"), "n2 sent n1 its Vote at step 3 without voting for it"));
  CHECK(has(why("check_vote_term"), "acted on the vote that n2 had given it in term 1"));
}

TEST_CASE("voting proof: a node program's second vote has its cause") {
  const std::string options = "--set max_crashes=1 --property election_safety";
  CHECK(has(node_report("raft.py", options + " --set persist_vote=false"),
            "n1 voted twice in term 1: at step 1 for itself, at step 7 for n2, because its crash "
            "at step 5 erased its vote."));
  CHECK(has(node_report("odd.py vote-then-store", options),
            "n3 voted twice in term 1: at step 3 for n1, at step 5 for n2, because it crashed "
            "inside step 3"));
}

TEST_CASE("voting proof: without Raft's members, it says what a crash has lost") {
  const TemporaryFolder folder;
  const std::string file = folder.write(
      "forget.lua",
      std::regex_replace(run_line("init").out, std::regex("\npersistent"), "\nvolatile"));
  CHECK(has(unwrapped(run_line("check --set max_crashes=1 " + file).out),
            "The crash at step 4 reset the promised of n3 from n1 to nobody."));
}

TEST_CASE("voting proof: a program's log lines are in the page and under --full") {
  const std::string options = "--property leader_elected --format";
  CHECK_FALSE(has(node_report("odd.py chatty", options + " text"), "has won"));
  CHECK(
      has(node_report("odd.py chatty", options + " text --full"), "log: n1 has won <b>term</b> 1"));
  const std::string page = node_report("odd.py chatty", options + " html");
  CHECK(has(page, "log\">n1 has won &lt;b&gt;term&lt;/b&gt; 1</pre>"));
  CHECK_FALSE(has(page, "<th scope=\"col\">state</th>"));  // the hidden member
}

}  // namespace scrutineer::test
