// A search keeps the answers of properties, by what these say that they read. A variable that is
// missing there would give one state the answer of another.
#include "checks/safety/kit_properties.h"

#include <doctest/doctest.h>

#include "model/raft/protocols.h"
#include "model/raft/raft.h"
#include "properties/raft/property_list.h"
#include "tests/configurations.h"

namespace scrutineer {
namespace {

// Returns how many steps violated a step invariant.
std::size_t compare_kept_answers(const kit::Machine& machine,
                                 const std::vector<Property<kit::Cluster>>& plain, unsigned seed) {
  const auto tables = kit::tables_of(machine);
  const auto kept = on_packed<kit::state_words_max>(tables, nullptr, plain);
  std::size_t bad_steps = 0;
  std::mt19937 random(seed);
  kit::World world = machine.initial();
  for (int step = 1; step <= 3000; ++step) {
    std::vector<kit::World> all = {world};
    machine.for_each_step(world, [&](const auto&, const kit::World& one) { all.push_back(one); });
    const kit::World& next = all[random() % all.size()];
    kit::WideState before{};
    kit::WideState after{};
    kit::pack(*tables, world, before);
    kit::pack(*tables, next, after);
    for (std::size_t p = 0; p < plain.size(); ++p) {
      const bool is_of_step = plain[p].kind == PropertyKind::step_invariant;
      const bool expected = is_of_step ? plain[p].holds_on_step(world, next) : plain[p].holds(next);
      const bool found = is_of_step ? kept[p].holds_on_step(before, after) : kept[p].holds(after);
      if (found != expected) FAIL(plain[p].name);
      if (is_of_step && !expected) ++bad_steps;
    }
    world = step % 60 == 0 ? machine.initial() : next;
  }
  return bad_steps;
}

}  // namespace

TEST_CASE("kept answers: along random walks they are those of the properties themselves") {
  std::size_t bad_steps = 0;
  for (unsigned seed = 1; seed <= 30; ++seed) {
    raft::Settings settings = test::random_full_settings(seed);
    settings.max_crashes = settings.max_cuts = 1;
    CAPTURE(raft::differences_from_default(settings));
    const kit::Machine machine(raft::full_protocol_of(settings), raft::surroundings_of(settings));
    bad_steps +=
        compare_kept_answers(machine, raft::cluster_properties(machine.protocol().extent()), seed);
  }
  CHECK(bad_steps > 0);
}

TEST_CASE("kept answers: so are those of mitigations, and of all premises") {
  PropertyChoice all;
  for (const auto& text : raft::property_texts()) {
    if (!text.reads_logs) all.names.push_back(text.name);
  }
  for (const auto& text : raft::witness_texts()) all.witnesses.push_back(text.name);
  for (const std::string more :
       {"mitigations.leases=true mitigations.max_writes=2",
        "mitigations.max_writes=2 guards.wait_for_quorum=false",
        "mitigations.max_repairs=1 guards.wait_for_quorum=false timeouts=suspect"}) {
    CAPTURE(more);
    const raft::Settings settings =
        test::settings_of("max_term=3 max_crashes=1 max_cuts=1 " + more);
    const kit::Machine machine(raft::protocol_of(settings, raft::history_for(all.names)),
                               raft::surroundings_of(settings));
    const auto plain = raft::cluster_properties(settings, machine.protocol().extent(), all);
    for (unsigned seed = 1; seed <= 3; ++seed) (void)compare_kept_answers(machine, plain, seed);
  }
}

}  // namespace scrutineer
