// *Holds* needs evidence: searches that ended by themselves, and a run that met each premise.
#include <random>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "checks/check.h"
#include "cli/files/checkpoint_folder.h"
#include "cli/files/protocols.h"
#include "tests/cli/node_run.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

const std::string own = SCRUTINEER_SOURCE_DIR "/tests/cli/protocols/";
const std::string members = SCRUTINEER_SOURCE_DIR "/examples/protocols/raft-members.lua";

void check_run(const std::string& line, int status, const std::string& said) {
  const ProgramResult result = run_scrutineer(line);
  INFO(line << "\n" << result.out << result.err);
  CHECK(result.exit_status == status);
  CHECK(has(result.out + result.err, said));
}

TEST_CASE("earned: no limit on states, memory or time turns another verdict into holds") {
  const std::vector<std::pair<std::string, int>> runs = {
      {"check raft --set guards.wait_for_quorum=false", 1},
      {"check raft --set guards.persist_vote=false --set max_crashes=1", 1},
      {"check raft --max-term 1 --set max_entries=1", 3},
      {"check raft --reaches '#a.votes > 5'", 3},
      {"check " + members + " --max-term 1", 3},
      {"settle " + own + "narrow-window.lua", 1},
      {"settle " + own + "narrow-window.lua --set max_lag=1", 1},
      {"settle " + own + "one-chance.lua", 2},
      {"possible " + own + "compares-ahead.lua", 1},
      {"possible " + own + "asleep.lua --set guards.wake_up=false", 1},
      {"check --max-term 1 " + node_option("slips.py votes-twice"), 1},
      {"check --max-term 1 " + node_option("slips.py expiry=5 forgets=ticks"), 65}};
  std::mt19937 random(53);
  const auto up_to = [&](unsigned bits) { return 1 + random() % (2U << random() % bits); };
  int cut_short = 0;
  for (const auto& run : runs) {
    const std::string& line = run.first;  // clang 14 captures no structured binding
    const int status = run.second;
    CAPTURE(line);
    REQUIRE(run_scrutineer(line).exit_status == status);
    const int rounds = is_sanitized || has(line, "--node") ? 1 : sized(6, 60);
    for (int round = 0; round < rounds; ++round) {
      for (const std::string& limit : {fmt::format("--max-states {}", up_to(11)),
                                       fmt::format("--max-memory {}MiB", 15 + up_to(4)),
                                       fmt::format("--time-limit {}ms", up_to(8))}) {
        CAPTURE(limit);
        const int limited = run_scrutineer(line + " " + limit).exit_status;
        CHECK((limited == status || limited == 2));
        cut_short += limited != status ? 1 : 0;
      }
    }
  }
  CHECK(cut_short >= (is_sanitized ? 5 : 30));
}

TEST_CASE("earned: settle answers within max_lag only where the user has set it") {
  check_run("settle " + own + "one-chance.lua", 2, "--set max_lag=1 asks only within that lag");
  check_run("settle " + own + "one-chance.lua --set max_lag=1", 0, "more than max_lag behind");
  // The search within the lag fits this limit, and the search that finds the loop does not.
  const std::string limited = "settle " + own + "narrow-window.lua --max-states 400";
  check_run(limited, 2, "the limit of 400 states");
  check_run(limited + " --set max_lag=1", 2, "the limit of 400 states");
}

TEST_CASE("earned: built-in Raft and raft-members wait for the same premises") {
  const std::string no_election = "in which a server has been elected";
  const std::string no_commit = "in which a new entry is committed";
  const std::string no_heir = "has been elected after a new entry was committed";
  const std::string raft = "check raft --quiet --set max_entries=1 --max-term 1 --property ";
  check_run(raft + "leader_completeness", 3, no_heir + "; try max_term = 2");
  check_run(raft + "leader_completeness --allow leader_completeness", 0, "HOLDS");
  check_run(raft + "state_machine_safety", 0, "HOLDS");
  const std::string file = "check --quiet " + members + " --property ";
  check_run(file + "election_safety --max-term 1", 3, no_election + "; try max_term = 2");
  check_run(file + "leader_completeness --max-term 1", 3, no_heir);
  check_run(file + "leader_completeness --set max_entries=0", 3, no_commit);
}

