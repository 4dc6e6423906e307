// The conditions in words, over random walks through every kind of configuration: an action is
// enabled exactly if all of them are met.
#include "model/kit/why.h"

#include <doctest/doctest.h>

#include <random>
#include <set>
#include <sstream>

#include "model/kit/texts.h"
#include "model/packed/tables.h"
#include "model/raft/protocols.h"
#include "tests/configurations.h"

namespace scrutineer::test {
namespace {

// Every guard and every choice takes each of its values often; every other election has something
// around it.
kit::Machine machine_of(unsigned seed) {
  raft::Settings settings = seed % 2 == 0 ? random_mitigated_settings(seed) : random_settings(seed);
  settings.max_cuts = static_cast<int>(seed % 3);
  if (seed % 2 == 1) settings.max_term = 2;
  return {raft::protocol_of(settings), raft::surroundings_of(settings)};
}

// Every action that the configuration can name, enabled or not.
std::vector<kit::Action> every_action(const kit::Machine& machine) {
  const kit::ActionKinds& kinds = machine.kinds();
  const int servers = machine.bounds().servers;
  std::vector<kit::Action> all;
  for (unsigned kind = 0; kind < kinds.count; ++kind) {
    if (!kinds.is_input(kind)) continue;
    for (const kit::Action& action : machine.all_of(kind)) all.push_back(action);
  }
  const kit::Tables tables(machine);
  for (const kit::Letter& letter : tables.messages()) {
    all.push_back({kinds.delivery_of(letter.envelope.type), no_server, letter.value});
  }
  for (ServerId i = 1; i <= servers; ++i) {
    all.push_back({kinds.crash, i});
    all.push_back({kinds.restart, i});
  }
  for (const kit::LinkSet& split : kit::partition_splits(servers)) {
    all.push_back({kinds.partition, no_server, 0, split});
  }
  for (const auto& [from, to] : kit::all_links(servers)) {
    kit::LinkSet link;
    link.insert(from, to);
    all.push_back({kinds.partition, no_server, 0, link});  // which leaves no groups
    all.push_back({kinds.cut_link, no_server, 0, link});
    all.push_back({kinds.heal_link, no_server, 0, link});
  }
  return all;
}

// "ReceiveVote wins yes": what has been seen, to show that nothing is held vacuously; and the
// settings that were named.
struct Seen {
  std::set<std::string> values;
  std::set<std::string> settings;

  void add(const std::string& kind, const kit::ActionConditions& all) {
    std::size_t k = 0;
    for (const kit::Condition& one : all.enabling) {
      add(one);
      values.insert(kind + " " + std::to_string(k++) + (one.holds ? " yes" : " no"));
    }
    for (const kit::Decision& decision : all.decisions) {
      values.insert(kind + " " + std::string(decision.name) +
                    (decision.is_taken() ? " yes" : " no"));
      for (const kit::Condition& one : decision.conditions) add(one);
    }
  }

 private:
  void add(const kit::Condition& one) {
    CHECK_FALSE(one.text.empty());
    if (!one.holds) CHECK_FALSE(one.denial.empty());
    if (!one.setting.empty()) settings.emplace(one.setting);
  }
};

// Each with both values.
constexpr std::pair<const char*, const char*> expected[] = {
    {"Timeout", "0 1 2 3 keeps_votes wins loses"},
    {"SendHeartbeats", "0 1 loses"},
    {"ReceiveRequestVote", "0 1 2 adopts_term grants forgets_votes loses"},
    {"ReceiveVote", "steps_down counts knows grows forgets_votes"},
    {"ReceiveHeartbeat", "follows forgets_vote forgets_votes"},
    {"ReceiveHeartbeatReject", "steps_down"},
    {"Crash", "0 1 forgets_vote forgets_term"},
    {"Restart", "0"},
    {"Partition", "0 1 2 3 4 loses"},
    {"CutLink", "0 1 2 3"},
    {"HealLink", "2"},
    {"Acquire", "0 2 3 4 5 6"},
    {"ReceiveLease", "0 1"},
    {"Tick", "0 1 2"},
    {"RegisterToken", "0 2 3 4"},
    {"SendWrite", "0 1 2 3"},
    {"ReceiveWrite", "0"},
    {"RemovePeer", "0 1 2"},
    {"Repair", "0 1 2"}};

}  // namespace

TEST_CASE("conditions: an action is enabled exactly if all are met, and each is told both ways" *
          doctest::test_suite("unsanitized")) {
  Seen seen;
  std::size_t states = 0;
  for (unsigned seed = 0; seed < 400; ++seed) {
    CAPTURE(seed);
    const kit::Machine machine = machine_of(seed);
    const std::vector<kit::Action> actions = every_action(machine);
    std::mt19937 random(seed);
    kit::World world = machine.initial();
    for (int k = 0; k < 30; ++k) {
      std::vector<std::pair<kit::Action, kit::World>> steps;
      machine.for_each_step(world, [&](const kit::Action& action, const kit::World& next) {
        steps.emplace_back(action, next);
      });
      for (const kit::Action& action : actions) {
        const bool is_enabled = std::any_of(steps.begin(), steps.end(),
                                            [&](const auto& one) { return one.first == action; });
        const kit::ActionConditions conditions = conditions_of(machine, world, action);
        REQUIRE_FALSE(conditions.enabling.empty());
        if (conditions.is_enabled() != is_enabled || conditions.refusal().empty() != is_enabled) {
          FAIL_CHECK(kit::describe(machine, action), " in ", kit::describe(machine, world));
        }
        seen.add(machine.kinds().names[action.kind], conditions);
      }
      ++states;
      if (steps.empty()) break;
      world = steps[random() % steps.size()].second;
    }
  }
  CHECK(states > 6000);
  for (const auto& [kind, names] : expected) {
    std::istringstream words(names);
    for (std::string name; words >> name;) {
      for (const char* value : {" yes", " no"}) {
        const std::string text = std::string(kind) + " " + name + value;
        CHECK_MESSAGE(seen.values.count(text) == 1, text);
      }
    }
  }
  for (const std::string& key : seen.settings) CHECK_MESSAGE(raft::find_setting(key), key);
  for (const std::string& key : guard_keys()) CHECK_MESSAGE(seen.settings.count(key) == 1, key);
}

}  // namespace scrutineer::test
