// The slips that people make in an adapter: none of them is green, and the verdict names the cure.
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/node_run.h"

namespace scrutineer::test {
namespace {

const std::string safety = " --property election_safety";

struct Slip {
  std::string words, options;
  int status;
  std::string said;
};

// Under --quiet only the verdict is left to tell the user.
void check_slips(const std::vector<Slip>& slips) {
  for (const Slip& one : slips) {
    const ProgramResult result = check_node("slips.py " + one.words, one.options + " --quiet");
    INFO(one.words << " " << one.options << "\n" << result.out << result.err);
    CHECK(result.exit_status == one.status);
    CHECK(has(result.out + result.err, one.said));
  }
}

TEST_CASE("slips: a leader leads in any usual spelling, and else the roles are listed") {
  const std::string options = "--max-term 1" + safety;
  for (const std::string word : {"leader", "Leader", "LEADER", "StateLeader"}) {
    check_slips({{"votes-twice leader=" + word, options, 1, "election_safety in 6 steps"}});
  }
  check_slips({{"leader=Leader", "--max-term 1", 0, "witnessed: leader_elected"},
               {"votes-twice leader=boss", options, 3, "are boss, candidate, follower"},
               {"votes-twice leader=boss", "--max-term 1", 3, "are boss, candidate, follower"}});
}

TEST_CASE("slips: a near miss in the view names the rename, unless the user names a property") {
  check_slips({{"role=state", "--max-term 1", 3, "rename state to role"},
               {"log commit=commit_index", "--max-term 1", 3, "rename commit_index to commit"},
               {"log commit=commit_len", "--max-term 1", 3, "rename commit_len to commit"},
               {"votes-twice role=phase", "--max-term 1", 3, "the view has no role; add it"},
               {"log log=entries", "--max-term 1", 3, "rename entries to log"},
               {"term=current_term last-term=1", "", 3, "rename current_term to term"},
               {"term= last-term=1", "", 3, "--property single_leader"},
               {"log commit=commit_index", "--max-term 1" + safety, 0, "HOLDS"},
               {"role=state", "--max-term 1 --allow view", 0, "HOLDS"}});
}

TEST_CASE("slips: a view without a term is exit 3 although the search has no end") {
  check_slips({{"term=current_term", "--servers 2", 3, "rename current_term to term"},
               {"term=", "--max-states 500", 3, "--property single_leader"},
               {"term=", "--max-states 500 --property no_panic", 2, "INCOMPLETE"}});
}

TEST_CASE("slips: the properties of logs need a commit, and a leader after it") {
  const std::string completeness = " --property leader_completeness";
  check_slips({{"log", "--servers 2", 0, "leader_completeness"},
               {"log applied-flag", "--servers 2", 0, "log_matching"},
               {"log never-commits", "--servers 2", 3, "likewise state_machine_safety"},
               {"log ignores-logs", completeness, 1, "leader_completeness in 9 steps"},
               {"log ignores-logs begins-in-term-1", "", 3, "try max_term = 3"},
               {"log dummy", "", 65, "dummy at the head of its log"},
               {"log dummy", "--max-term 1" + safety, 0, "HOLDS"}});
  for (const std::string name : {"state_machine_safety", "committed_stays", "commit_monotonic"}) {
    check_slips({{"log never-commits", "--servers 2 --max-term 1 --property " + name, 3,
                  "a new entry is committed"}});
  }
}

TEST_CASE("slips: a bound that hides the bug is named") {
  const std::string options = "--max-term 1" + safety;
  const std::string fifo = options + " --set network=fifo";
  check_slips(
      {{"log no-op votes-twice", options + " --set max_entries=0", 3, "try max_entries = 1"},
       {"log no-op votes-twice", options + " --set max_entries=1", 1, "in 6 steps"},
       {"chatty votes-twice", fifo, 3, "try max_queue = 3"},
       {"chatty votes-twice", fifo + " --set max_queue=3", 1, "in 10 steps"}});
}

TEST_CASE("slips: a report has what the bounds and the adapter have left out") {
  const std::string options = "--max-term 1 --set max_inputs.timeout=2 --set network=fifo";
  const ProgramResult result = check_node("slips.py cuts assumes", options);
  INFO(result.out);
  CHECK(result.exit_status == 0);
  CHECK(has(result.out,
            R"(the adapter's bound "a leader sends no heartbeats" leaves out some runs)"));
  CHECK(has(result.out, "max_inputs.timeout 2 withholds inputs"));
  CHECK(has(result.out, "max_term 1 withholds inputs"));
  CHECK(has(result.out.substr(result.out.find("rests on")), "3 clocks stand still"));
  const auto json = parse_json(check_node("slips.py assumes", "--servers 2 --quiet --json -").out);
  CHECK(json.at("code").at("assumes") == nlohmann::json{"2 clocks stand still"});
  CHECK_FALSE(has(check_node("slips.py last-term=1").out, "withholds"));
}

TEST_CASE("slips: a state that lacks a member is refused, on any number of threads") {
  const std::vector<std::pair<std::string, std::string>> rows = {
      {"keeps-votes forgets=votes", "--max-term 3"},
      {"keeps-votes", "--max-term 3 --set leave_out.votes=true"},
      {"counts-late-vote forgets=late", ""},
      {"expiry=5 forgets=ticks", "--max-term 1"},
      {"expiry=100", "--max-term 1 --set leave_out.ticks=true"}};
  for (const auto& [words, options] : rows) {
    const std::string program = "slips.py " + words;
    CAPTURE(program);
    for (const std::string threads : {" --threads 1", " --threads 3"}) {
      const ProgramResult result = check_node(program, options + safety + threads);
      CHECK(result.exit_status == 65);
      CHECK(has(result.err, "its state lacks something"));
    }
  }
  // With the member, the search finds the bug that it stands for.
  check_slips({{"keeps-votes", "--max-term 3" + safety, 1, "in 11 steps"},
               {"counts-late-vote", safety, 1, "in 9 steps"}});
}

TEST_CASE("slips: a harmless leave_out has a remark, and as many spot checks on any threads") {
  const auto report = [](int threads) {
    return check_node("slips.py keeps-votes",
                      fmt::format("--servers 2 --set leave_out.votes=true --threads {}", threads));
  };
  const auto remark = [](const ProgramResult& result) {
    CHECK(result.exit_status == 0);
    const std::size_t begin = result.out.find("leave_out.votes: if this member matters");
    REQUIRE_MESSAGE(begin != std::string::npos, result.out);
    return result.out.substr(begin, result.out.find('\n', begin) - begin);
  };
  CHECK(remark(report(1)) == remark(report(3)));
}

}  // namespace
}  // namespace scrutineer::test
