// What a search of any protocol leaves out by itself, against searches that leave nothing out. Raft
// is the protocol here, as the kit has it: without the reductions of its own.
#include <algorithm>
#include <array>
#include <set>

#include <doctest/doctest.h>

#include "checks/safety/kit_check.h"
#include "checks/safety/kit_properties.h"
#include "examples/lease_lock/lease_lock.h"
#include "model/kit/renaming.h"
#include "properties/bully/properties.h"
#include "properties/raft/property_list.h"
#include "tests/configurations.h"
#include "tests/election/readable_model.h"
#include "tests/election/variants.h"
#include "tests/sizes.h"

namespace scrutineer {
namespace {

using Cluster = ClusterView<raft::Server>;

std::vector<Property<Cluster>> election_properties() {
  Property<Cluster> safety;
  safety.name = "safety";
  safety.sentence = "no two servers lead in one term";
  safety.holds = [](const Cluster& cluster) {
    std::set<int> terms;
    for (ServerId i = 1; i <= cluster.servers(); ++i) {
      const raft::Server server = cluster.node(i);
      const bool leads = server.up && server.role == raft::Role::leader;
      if (leads && !terms.insert(server.term).second) return false;
    }
    return true;
  };
  Property<Cluster> monotonic;
  monotonic.name = "monotonic";
  monotonic.kind = PropertyKind::step_invariant;
  monotonic.sentence = "no term falls";
  monotonic.holds_on_step = [](const Cluster& before, const Cluster& after) {
    for (ServerId i = 1; i <= after.servers(); ++i) {
      if (after.node(i).term < before.node(i).term) return false;
    }
    return true;
  };
  Property<Cluster> elected;
  elected.name = "elected";
  elected.kind = PropertyKind::reachable;
  elected.sentence = "a server leads";
  elected.holds = [](const Cluster& cluster) {
    for (ServerId i = 1; i <= cluster.servers(); ++i) {
      if (cluster.node(i).role == raft::Role::leader) return true;
    }
    return false;
  };
  return {safety, monotonic, elected};
}

kit::ReadableModel model_of(const raft::Settings& settings,
                            const mitigations::History& history = {}) {
  return {raft::protocol_of(settings, history), raft::surroundings_of(settings)};
}

const ReductionNames all_names = {"dead-parts", "facts", "symmetry"};

// Verdicts and lengths of traces under each reduction that is of use; returns how many those were.
std::size_t expect_same_answers(const kit::ReadableModel& model,
                                const std::vector<Property<kit::Cluster>>& properties) {
  CheckOptions options;
  options.search.continue_after_violation = true;
  const auto expected = check(model, properties, options);
  const ReductionPlan plan = plan_reductions(model.machine(), properties, all_names);
  std::vector<ReductionNames> choices;
  for (const std::string& name : plan.in_force) choices.push_back({name});
  if (choices.size() > 1) choices.push_back(plan.in_force);
  for (const ReductionNames& names : choices) {
    CAPTURE(names.front());
    const auto outcome = check(model, properties, options, names);
    CHECK(outcome.verdict == expected.verdict);
    CHECK(outcome.distinct <= expected.distinct);
    for (std::size_t p = 0; p < properties.size(); ++p) {
      const auto& one = outcome.properties[p];
      const auto& other = expected.properties[p];
      CHECK(one.verdict == other.verdict);
      REQUIRE(one.trace.has_value() == other.trace.has_value());
      if (one.trace) CHECK(one.length() == other.length());
    }
  }
  return choices.size();
}

// The least of all names for a state.
kit::World represented(const kit::Machine& machine, const kit::World& world) {
  const int servers = machine.bounds().servers;
  std::vector<int> order;
  for (ServerId i = 1; i <= servers; ++i) order.push_back(i);
  kit::World least = world;
  do {
    kit::NewNames to{};
    for (int i = 1; i <= servers; ++i) {
      to[static_cast<std::size_t>(i)] =
          static_cast<std::uint8_t>(order[static_cast<std::size_t>(i) - 1]);
    }
    kit::World other = world;
    static_cast<kit::Cluster&>(other) = renamed(machine.protocol(), world, to);
    other.messages = world.messages;  // whose order matters in queues
    for (kit::Value& message : other.messages) {
      message = renamed(machine.protocol().message_fields(), message, to);
    }
    const auto way = [&](kit::Value message) {
      const kit::Envelope envelope = machine.protocol().envelope(message);
      return std::pair(envelope.from, envelope.to);
    };
    if (machine.bounds().has_queues()) {
      std::stable_sort(other.messages.begin(), other.messages.end(),
                       [&](kit::Value a, kit::Value b) { return way(a) < way(b); });
    } else {
      std::sort(other.messages.begin(), other.messages.end());
    }
    least = std::min(least, other);
  } while (std::next_permutation(order.begin(), order.end()));
  return least;
}

using Packed = kit::PackedModel<16>;

// The search simplifies a successor with the help of its parent. That must not change the result.
void expect_same_shortcuts(const Packed& model, const kit::Reductions& reductions,
                           const Packed::State& parent) {
  kit::Simplifier<16> simplifier(reductions);
  simplifier.begin(parent);
  model.for_each_successor(parent, [&](const auto&, const Packed::State& next) {
    const Packed::State simple = reductions.simplified(next);
    Packed::State quick;
    REQUIRE(simplifier.simplify(next, quick) == (simple != parent));
    REQUIRE(quick == simple);
    if (simplifier.is_idle(next)) REQUIRE(simple == parent);
  });
}

// Condition 3 of docs/soundness.md, on the first states that are found: a state and its
// representative lead to the same representatives. Returns how many states had another one.
std::size_t expect_same_steps(const kit::ReadableModel& readable, const ReductionNames& names) {
  constexpr std::size_t states_max = 3000;
  const auto tables = std::make_shared<const kit::Tables>(readable.machine());
  const Packed model(tables);
  const kit::Reductions reductions = find_reductions(tables, names);
  const auto next_of = [&](const Packed::State& state, std::vector<Packed::State>* frontier) {
    std::set<Packed::State> next = {reductions.represented(state)};
    model.for_each_successor(state, [&](const auto&, const Packed::State& one) {
      next.insert(reductions.represented(one));
      if (frontier != nullptr) frontier->push_back(one);
    });
    return next;
  };
  std::size_t represented = 0;
  std::vector<Packed::State> found = model.initial_states();
  std::set<Packed::State> known;
  for (std::size_t k = 0; k < found.size() && known.size() < states_max; ++k) {
    const Packed::State state = found[k];
    if (!known.insert(state).second) continue;
    const Packed::State other = reductions.represented(state);
    if (other != state) ++represented;
    REQUIRE(reductions.represented(other) == other);
    REQUIRE(next_of(state, &found) == next_of(other, nullptr));
    expect_same_shortcuts(model, reductions, other);
  }
  return represented;
}

std::size_t count_orbits(const kit::Machine& machine) {
  std::set<kit::World> found = {represented(machine, machine.initial())};
  std::vector<kit::World> frontier(found.begin(), found.end());
  while (!frontier.empty()) {
    const kit::World world = std::move(frontier.back());
    frontier.pop_back();
    machine.for_each_step(world, [&](const kit::Action&, const kit::World& next) {
      kit::World one = represented(machine, next);
      if (found.insert(one).second) frontier.push_back(std::move(one));
    });
  }
  return found.size();
}

}  // namespace

TEST_CASE("kit reductions: verdicts and lengths stay, under every guard and network" *
          doctest::test_suite("unsanitized")) {
  std::size_t compared = 0;
  for (unsigned seed = 1; seed <= test::sized(8U, 60U); ++seed) {
    CAPTURE(seed);
    const kit::ReadableModel model = model_of(test::random_settings(seed));
    compared += expect_same_answers(
        model, on_clusters(election_properties(), model.machine().protocol().extent()));
  }
  CHECK(compared > test::sized(10U, 100U));
}

TEST_CASE("kit reductions: verdicts and lengths stay for all of Raft, under every guard" *
          doctest::test_suite("unsanitized")) {
  std::size_t compared = 0;
  for (unsigned seed = 1; seed <= 60; ++seed) {
    const raft::Settings settings = test::random_full_settings(seed);
    CAPTURE(raft::differences_from_default(settings));
    const kit::ReadableModel model(raft::full_protocol_of(settings),
                                   raft::surroundings_of(settings));
    compared +=
        expect_same_answers(model, raft::cluster_properties(model.machine().protocol().extent()));
  }
  CHECK(compared > 60);
}

TEST_CASE("kit reductions: verdicts and lengths stay with reads, under every guard" *
          doctest::test_suite("unsanitized")) {
  std::size_t compared = 0;
  for (unsigned seed = 1; seed <= test::sized(12U, 120U); ++seed) {
    const raft::Settings settings = test::random_read_settings(seed);
    CAPTURE(raft::differences_from_default(settings));
    const kit::ReadableModel model(raft::full_protocol_of(settings),
                                   raft::surroundings_of(settings));
    compared +=
        expect_same_answers(model, raft::cluster_properties(model.machine().protocol().extent()));
  }
  CHECK(compared >= 6);
}

TEST_CASE("kit reductions: a state and its representative take the same steps" *
          doctest::test_suite("unsanitized")) {
  std::size_t represented = 0;
  for (unsigned seed = 1; seed <= 100; ++seed) {
    raft::Settings settings = test::random_full_settings(seed);
    settings.network = raft::Network::duplicating;
    CAPTURE(raft::differences_from_default(settings));
    const kit::ReadableModel model(raft::full_protocol_of(settings),
                                   raft::surroundings_of(settings));
    const ReductionPlan plan = plan_reductions(model.machine(), {}, all_names);
    represented += expect_same_steps(model, plan.in_force);
  }
  CHECK(represented > 10'000);
}

// Random settings are too small for most of these guards to matter.
TEST_CASE("kit reductions: the same steps within the bounds at which each bug of the museum shows" *
          doctest::test_suite("unsanitized")) {
  test::Sample sample(3);
  for (const raft::Variant& variant : raft::full_variants()) {
    if (sample.skips()) continue;
    if (!raft::is_full(variant.settings)) continue;
    CAPTURE(variant.name);
    const kit::ReadableModel model(raft::full_protocol_of(variant.settings),
                                   raft::surroundings_of(variant.settings));
    CHECK(expect_same_steps(model, plan_reductions(model.machine(), {}, all_names).in_force) > 0);
  }
}

TEST_CASE("kit reductions: verdicts and lengths stay with services and clocks" *
          doctest::test_suite("unsanitized")) {
  const ServedProtocol served = serve<lease_lock::LeaseLock>();
  const std::array<std::string_view, 1> keys = {served.guards.at(0).key};
  for (const int deadline : {2, 3}) {
    for (const std::uint32_t off : {0U, 1U}) {
      kit::Bounds bounds;
      bounds.servers = 3;
      const kit::GuardList guards = {keys, off, {3, deadline, 1, 3}};
      const kit::ReadableModel model(served.protocol({3, 1}, guards), bounds);
      CHECK(expect_same_answers(model, served.properties({3, 1})) == 1);
    }
  }
}

TEST_CASE("kit reductions: one representative for each orbit" *
          doctest::test_suite("unsanitized")) {
  test::Sample sample(3);
  for (const char* text :
       {"max_term=1", "max_term=1 max_crashes=1 network=at-most-once",
        "max_term=1 max_cuts=1 cut=groups network=rpc", "servers=2 max_cuts=1 cut=links",
        "max_term=1 network=fifo max_queue=1", "servers=4 max_term=1 network=at-most-once"}) {
    if (sample.skips()) continue;
    CAPTURE(text);
    const kit::ReadableModel model = model_of(test::settings_of(text));
    const auto outcome = check(model, {}, {}, {"symmetry"});
    CHECK(outcome.distinct == count_orbits(model.machine()));
  }
}

TEST_CASE("kit reductions: one representative for each orbit, with all that may stand beside" *
          doctest::test_suite("unsanitized")) {
  for (const char* text :
       {"servers=2 mitigations.leases=true mitigations.max_drift=1", "servers=3 max_term=1",
        "servers=3 max_term=1 mitigations.max_removals=1 network=at-most-once",
        "servers=2 max_term=1 mitigations.max_writes=2 mitigations.fencing=expiring",
        "servers=3 max_term=1 guards.wait_for_quorum=false mitigations.max_repairs=1"}) {
    CAPTURE(text);
    const kit::ReadableModel model = model_of(test::settings_of(text), {true, true, true});
    const auto outcome = check(model, {}, {}, {"symmetry"});
    CHECK(outcome.distinct == count_orbits(model.machine()));
  }
}

TEST_CASE("kit reductions: a protocol or a property that tells servers apart is left as it is") {
  const auto reason = [](const kit::ReadableModel& model, const auto& properties) {
    const ReductionPlan plan = plan_reductions(model.machine(), properties, {"symmetry"});
    return plan.in_force.empty() ? plan.switched_off.at(0).reason : "";
  };
  kit::Bounds bounds;
  bounds.servers = 3;
  const kit::ReadableModel bully(kit::serve(bully::Bully{}, {{3, 0}, {{}, 0, {0}}}), bounds);
  CHECK(reason(bully, on_clusters(bully::properties(), {3, 0})) == "the rules tell servers apart");

  const kit::ReadableModel election = model_of(test::settings_of("max_term=1"));
  const kit::Extent& extent = election.machine().protocol().extent();
  CHECK(reason(election, on_clusters(election_properties(), extent)) == "");
  Property<Cluster> first;
  first.name = "not_the_first";
  first.holds = [](const Cluster& cluster) { return cluster.node(1).role != raft::Role::leader; };
  const auto properties = on_clusters<raft::Server>({first}, extent);
  CHECK(reason(election, properties) == "not_the_first tells servers apart");
  CHECK(check(election, properties, {}, {"symmetry"}).switched_off.at(0).name == "symmetry");
}

}  // namespace scrutineer
