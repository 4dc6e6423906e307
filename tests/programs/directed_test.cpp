// Directed runs: the scripts that plan their faults, the director, and the hunt.
#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "checks/check.h"
#include "programs/checked_program.h"
#include "programs/directed/directed_hunt.h"
#include "programs/directed/director.h"
#include "programs/directed/script.h"
#include "programs/subject/program_subject.h"
#include "tests/paths.h"

namespace scrutineer::test::directed {
namespace {

using node::Frequency;
using node::Script;
using node::ScriptDice;

constexpr std::uint64_t script_count = 500;
constexpr int node_count = 3;
constexpr int handover_ticks = 10;

const std::vector<node::FaultProfile>& victim_profiles(const Script& script) {
  return script.nodes.at(at(script.victim)).profiles;
}

// A rival that waits for a trigger which never fires would waste the run.
void check_triggers_can_fire(const Script& script) {
  const std::size_t triggers =
      victim_profiles(script).size() + (script.triggers_on_late_call ? 1U : 0U);
  for (ServerId i = 1; i <= node_count; ++i) {
    CHECK(script.nodes[at(i)].begin.profile < triggers);
  }
  CHECK(script.nodes[at(script.victim)].begin.profile == 0);
  CHECK(script.nodes[at(script.victim)].begin.ticks == 0);
}

TEST_CASE("directed scripts: frequencies follow their weights") {
  ScriptDice dice(0, 0);
  std::map<Frequency, int> counts;
  for (int k = 0; k < 4000; ++k) ++counts[dice.frequency({1, 0, 3})];
  CHECK(counts[Frequency::sometimes] == 0);
  CHECK(counts[Frequency::never] > 850);
  CHECK(counts[Frequency::never] < 1150);
}

TEST_CASE("directed scripts: any node can be the victim, and its calls often fail in the end") {
  std::set<ServerId> victims;
  std::uint64_t outages = 0;
  for (std::uint64_t k = 0; k < script_count; ++k) {
    ScriptDice dice(0, k);
    const Script script = Script::drawn(dice, node_count, handover_ticks);
    check_triggers_can_fire(script);
    CHECK(victim_profiles(script).front().fails == Frequency::never);
    victims.insert(script.victim);
    if (victim_profiles(script).back().fails != Frequency::never) ++outages;
  }
  CHECK(victims == std::set<ServerId>{1, 2, 3});
  CHECK(outages > script_count * 2 / 5);
  CHECK(outages < script_count * 4 / 5);
}

TEST_CASE("directed scripts: a varied script keeps the victim and its outage") {
  std::uint64_t new_seeds = 0;
  for (std::uint64_t k = 0; k < script_count; ++k) {
    ScriptDice dice(0, k);
    const Script script = Script::drawn(dice, node_count, handover_ticks);
    const Script varied = script.varied(dice, node_count, handover_ticks);
    check_triggers_can_fire(varied);
    CHECK(varied.victim == script.victim);
    CHECK(victim_profiles(varied).back().fails == victim_profiles(script).back().fails);
    if (varied.nodes[1].seed != script.nodes[1].seed) ++new_seeds;
  }
  CHECK(new_seeds > 0);
  CHECK(new_seeds < script_count);
}

TEST_CASE("directed scripts: healing ends the outage, and the rivals begin then") {
  Script script;
  script.nodes[1].profiles = {{.calls = 2}, {.fails = Frequency::always}};
  const Script healed = script.healed_after(5);
  check_triggers_can_fire(healed);
  REQUIRE(victim_profiles(healed).size() == 3);
  CHECK(victim_profiles(healed)[1].calls == 5);
  CHECK(victim_profiles(healed)[2].fails == Frequency::never);
  CHECK(healed.nodes[2].begin.profile == 2);
}

// The example's lease lasts 4 ticks, and a client trusts it for 3. If the client counts from the
// reply, a call that takes 2 ticks gives two leaders.
class ExampleLease {
 public:
  static constexpr int runs = 64;

