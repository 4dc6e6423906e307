// Verdicts, counts and margins of leases. The counts are those of an independent, naive search.
#include <map>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/cli/lease_run.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

const std::string plain_search = " --no-reduction --property single_leader";

// The length of the counterexample; 0 if the property holds.
int length_of(const std::string& mode, const std::string& settings,
              const std::string& name = "single_leader") {
  const auto one = property_in(lease_json("check", mode, settings), name);
  if (one.at("verdict") == "violated") return one.at("length");
  REQUIRE(one.at("verdict") == "holds");
  return 0;
}

std::map<std::string, nlohmann::json> margins_in(const nlohmann::json& result) {
  std::map<std::string, nlohmann::json> all;
  for (const auto& one : result.at("margins")) all[one.at("setting")] = one;
  return all;
}

}  // namespace

TEST_CASE("leases: the states are counted exactly, with any number of threads") {
  std::vector<std::pair<std::string, int>> counts = {
      {"servers=2 max_pause=any", 3'203},
      {"servers=3 max_pause=any", 93'385},
      {"servers=2 max_pause=any max_drift=1", 14'553},
      {"servers=2 max_pause=any max_crashes=1", 7'246},
      {"servers=2 max_pause=any max_orphans=1", 35'985},
      {"servers=2 max_delay=0 max_failures=0", 105},
      {"servers=2 max_delay=1 max_pause=1 max_failures=2 max_crashes=1", 7'736},
      {"servers=2 max_delay=3 max_pause=2 max_drift=1 max_orphans=2 max_failures=2 max_ticks=6 "
       "deadline=2 lease=3 retry=2",
       349'225}};
  if (runs_all()) {
    counts.insert(counts.end(), {{"servers=3 max_pause=any max_drift=1", 864'867},
                                 {"servers=3 max_pause=any max_crashes=1", 216'860},
                                 {"servers=3 max_pause=any max_orphans=1", 3'183'237}});
  }
  int threads = 0;
  for (const auto& one : counts) {
    const std::string options = fmt::format("{} --threads {}", plain_search, ++threads % 3 + 1);
    const auto result = lease_json("check", "plain", one.first + options);
    INFO(one.first);
    CHECK(result.at("verdict") == "holds");
    CHECK(result.at("distinct") == one.second);
  }
}

TEST_CASE("leases: each bug has its shortest length, with and without reductions") {
  const std::vector<std::tuple<std::string, int, int>> bugs = {
      {"count_from_reply=true", 10, 10},
      {"blind_renew=true", 13, 13},
      {"blind_release=true", 17, 15},
      {"deadline=5", 10, 10},
      {"max_drift=2", 10, 10},
      {"max_orphans=1 stands_again=true", 16, 16},
      {"max_orphans=1 max_crashes=1", 17, 17}};
  for (const auto& one : bugs) {
    const std::string settings = "max_pause=any " + std::get<0>(one);
    INFO(settings);
    CHECK(length_of("plain", "servers=2 " + settings + plain_search) == std::get<1>(one));
    CHECK(length_of("plain", "servers=3 " + settings) == std::get<2>(one));
  }
}

TEST_CASE("leases: symmetry stands for the plain search, also beside messages") {
  for (const std::string mode : {"plain", "gossips"}) {
    const auto reduced = lease_json("check", mode, "servers=2 max_crashes=1");
    const auto plain = lease_json("check", mode, "servers=2 max_crashes=1 --no-reduction");
    CHECK(reduced.at("verdict") == "holds");
    // Dead messages make the plain search deeper.
    CHECK((mode == "gossips" || reduced.at("depth") == plain.at("depth")));
    CHECK(property_in(reduced, "handover").at("length") == 8);
    CHECK(property_in(plain, "handover").at("length") == 8);
    // With two nodes, a representative stands for at most two states.
    const int states = reduced.at("distinct");
    CHECK(states < plain.at("distinct"));
    CHECK((mode == "gossips" || 2 * states >= plain.at("distinct")));
  }
  CHECK(length_of("plain", "servers=2 blind_renew=true --search cover") == 13);
  CHECK(length_of("plain", "servers=2 --search cover") == 0);
}

TEST_CASE("leases, traps: a reply takes time, a key ends on time, and a failed call may land") {
  CHECK(length_of("plain", "servers=2 count_from_reply=true max_delay=1") == 0);
  CHECK(length_of("plain", "servers=2 count_from_reply=true max_delay=2") == 11);
  CHECK(length_of("plain", "servers=2 deadline=5") > 0);
  CHECK(length_of("keeps_a_tick_longer", "servers=2 deadline=5") == 0);
  CHECK(length_of("plain", "servers=2 stands_again=true") == 0);
  CHECK(length_of("plain", "servers=2 stands_again=true max_orphans=1") > 0);
}

TEST_CASE("leases: bounds that never let the lease change hands are not green") {
  const std::vector<std::vector<std::string>> slips = {
      {"never_resigns", "max_ticks=3", "witness of handover"},
      {"never_resigns", "max_ticks=3 --property single_leader", "two different nodes have led"},
      {"never_resigns", "max_failures=0 max_delay=0", "witness of handover"},
      {"no_tick", "", "no time passes"},
      {"no_role", "", "the view has no role"},
      {"is_leader", "", "rename is_leader to role"},
      {"counts_no_writes", "max_failures=0", "fencing says nothing here"}};
  for (const auto& one : slips) {
    const ProgramResult result = check_lease(one[0], "servers=2 " + one[1]);
    INFO(one[0] << " " << one[1] << "\n" << result.out << result.err);
    CHECK(result.exit_status == 3);
    CHECK(has(result.out, one[2]));
  }
  CHECK(check_lease("never_resigns", "servers=2").exit_status == 0);
}

TEST_CASE("leases: what counts up is named") {
  for (const auto& [mode, said] : {std::pair("absolute_clock", "state.count, at n"),
                                   {"counts_versions", "state.version, at store"}}) {
    const ProgramResult result = check_lease(mode, "servers=2 --max-states 500");
    CHECK(result.exit_status == 2);
    CHECK(has(result.out, said));
  }
  CHECK(check_lease("absolute_clock", "servers=2 max_ticks=4 max_failures=0").exit_status == 0);
  if (runs_all()) CHECK(has(check_lease("counts_calls", "servers=2").err, "more than 16 names"));
}

TEST_CASE("leases: a token fences a write under any pause, and without one it lands") {
  const std::string bounds = sized("servers=2 max_pause=any max_failures=0",
                                   "servers=2 max_pause=any max_orphans=1 max_failures=1");
  CHECK(length_of("fenced", bounds + " --property fencing", "fencing") == 0);
  const ProgramResult result = check_lease("unfenced", bounds);
  CHECK(has(result.out, "VIOLATED: fencing in 12 steps"));
  CHECK(has(result.out, "accepted a write of the holder of term 1, on Write token=1, which n1"));
}

TEST_CASE("leases: a call that was sent before a crash point becomes an orphan") {
  const std::string bounds = "servers=1 max_crashes=1 max_failures=0 max_ticks=0 max_term=1 ";
  const std::string lands = " --reaches 'not a.up and store.write_term == 1'";
  const auto result = lease_json("check", "fenced", bounds + "max_orphans=1" + lands);
  CHECK(result.at("properties").at(0).at("length") == 5);  // Take: 3, the write, and its Serve
  CHECK(lease_json("check", "fenced", bounds + "max_orphans=0" + lands)
            .at("properties")
            .at(0)
            .at("length") == 6);
}

TEST_CASE("leases: questions read the store, and ages count from the sender's clock") {
  CHECK(check_lease("plain", R"(servers=2 --holds 'a.role ~= "leader" or store.holder == a.id')")
            .exit_status == 0);
  CHECK(has(check_lease("plain", "servers=2 --holds 'store.ttl ~= 1'").out, "in 5 steps"));
  CHECK(has(check_lease("plain", "servers=2 --holds 'store.tl == 1'").err, "did you mean 'ttl'"));
  CHECK(check_lease("ages",
                    "servers=1 max_delay=2 max_drift=1 --reaches 'a.reply_age == -1' "
                    "--reaches 'a.call_age == 3' --holds 'a.call_age <= 3 and a.reply_age <= 2'")
            .exit_status == 0);
  CHECK(check_lease("ages_up_to_2",
                    "servers=1 --reaches 'a.reply_age == 2' --holds 'a.call_age <= 2'")
            .exit_status == 0);
}

TEST_CASE("leases: a checkpoint goes on to the same counts") {
  const TemporaryFolder folder;
  const std::string job = folder.path() + "/job";
  CHECK(check_lease("plain", "max_pause=any --max-states 5000 --checkpoint " + job).exit_status ==
        2);
  const ProgramResult resumed = run_scrutineer(
      fmt::format("resume {} --max-states 1000000 {}", job, node_option("leases.py plain")));
  CHECK(has(resumed.out, "HOLDS: no_panic, single_leader; witnessed: handover"));
  CHECK(counts_line(resumed) == counts_line(check_lease("plain", "max_pause=any")));
}

TEST_CASE("leases: without bounds a sweep fails, says the margins, and its flags pass" *
          doctest::skip(!runs_all())) {
  const auto result = lease_json("sweep --time-limit 20m", "plain", "count_from_reply=true");
  CHECK(result.at("verdict") == "violated");
  auto margins = margins_in(result);
  CHECK(margins["max_delay"].at("text") ==
        "holds while a call takes at most 1 s; at 2 s, single_leader is violated in 11 steps");
  CHECK(margins["max_pause"].at("holds") == "any");
  CHECK(margins["max_drift"].at("holds") == 1);
  // The margins of delay and drift do not hold together.
  const nlohmann::json passing = {{"max_delay", 1}, {"max_pause", "any"}, {"max_drift", 0}};
  CHECK(result.at("passes_with") == nlohmann::json::array({passing}));
  const auto again = lease_json("sweep --time-limit 20m", "plain",
                                "count_from_reply=true max_delay=1 max_pause=any max_drift=0");
  CHECK(again.at("verdict") == "holds");
  const std::string command = margins_in(again)["max_delay"].at("command");
  CHECK(run_scrutineer(command.substr(command.find(' '))).exit_status == 1);
}

TEST_CASE("leases: a sweep fails within the user's bounds, also by an orphan") {
  const auto sweep = [](const std::string& mode, const std::string& settings) {
    return run_scrutineer("sweep --time-limit 20m " + lease_words(mode, "servers=2 " + settings));
  };
  const ProgramResult slow = sweep("plain", "blind_renew=true max_delay=3 max_crashes=0");
  CHECK(slow.exit_status == 1);
  CHECK(has(slow.out, "holds while a call takes at most 1 s; at 2 s"));
  const ProgramResult orphan = sweep("plain", "stands_again=true max_pause=0 max_crashes=0");
  CHECK(orphan.exit_status == 1);
  CHECK(has(orphan.out, "--set max_drift=0 --set max_orphans=0"));
  CHECK(sweep("never_resigns", "max_ticks=2 max_crashes=0 max_orphans=0").exit_status == 3);
  CHECK(sweep("no_role", "").exit_status == 3);
}

}  // namespace scrutineer::test
