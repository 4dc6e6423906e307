// Whether a guard that is off makes a difference: what is found among representatives, against
// every single state.
#include <doctest/doctest.h>

#include <deque>
#include <random>
#include <unordered_set>

#include <boost/container_hash/hash.hpp>

#include "model/raft/guard_list.h"
#include "model/raft/setting_table.h"
#include "tests/configurations.h"
#include "tests/election/readable_model.h"
#include "traces/raft/check/guard_standing.h"

namespace scrutineer::test {
namespace {

using raft::GuardEffect;

constexpr std::uint64_t no_limit = 10'000'000;

// Whether some decision in some reachable state of `settings` would be another one under `other`.
bool differs(const raft::Settings& settings, const raft::Guards& other) {
  kit::GuardWatch watch({raft::guards_off(other)});
  const raft::Rules rules(settings, {}, &watch);
  std::unordered_set<raft::State, boost::hash<raft::State>> known = {raft::initial_state()};
  std::deque<raft::State> queue = {raft::initial_state()};
  while (!queue.empty() && !watch.has_differed(0)) {
    const raft::State state = std::move(queue.front());
    queue.pop_front();
    for (raft::Step& step : rules.steps(state)) {
      if (known.insert(step.next).second) queue.push_back(std::move(step.next));
    }
  }
  return watch.has_differed(0);
}

raft::Settings with_on(raft::Settings settings, const std::string& guard) {
  const raft::Setting& setting = raft::setting_named("guards." + guard);
  setting.set(settings, setting.get(raft::Settings{}));
  return settings;
}

// The states are those of the settings, except that votes are written as the set of their voters
// where it is asked whether one is counted twice.
raft::Settings searched(const raft::Settings& settings, const std::vector<std::string>& guards) {
  const bool has_counter =
      std::find(guards.begin(), guards.end(), "count_voters_once") != guards.end();
  return has_counter ? with_on(settings, "count_voters_once") : settings;
}

void require_exact(const raft::Settings& settings) {
  std::vector<std::string> inert;
  const auto standings = raft::standing_of_guards(settings, no_limit);
  for (const raft::GuardStanding& one : standings) {
    const bool is_counter = one.guard == "count_voters_once";
    const raft::Guards other = is_counter ? settings.guards : with_on(settings, one.guard).guards;
    if (!differs(searched(settings, {one.guard}), other)) inert.push_back(one.guard);
  }
  raft::Settings all_on = settings;
  for (const std::string& guard : inert) all_on = with_on(all_on, guard);
  const bool is_together = inert.size() > 1 && differs(searched(settings, inert), all_on.guards);
  for (const raft::GuardStanding& one : standings) {
    CAPTURE(one.guard);
    const bool is_inert = std::find(inert.begin(), inert.end(), one.guard) != inert.end();
    CHECK((one.effect == GuardEffect::matters) == (!is_inert || is_together));
  }
}

}  // namespace

TEST_CASE("guards: one that is off matters where some state of the unreduced model says so" *
          doctest::test_suite("unsanitized")) {
  std::size_t asked = 0;
  for (const char* bounds :
       {"servers=1", "servers=2 max_term=1", "servers=2 max_term=2",
        "servers=2 max_term=2 network=at-most-once", "servers=2 max_term=2 max_crashes=1",
        "servers=3 max_term=1", "servers=3 max_term=1 max_crashes=1",
        "servers=3 max_term=1 network=at-most-once", "servers=4 max_term=1",
        "servers=2 max_term=2 max_cuts=1 cut=links cut_messages=held",
        "servers=3 max_term=1 max_cuts=1 timeouts=suspect"}) {
    for (const raft::Setting& guard : raft::setting_table()) {
      if (!guard.key.starts_with("guards.")) continue;
      for (int value = guard.min; value <= guard.max; ++value) {
        raft::Settings settings = settings_of(bounds);
        guard.set(settings, value);
        if (settings.guards == raft::Guards{}) continue;
        CAPTURE(bounds);
        require_exact(settings);
        ++asked;
      }
    }
  }
  CHECK(asked == 11 * 14);
}

TEST_CASE("guards: several that are off are found to matter, or not, as among all states") {
  std::mt19937 random(7);
  for (int round = 0; round < 24; ++round) {
    raft::Settings settings =
        settings_of(round % 2 == 0 ? "servers=2 max_term=2" : "servers=3 max_term=1");
    if (random() % 3 == 0) settings.max_crashes = 1;
    if (random() % 2 == 0) settings.network = raft::Network::at_most_once;
    for (const raft::Setting& guard : raft::setting_table()) {
      if (guard.key.starts_with("guards.") && random() % 4 == 0) {
        guard.set(settings, guard.min + static_cast<int>(random() % 2));
      }
    }
    CAPTURE(raft::differences_from_default(settings));
    require_exact(settings);
  }
}

TEST_CASE("guards: what was not sought to its end is not said to be without effect") {
  const auto standings = raft::standing_of_guards(
      settings_of("servers=4 max_term=2 network=at-most-once guards.count_voters_once=false"), 50);
  REQUIRE(standings.size() == 1);
  CHECK(standings[0].effect == GuardEffect::not_seen);
  CHECK(raft::standing_of_guards(settings_of("servers=4"), 50).empty());
}

}  // namespace scrutineer::test
