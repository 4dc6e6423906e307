// What needs no tables, against a plain enumeration of states: the widths of the search by novelty,
// the machine that remembers turns, and the reading of typed actions.
#include "checks/safety/novelty.h"

#include <doctest/doctest.h>

#include <set>

#include "checks/protocols/kit_subject.h"
#include "cli/options/target.h"
#include "explorer/walks/random_walk.h"
#include "tests/paths.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

served::Settings settings_named(const std::string& name, const cli::TypedSettings& typed) {
  const cli::FoundVariant found = name.ends_with(".lua")
                                      ? cli::variant_in_file(test_paths::source() + "/" + name)
                                      : cli::find_variant(name);
  Settings values = found.variant->settings;
  for (const auto& [key, value] : typed) assign_text(values, key, value);
  return found.protocol->rulebook()->configured(values);
}

using MachineSteps = std::vector<std::pair<kit::Action, kit::World>>;

MachineSteps machine_steps(const kit::Machine& machine, const kit::World& world) {
  MachineSteps steps;
  machine.for_each_step(world, [&](const kit::Action& action, const kit::World& next) {
    steps.emplace_back(action, next);
  });
  return steps;
}

}  // namespace

TEST_CASE("novelty: the last width keeps every state once, and width 1 keeps fewer") {
  for (const char* network : {"duplicating", "at-most-once", "fifo"}) {
    CAPTURE(network);
    const auto settings = settings_named(
        "raft", {{"servers", "2"}, {"max_term", "1"}, {"max_crashes", "1"}, {"network", network}});
    const kit::Machine& machine = *settings.machine;
    const std::vector<kit::World> seeds = {machine.initial()};
    std::vector<kit::World> all = seeds;
    std::set<kit::World> known = {machine.initial()};
    for (std::size_t k = 0; k < all.size(); ++k) {
      for (const auto& step : machine_steps(machine, all[k])) {
        if (known.insert(step.second).second) all.push_back(step.second);
      }
    }
    Workers workers(3);
    std::vector<kit::World> kept;
    const auto visit = [&](int width, std::uint64_t states_max) {
      kept.clear();
      const auto see = [&](const kit::World& world) { kept.push_back(world); };
      const auto poll = [] {};
      return visit_novel(machine, seeds, width, states_max, workers, poll, see);
    };
    CHECK(visit(novelty_width_max, all.size()));
    CHECK((kept == all));
    CHECK_FALSE(visit(novelty_width_max, all.size() - 1));
    CHECK(kept.size() == all.size() - 1);
    CHECK(visit(1, all.size()));
    CHECK(kept.size() < all.size());
  }
}

TEST_CASE("novelty: along random walks, turns are remembered and actions are read as they are") {
  const std::vector<std::pair<std::string, cli::TypedSettings>> targets = {
      {"raft", {{"max_entries", "2"}, {"max_term", "3"}, {"pre_vote", "true"}}},
      {"vote-in-two-writes", {}},
      {"remove-peers", {}},
      {"bully", {{"max_cuts", "1"}}},
      {"tests/cli/protocols/stalled-apply.lua", {{"servers", "4"}, {"network", "duplicating"}}},
      {"examples/protocols/raft-log.lua", {}},
      {"examples/protocols/lease-lock.lua", {}},
      {"examples/protocols/redlock.lua", {}},
      {"examples/protocols/paxos-leadership.lua", {}},
      {"examples/protocols/zookeeper-fast-election.lua", {}}};
  for (const auto& target : targets) {
    CAPTURE(target.first);
    const served::Settings settings = settings_named(target.first, target.second);
    const kit::ReadableModel model(settings.machine->remembering());
    RandomWalk<kit::ReadableModel> walk(model, 1);
    std::set<kit::Action> taken;
    for (std::uint64_t index = 0; index < sized(6U, 200U); ++index) {
      walk.begin(index);
      for (int step = 0; step < 50 && walk.advance(); ++step) {
        REQUIRE((machine_steps(model.machine(), walk.state()) ==
                 machine_steps(*settings.machine, walk.state())));
        if (!taken.insert(walk.action()).second) continue;
        const std::string text = served::describe(walk.action(), settings);
        CAPTURE(text);
        CHECK((served::action_of_words(text, settings) == walk.action()));
      }
    }
    CHECK(taken.size() > 3);
  }
}

TEST_CASE("novelty: a typed message with a value out of range is no action") {
  const auto settings = settings_named("raft", {});
  for (const char* words : {"Vote t3 n1>n2 granted", "Vote t1 n4>n2 granted", "Vote t1 n1>0 denied",
                            "Vote t1 n1>n2 granted twice", "Vote"}) {
    CHECK_THROWS_AS((void)served::action_of_words(words, settings), kit::UnreadableAction);
  }
}

}  // namespace scrutineer::test