  explicit ExampleLease(int max_delay) {
    check_.protocol = &subject_;
    check_.settings = subject_.variants.front().settings;
    assign_text(check_.settings, "servers", "2");
    assign_text(check_.settings, "count_from_reply", "true");
    assign_text(check_.settings, "max_delay", std::to_string(max_delay));
    assign_text(check_.settings, "directed_runs", std::to_string(runs));
    choose_properties(check_, std::vector<std::string>{"single_leader"});
  }

  [[nodiscard]] node::DirectedHunt hunt(bool shortens, const SearchOptions& options = {}) const {
    const served::Settings here = configured();
    return {*program_,  here,    here.machine->initial(), check_.properties, options,
            Deadline(), shortens};
  }

  // Returns the actions of each run of a new director, which is stopped after `steps_max` steps.
  [[nodiscard]] std::vector<std::vector<kit::Action>> simulate(std::size_t steps_max) const {
    const served::Settings here = configured();
    const auto rules = program_->rules(check_.settings);
    node::Director director(*here.machine, *rules,
                            node::CallBounds::of(check_.settings, rules->environment()));
    std::vector<std::vector<kit::Action>> all(8);
    for (std::vector<kit::Action>& actions : all) {
      director.simulate([&](const node::Director::Steps& run) {
        if (!run.steps.empty()) actions.push_back(run.steps.back().first);
        return run.steps.size() < steps_max;
      });
    }
    return all;
  }

 private:
  [[nodiscard]] served::Settings configured() const {
    return subject_.rulebook()->configured(check_.settings, check_.properties.names);
  }

  node::Command command_{{"python3", "-B", test_paths::source() + "/examples/nodes/lease/node.py"},
                         "",
                         std::chrono::seconds(60)};
  std::shared_ptr<node::CheckedProgram> program_ =
      node::CheckedProgram::started(std::make_shared<node::ProcessPool>(command_), {});
  node::ProgramSubject subject_{program_};
  Check check_;
};

const PropertyOutcome<kit::ReadableModel>& single_leader_in(const node::DirectedHunt& hunt) {
  const auto found =
      std::ranges::find_if(hunt.found, [](const auto& one) { return one.name == "single_leader"; });
  REQUIRE((found != hunt.found.end()));
  return *found;
}

TEST_CASE("director: runs differ from each other, and do not depend on the cache") {
  const ExampleLease lease(1);
  const auto cold = lease.simulate(1000);
  CHECK((cold[0] != cold[1]));
  CHECK((lease.simulate(1000) == cold));
}

TEST_CASE("director: the caller can stop a run") {
  for (const auto& actions : ExampleLease(1).simulate(3)) CHECK(actions.size() == 3);
}

TEST_CASE("directed hunt: within the margin the lease changes hands, and nothing is proved") {
  const node::DirectedHunt hunt = ExampleLease(1).hunt(false);
  CHECK(hunt.runs == ExampleLease::runs);
  CHECK(hunt.is_conclusive);
  CHECK(single_leader_in(hunt).verdict == PropertyVerdict::undecided);
}

TEST_CASE("directed hunt: one tick beyond the margin it finds two leaders, and shortens the run") {
  const ExampleLease lease(2);
  const node::DirectedHunt plain = lease.hunt(false);
  const node::DirectedHunt shortened = lease.hunt(true);
  CHECK(plain.outcome.stop == StopReason::violation);
  CHECK(single_leader_in(plain).verdict == PropertyVerdict::violated);
  CHECK(single_leader_in(shortened).trace.value().steps.size() <
        single_leader_in(plain).trace.value().steps.size());
}

TEST_CASE("directed hunt: a limit on states counts steps, and leaves the hunt inconclusive") {
  SearchOptions options;
  options.limits.states_max = 3;
  const node::DirectedHunt hunt = ExampleLease(2).hunt(false, options);
  CHECK(hunt.outcome.stop == StopReason::state_limit);
  CHECK(hunt.outcome.distinct == 3);
  CHECK(hunt.runs == 0);
  CHECK_FALSE(hunt.is_conclusive);
}

}  // namespace
}  // namespace scrutineer::test::directed
