// The Murphi twin (election.m.in), checked by Rumur here and now, against our search.
#include "tests/oracle/rumur_twin.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

TEST_CASE("oracle: the Murphi twin under Rumur agrees on chosen configurations") {
  if (!has_rumur()) return;
  Sample sample(7);
  for (const char* settings :
       {"servers=3 max_term=1", "servers=2 max_term=3 network=at-most-once",
        "servers=3 max_term=1 max_crashes=2", "servers=4 max_term=1",
        "servers=3 max_term=1 max_cuts=2 cut=links network=at-most-once",
        "servers=3 max_term=1 max_cuts=1 cut=links cut_messages=held",
        "servers=3 max_term=1 max_cuts=1 max_crashes=1 network=at-most-once",
        "servers=2 max_term=2 max_cuts=2 cut_messages=held timeouts=suspect",
        "servers=3 max_term=1 guards.keep_vote_within_term=false network=at-most-once",
        "servers=2 max_term=3 guards.clear_votes=false guards.recheck_before_leading=false "
        "guards.step_down_on_higher_term=false",
        "servers=4 max_term=1 guards.quorum=half",
        "servers=3 max_term=1 guards.persist_term=false "
        "max_crashes=1 guards.count_voters_once=false"}) {
    if (sample.skips()) continue;
    require_twin_agrees(election_twin, settings_of(settings));
  }
}

TEST_CASE("oracle: the Murphi twin under Rumur agrees on each guard switched off") {
  if (!has_rumur()) return;
  Sample sample(7);
  for (const std::string& guard : guard_keys()) {
    if (sample.skips()) continue;
    const bool is_choice = raft::setting_named(guard).type == raft::SettingType::choice;
    require_twin_agrees(election_twin,
                        settings_of("servers=2 max_term=2 max_crashes=1 network=at-most-once " +
                                    guard + "=" + (is_choice ? "peers-majority" : "false")));
  }
}

// The seed decides which configurations. CI sets SCRUTINEER_TWIN_SEED to another one in each run.
TEST_CASE("oracle: the Murphi twin under Rumur agrees on random configurations") {
  if (!has_rumur()) return;
  const auto settings_of_seed = [](unsigned seed) -> std::optional<raft::Settings> {
    raft::Settings settings = random_settings(seed);
    const bool has_network = settings.network == raft::Network::duplicating ||
                             settings.network == raft::Network::at_most_once;
    if (!has_network) return {};  // this twin has only these two
    return settings;
  };
  // Without a limit on the states, Rumur takes minutes for some configurations.
  require_random_agreement(election_twin, settings_of_seed, sized(2U, 12U),
                           sized(10'000U, 200'000U),
                           "oracle: the Murphi twin*agrees on random configurations");
}

}  // namespace
}  // namespace scrutineer::test
