// A reduced search is the same with sleep sets and without, and takes far fewer steps with them.
#include "model/reduction/sleep_lists.h"

#include <set>

#include <doctest/doctest.h>

#include "checks/protocols/raft/search.h"
#include "checks/safety/kit_check.h"
#include "model/raft/reduction/reducer.h"
#include "model/reduction/represented_model.h"
#include "tests/configurations.h"
#include "tests/election/variants.h"
#include "tests/sizes.h"

namespace scrutineer {
namespace {

const ReductionNames each_reduction = {"dead-parts", "facts", "symmetry"};

// A limit cuts the order of the states, so equal counts also show that this order is the same.
void expect_same_without_sleep(const auto& search) {
  CheckOptions options;
  options.search.continue_after_violation = true;
  options.search.limits.states_max = 20'000;
  options.has_traces = false;
  const auto with = search(options);
  options.search.uses_sleep_sets = false;
  const auto without = search(options);
  CHECK(with.levels == without.levels);
  CHECK(with.actions == without.actions);
  for (std::size_t p = 0; p < with.properties.size(); ++p)
    CHECK(with.properties[p].verdict == without.properties[p].verdict);
}

// These settings have enough servers for twins, and enough terms for probes.
raft::Settings wider_settings(unsigned seed) {
  raft::Settings settings = test::random_settings(seed);
  settings.servers = 3 + static_cast<int>(seed % 3);
  settings.max_term = 2 + static_cast<int>(seed / 3 % 2);
  return settings;
}

TEST_CASE("sleep lists: a search with Raft's own reductions is the same without them") {
  for (unsigned seed = 0; seed < test::sized(36U, 300U); ++seed) {
    const raft::Settings settings =
        seed % 6 == 5 ? test::random_mitigated_settings(seed) : wider_settings(seed);
    CAPTURE(raft::differences_from_default(settings));
    const ReductionNames names = raft::plan_reductions(settings, each_reduction, {}).in_force;
    expect_same_without_sleep([&](const CheckOptions& options) {
      return raft::search(settings, raft::choose_properties({}), options, names);
    });
  }
}

TEST_CASE("sleep lists: a search with derived reductions is the same without them") {
  for (unsigned seed = 1; seed <= test::sized(24U, 200U); ++seed) {
    raft::Settings settings = test::random_full_settings(seed);
    if (seed % 2 == 0) {
      settings = test::random_settings(seed);
      settings.servers = 3;
    }
    CAPTURE(raft::differences_from_default(settings));
    const kit::ReadableModel model(
        seed % 2 == 0 ? raft::protocol_of(settings, {}) : raft::full_protocol_of(settings),
        raft::surroundings_of(settings));
    const ReductionNames names = plan_reductions(model.machine(), {}, each_reduction).in_force;
    expect_same_without_sleep(
        [&](const CheckOptions& options) { return check(model, {}, options, names); });
  }
}

TEST_CASE("sleep lists: a search gives them up before it stops at a memory limit") {
  const raft::Settings settings = test::settings_of("max_term=3 max_crashes=1 max_cuts=1");
  const auto search = [&](std::uint64_t bytes, bool uses_sleep_sets) {
    CheckOptions options;
    options.has_traces = false;
    options.search.limits.memory_bytes_max = bytes;
    options.search.uses_sleep_sets = uses_sleep_sets;
    return raft::search(settings, raft::choose_properties({}), options, each_reduction);
  };
  std::uint64_t bytes = 3 << 20;
  REQUIRE(search(bytes, false).stop == StopReason::memory_limit);
  while (search(bytes, false).stop == StopReason::memory_limit) bytes += 1 << 19;
  const auto with = search(bytes, true);
  CHECK(with.stop == StopReason::exhausted);
  CHECK(with.levels == search(bytes, false).levels);
}

TEST_CASE("sleep lists: two thirds of the steps of five servers sleep, and idle ones are idle") {
  using Model = kit::RepresentedModel<4>;
  const raft::PackedLayout layout(test::settings_of("servers=5 max_term=2"));
  kit::Reductions reductions;
  reductions.own = std::make_shared<const raft::Reducer>(layout, each_reduction);
  const Model model(layout.tables, reductions);
  auto simplifier = model.simplifier();
  auto lists = model.sleep_lists();
  std::vector<std::pair<Model::State, Model::State>> found = {
      {model.representative(model.initial_states()[0]), {}}};
  std::set<Model::State> known = {found[0].first};
  std::size_t steps = 0, awake = 0;
  for (std::size_t place = 0; place < found.size(); ++place) {
    const Model::State state = found[place].first;
    std::vector<kit::PackedAction> actions;
    std::vector<Model::State> successors;
    simplifier.begin(state);
    visit_successors(model, state, [&](const kit::PackedAction& action, const Model::State& next) {
      if (simplifier.is_idle(next)) {
        REQUIRE(model.representative(next) == state);
        return;
      }
      actions.push_back(action);
      successors.push_back(next);
    });
    steps += actions.size();
    const std::uint64_t asleep = lists.begin(state, found[place].second, actions);
    for (std::size_t k = 0; k < actions.size(); ++k) {
      kit::SleepLists::Note note;
      lists.note_step(k, note);
      note.order = model.represent_simplified(successors[k]);
      if ((asleep >> k & 1U) != 0) {
        REQUIRE(known.contains(successors[k]));
        continue;
      }
      ++awake;
      if (known.insert(successors[k]).second)
        found.emplace_back(successors[k], model.asleep_in(successors[k], lists, note));
    }
    lists.forget_notes();
  }
  CHECK(found.size() == 4081);
  CHECK(steps == 37'435);
  CHECK(awake == 13'031);
}

}  // namespace
}  // namespace scrutineer
