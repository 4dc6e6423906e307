// All of Raft, against the specification's tables: exact counts, and the lengths of the shortest
// counterexamples.
#include <array>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "checks/protocols/raft/subject.h"
#include "checks/safety/kit_check.h"
#include "tests/checks/learned/forms.h"
#include "tests/configurations.h"
#include "tests/election/readable_model.h"
#include "tests/explorer/reference_search.h"
#include "tests/sizes.h"
#include "traces/replay/exploration.h"

namespace scrutineer::test {
namespace {

struct Count {
  const char* settings;
  std::uint64_t distinct;
  std::uint64_t generated;
  std::uint32_t depth;
};
const std::vector<Count> specified = {
    {"servers=2 max_term=1 network=at-most-once", 18, 26, 6},
    {"servers=2 max_term=2 network=at-most-once", 322, 884, 10},
    {"servers=2 max_term=3 network=at-most-once", 6'791, 27'466, 17},
    {"servers=3 max_term=1 network=at-most-once", 2'143, 8'334, 15},
    {"servers=3 max_term=1 max_crashes=1 network=at-most-once", 14'195, 58'470, 17},
    {"servers=3 max_term=1 max_crashes=2", 5'880, 44'010, 13},
    {"servers=3 max_term=1 max_cuts=1 cut_messages=held network=at-most-once", 12'858, 52'391, 17},
    {"servers=3 max_term=1 max_cuts=1 timeouts=suspect network=at-most-once", 5'269, 28'011, 15},
    {"servers=4 max_term=1", 12'949, 188'728, 16},
    {"servers=3 max_term=1 max_crashes=1 network=at-most-once guards.persist_vote=false", 32'975,
     147'318, 20},
    {"servers=3 max_term=1 max_crashes=1 network=fifo", 7'942, 33'621, 15},
    {"servers=3 max_term=1 max_cuts=1 network=fifo", 6'519, 32'131, 15},
    {"servers=3 max_term=1 max_cuts=1 cut=links network=fifo", 14'014, 70'218, 16},
    {"servers=3 max_term=2 network=fifo max_queue=1", 89'776, 363'630, 19},
    {"servers=2 max_term=1 max_entries=1", 231, 1'924, 14},
    {"servers=2 max_term=1 max_entries=1 network=at-most-once", 566, 2'924, 17},
    {"servers=2 max_term=1 max_entries=2", 54'759, 783'580, 24},
    {"servers=2 max_term=1 max_entries=2 max_crashes=1 network=fifo", 5'726, 31'418, 20},
    {"servers=2 max_term=2 max_entries=1 network=at-most-once", 35'988, 245'830, 29},
    {"servers=2 max_term=2 max_entries=1 network=fifo", 2'617, 8'666, 24},
    {"servers=3 max_term=1 max_entries=1", 72'974, 1'282'557, 21},
    {"servers=3 max_term=1 max_entries=1 network=fifo max_queue=1", 57'790, 300'627, 22},
    {"servers=2 max_term=2 pre_vote=true network=fifo", 4'590, 15'082, 24},
    {"servers=3 max_term=1 pre_vote=true network=fifo max_queue=1", 57'548, 245'991, 20},
    {"servers=2 max_term=2 pre_vote=true max_entries=1 network=fifo", 10'556, 39'150, 29},
    {"servers=2 max_term=2 pre_vote=true network=at-most-once", 271'028, 1'859'480, 29},
    {"servers=3 max_term=1 check_quorum=true timeouts=suspect max_cuts=1 network=at-most-once",
     5'500, 28'464, 15},
    {"servers=3 max_term=1 check_quorum=true timeouts=suspect max_cuts=1 max_crashes=1", 18'686,
     108'122, 13},
    {"servers=3 max_term=1 check_quorum=true sticky_votes=true timeouts=suspect max_cuts=1 "
     "network=at-most-once",
     5'542, 28'716, 15},
    {"servers=3 max_term=2 sticky_votes=true network=fifo max_queue=1", 76'354, 312'078, 20},
    {"servers=3 max_term=1 pre_vote=true sticky_votes=true max_cuts=1 network=fifo max_queue=1",
     119'114, 736'652, 20},
    {"servers=2 max_term=3 max_transfers=1 sticky_votes=true", 17'919, 193'678, 21},
    {"servers=2 max_term=3 max_transfers=1", 16'663, 177'562, 19},
    {"servers=2 max_term=2 max_transfers=2 max_entries=1 network=fifo", 11'045, 43'298, 26},
    {"servers=2 max_term=2 pre_vote=true check_quorum=true max_transfers=1 max_entries=1 "
     "max_crashes=1 network=fifo max_queue=1",
     14'148, 54'580, 26},
    {"servers=2 max_term=2 max_entries=1 guards.check_log=none network=fifo", 2'769, 9'086, 24},
    {"servers=2 max_term=2 max_entries=2 guards.check_log=last-term network=fifo max_queue=1",
     2'932, 11'614, 22},
    {"servers=2 max_term=2 max_entries=2 guards.check_log=none network=fifo max_queue=1", 3'062,
     12'064, 22},
    {"servers=2 max_term=2 max_entries=2 guards.check_log=none guards.truncate_rule=always "
     "network=fifo max_queue=1",
     2'848, 11'104, 22},
    {"servers=2 max_term=2 max_entries=2 guards.check_log=none guards.check_prev=false "
     "network=fifo max_queue=1",
     3'666, 14'680, 22},
    {"servers=2 max_term=2 max_entries=1 guards.commit_own_term=false network=fifo", 2'763, 9'190,
     24},
    {"servers=2 max_term=2 max_entries=1 max_crashes=1 guards.persist_log=false network=fifo",
     6'632, 26'208, 24},
    {"servers=2 max_term=2 max_entries=1 max_crashes=1 guards.persist_together=false "
     "guards.check_log_on_repeat=false network=fifo",
     6'930, 27'288, 24},
    {"servers=2 max_term=2 pre_vote=true guards.pre_vote_keeps_vote=false network=fifo", 4'448,
     14'866, 24},
    {"servers=3 max_term=1 pre_vote=true guards.pre_vote_reply_is_no_vote=false network=fifo "
     "max_queue=1",
     313'790, 1'616'847, 28},
    {"servers=2 max_term=2 pre_vote=true guards.clear_votes=false network=fifo", 4'336, 15'408, 23},
    {"servers=3 max_term=1 check_quorum=true guards.keep_vote_on_step_down=false", 1'289, 12'171,
     14},
    {"servers=2 max_term=3 guards.step_down_on_request=false network=at-most-once", 20'301, 87'814,
     24}};

// The rows with more than two terms for three servers are in examples/suites/museum.toml.
struct Lengths {
  const char* settings;
  std::vector<std::pair<const char*, std::size_t>> steps;  // by property; 0: it holds
};
const std::vector<Lengths> lengths = {
    {"guards.step_down_on_request=false servers=2",
     {{"election_safety", 6}, {"leader_has_quorum", 5}}},
    {"guards.keep_vote_on_step_down=false max_term=1 check_quorum=true",
     {{"election_safety", 7}, {"vote_once", 4}}},
    {"guards.clear_votes=false pre_vote=true", {{"election_safety", 6}, {"leader_has_quorum", 3}}},
    {"guards.clear_votes=false pre_vote=true servers=2", {{"election_safety", 6}}},
    {"guards.pre_vote_reply_is_no_vote=false max_term=1 pre_vote=true",
     {{"election_safety", 8}, {"leader_has_quorum", 4}}},
    {"guards.pre_vote_reply_is_no_vote=false max_term=1 pre_vote=true servers=2",
     {{"election_safety", 8}}},
    {"guards.pre_vote_keeps_vote=false pre_vote=true", {{"election_safety", 11}, {"vote_once", 4}}},
    {"guards.keep_vote_after_candidacy=false pre_vote=true",
     {{"election_safety", 13}, {"vote_once", 8}}},
    {"guards.keep_vote_after_candidacy=false", {{"election_safety", 0}, {"vote_once", 6}}},
    {"guards.transferee_votes_once=false max_transfers=1",
     {{"election_safety", 11}, {"vote_once", 9}}},
    {"guards.check_log=none max_entries=1",
     {{"leader_completeness", 10}, {"state_machine_safety", 13}, {"committed_stays", 13}}},
    {"guards.check_log=last-term max_entries=2", {{"leader_completeness", 13}}},
    {"guards.check_prev=false servers=2 max_term=3 max_entries=2",
     {{"log_matching", 13}, {"committed_stays", 14}}},
    {"guards.check_prev=false max_entries=2", {{"log_matching", 11}}},
    {"guards.truncate_rule=always servers=2 max_term=1 max_entries=1",
     {{"committed_stays", 9}, {"state_machine_safety", 11}}},
    {"guards.truncate_rule=never max_entries=1", {{"committed_stays", 11}}},
    {"guards.truncate_rule=never max_entries=2", {{"log_matching", 11}}},
    {"guards.persist_log=false servers=2 max_term=1 max_entries=1 max_crashes=1",
     {{"committed_stays", 8}, {"leader_append_only", 5}}},
    {"guards.persist_together=false max_crashes=1", {{"election_safety", 0}}},
    {"guards.check_log_on_repeat=false max_entries=1 network=fifo max_queue=1",
     {{"leader_completeness", 0}}},
};

Settings values(const char* text) { return raft::values_of(settings_of(text)); }

}  // namespace

TEST_CASE("all of Raft: an action is read by its name with logs and by that without") {
  const auto asked = [](const char* settings, const char* words) {
    Exploration walk(raft::subject().first_trace("raft", "", values(settings)), 0);
    CHECK(walk.model().begins_with_action(words));
    return why_not_text(walk.trace(), walk.position(), words);
  };
  for (const char* words : {"SendHeartbeats(n1)", "sendappend n1 0", "sendappend n1"}) {
    CHECK(asked("max_entries=1", words).starts_with("SendAppend(n1 0) is not enabled"));
    CHECK(asked("pre_vote=true", words).starts_with("SendHeartbeats(n1) is not enabled"));
  }
  for (const char* words : {"Heartbeat t1 n1>n2", "ReceiveAppend(t1 n1>n2)"}) {
    CHECK(asked("max_entries=1", words).starts_with("ReceiveAppend(t1 n1>n2) is not enabled"));
    CHECK(asked("pre_vote=true", words).starts_with("ReceiveHeartbeat(t1 n1>n2) is not enabled"));
  }
}

TEST_CASE("all of Raft: the counts of the specification, in any form and number of threads" *
          doctest::test_suite("unsanitized")) {
  Sample sample(4);
  for (const Count& row : specified) {
    for (const unsigned threads : {1U, 2U, 8U, 0U, 3U}) {
      if (sample.skips()) continue;
      CAPTURE(row.settings);
      CAPTURE(threads);
      CheckOptions options;
      if (threads == 0) options = all_learned();
      if (threads == 3) options = without_tables();
      options.search.threads = threads;
      const CheckOutcome outcome = raft::subject().check(values(row.settings), {}, options, {});
      CHECK(outcome.distinct == row.distinct);
      CHECK(outcome.generated == row.generated);
      CHECK(outcome.depth == row.depth);
    }
  }
}

TEST_CASE("all of Raft: with all guards on, no property falls in any row of the counts" *
          doctest::test_suite("unsanitized")) {
  const Subject& raft = raft::subject();
  for (const Count& row : specified) {
    if (std::string_view(row.settings).find("guards.") != std::string_view::npos) continue;
    const Settings settings = values(row.settings);
    const CheckOutcome outcome = raft.check(settings, raft.choose(settings, {}), {}, {});
    CHECK(outcome.distinct == row.distinct);
    for (const CheckedProperty& one : outcome.properties) {
      CHECK_MESSAGE(one.verdict == PropertyVerdict::holds, row.settings, ": ", one.name);
    }
  }
}

TEST_CASE("all of Raft: the lengths of the specification's counterexamples, reduced and not" *
          doctest::test_suite("unsanitized")) {
  const Subject& raft = raft::subject();
  for (const Lengths& row : lengths) {
    const Settings settings = values(row.settings);
    for (const auto& [property, steps] : row.steps) {
      const PropertyChoice choice = raft.choose(settings, std::vector<std::string>{property});
      const ReductionNames all = raft.plan(settings, choice, raft.all_reductions()).in_force;
      for (const auto& [reductions, threads] : {std::pair(all, 2U),
                                                {all, 0U},  // with learned tables
                                                {ReductionNames(), 1U},
                                                {ReductionNames(), 2U},
                                                {ReductionNames(), 8U}}) {
        // Without reductions the longer counterexamples take millions of states.
        const bool is_small = steps > 0 && steps <= 9 && threads == 2;
        if (reductions != all && !is_small && !runs_all()) continue;
        if (threads == 0 && steps > 11 && !runs_all()) continue;
        CheckOptions options = threads == 0 ? all_learned() : CheckOptions();
        options.search.threads = threads;
        const CheckOutcome outcome = raft.check(settings, choice, options, reductions);
        REQUIRE(outcome.properties.size() == 1);
        const CheckedProperty& one = outcome.properties[0];
        const bool is_right = one.trace ? one.trace->steps.size() == steps
                                        : steps == 0 && one.verdict == PropertyVerdict::holds;
        CHECK_MESSAGE(is_right, row.settings, ": ", one.name, ", threads ", options.search.threads);
      }
    }
  }
}

// The judge runs the handlers on plain structs; the search has them in tables.
TEST_CASE("all of Raft: packed states and the judge's agree on every count") {
  for (unsigned seed = 1; seed <= 25; ++seed) {
    raft::Settings settings = random_full_settings(seed);
    settings.max_term = 1;
    CAPTURE(raft::differences_from_default(settings));
    const kit::ReadableModel model(raft::full_protocol_of(settings),
                                   raft::surroundings_of(settings));
    ReferenceSearch<kit::ReadableModel> reference(model, {}, true);
    const auto& expected = reference.run();
    const auto outcome = check(model, std::vector<Property<kit::Cluster>>{});
    CHECK(outcome.distinct == expected.distinct);
    CHECK(outcome.generated == expected.generated);
    for (std::size_t k = 0; k < expected.actions.size(); ++k) {
      CHECK(outcome.actions[k].second == expected.actions[k]);
    }
  }
}

TEST_CASE("all of Raft: what says nothing under some settings is refused with what to set") {
  const Subject& raft = raft::subject();
  const std::vector<std::string> names = {"log_matching"};
  const Settings alone = values("servers=3");
  CHECK_THROWS_WITH_AS(
      raft.require_available(raft.choose(alone, names), alone),
      "property log_matching would hold vacuously here; set max_entries to 1 or more",
      UnavailableProperty);
  CHECK_THROWS_AS(raft.require_supported(values("pre_vote=true mitigations.leases=true")),
                  SettingError);
  CHECK(raft.choose(alone, {}).names.size() + 6 ==
        raft.choose(values("max_entries=1"), {}).names.size());
}

}  // namespace scrutineer::test