TEST_CASE("earned: grow is green only if one of its searches is") {
  const std::string grow = "grow raft --by servers --set max_term=1 --time-limit 1s ";
  check_run(grow + "--set max_entries=1 --property leader_completeness", 3, "EXPECTATION NOT MET");
  check_run(grow + "--property election_safety", 0, "holds");
}

TEST_CASE("earned: a setting that the command would ignore is refused") {
  const TemporaryFolder folder;
  const std::string file = folder.write("losses.toml", "max_losses = 1\n");
  for (const std::string& line : std::vector<std::string>{
           "settle " + members + ":newcomer-refuses --set max_losses=1", "settle " + file,
           "check raft --set max_losses=1", "check raft --set max_queue=3",
           "settle raft --set network=duplicating", "hunt raft --set terms=relative"}) {
    check_run(line, 65, "would be ignored");
  }
  check_run("check " + file, 0, "HOLDS");  // a file may serve several commands
  check_run("check " + members + " --set voters=12345", 65, "voters is 12345, and servers is 3");
}

TEST_CASE("earned: a remark names each bound that cut something, and a strict suite accepts it") {
  check_run("check raft --set max_entries=1", 0, "max_entries 1 withholds inputs");
  check_run("check raft --set network=fifo --set max_queue=1", 0, "max_queue 1 drops messages");
  const TemporaryFolder folder;
  const std::string suite = folder.write(
      "suite.toml",
      "[[run]]\nname = \"queues\"\nnetwork = \"fifo\"\nmax_queue = 1\nallow = [\"max_term\"]\n");
  check_run("suite --strict " + suite, 0, "queues");
}

TEST_CASE("earned: to compare with a later term withholds no step") {
  check_run("possible " + own + "compares-ahead.lua", 1, "in 3 steps");
}

TEST_CASE("earned: a rule that only counts up to a later term is withheld, and cannot fail") {
  const TemporaryFolder folder;
  const std::string file = folder.write("counts.lua", R"(protocol("counts", "a term is a number")
persistent { number = up_to(2), unused = term }
function input.Rise(me)
  local term = term_0
  for _ = 0, me.number do term = term + 1 end
  me.number = me.number + 1
end
reachable("two", "a node has come to 2", function(a) return a.number == 2 end)
)");
  check_run("check " + file + " --max-term 1", 3, "witness of two");
  check_run("check " + file + " --max-term 2 --property none", 0, "max_term 2 withholds inputs");
}

TEST_CASE("earned: old states without a digest are of no use where a comparison withheld a step") {
  const auto why_useless = [](const std::string& file) {
    const auto [protocol, variant] = cli::variant_in_file(own + file);
    SavedCheck saved;
    saved.check.protocol = protocol;
    saved.check.settings = variant->settings;
    choose_properties(saved.check, {});
    return cli::bring_up_to_date(saved, {});
  };
  CHECK(why_useless("compares-ahead.lua") == "the tables of the model have changed");
  CHECK(why_useless("asleep.lua").empty());
}

TEST_CASE("earned: the guard that causes a trap is not called idle") {
  const ProgramResult result =
      run_scrutineer("possible " + own + "asleep.lua --set guards.wake_up=false");
  CHECK(result.exit_status == 1);
  CHECK_FALSE(has(result.out, "cannot matter"));
  CHECK_FALSE(has(result.out, "blocks a step"));
}

TEST_CASE("earned: a question may name one node") {
  check_run(R"(check raft --reaches 'n1.role == "leader"')", 0, "witnessed");
  check_run("check raft --holds 'a.term <= n1.term'", 1, "in 1 step");
}

}  // namespace
}  // namespace scrutineer::test
