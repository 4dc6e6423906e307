// The parts of the search, each on real states: the first levels of the 3-server, 2-term,
// at-most-once election. Figures are per operation (`items_per_second`).
#include <benchmark/benchmark.h>

#include <algorithm>
#include <vector>

#include "checks/check.h"
#include "checks/protocols/raft/search.h"
#include "checks/protocols/raft/subject.h"
#include "checks/safety/kit_properties.h"
#include "explorer/search/search.h"
#include "explorer/store/visited_set.h"
#include "model/packed/model.h"
#include "model/packed/world.h"
#include "model/raft/packed_layout.h"
#include "model/raft/reduction/reducer.h"
#include "model/raft/setting_table.h"
#include "properties/raft/property_list.h"

namespace scrutineer {
namespace {

using Model = kit::PackedModel<2>;

raft::Settings big_settings() {
  raft::Settings settings;
  settings.network = raft::Network::at_most_once;
  return settings;
}

const raft::PackedLayout& layout() {
  static const raft::PackedLayout instance(big_settings());
  return instance;
}

const Model& model() {
  static const Model instance(layout().tables);
  return instance;
}

// Some 100,000 distinct states, in the order of a search.
const std::vector<Model::State>& states() {
  static const std::vector<Model::State> found = [] {
    SearchOptions options;
    options.limits.states_max = 100000;
    options.threads = 1;
    Search<Model> search(model(), {}, options);
    (void)search.run();
    std::vector<Model::State> all;
    for (std::size_t level = 0; level < search.store().level_count(); ++level) {
      search.store().for_each_of_level(level, 0, search.store().level_size(level),
                                       [&](const Model::State& s) { all.push_back(s); });
    }
    return all;
  }();
  return found;
}

void packed_successors(benchmark::State& state) {
  std::int64_t generated = 0;
  std::size_t k = 0;
  for (auto _ : state) {
    model().for_each_successor(states()[k], [&](const auto&, auto next) {
      benchmark::DoNotOptimize(next);
      ++generated;
    });
    k = k + 1 == states().size() ? 0 : k + 1;
  }
  state.SetItemsProcessed(generated);
}
BENCHMARK(packed_successors);

// By the rules themselves, as the judge of a trace takes them.
void plain_successors(benchmark::State& state) {
  const kit::Machine& machine = layout().tables->machine();
  std::int64_t generated = 0;
  std::size_t k = 0;
  for (auto _ : state) {
    machine.for_each_step(kit::unpack(*layout().tables, states()[k]),
                          [&](const auto&, const auto&) { ++generated; });
    k = k + 1 == states().size() ? 0 : k + 1;
  }
  state.SetItemsProcessed(generated);
}
BENCHMARK(plain_successors);

// One new, seven known: as in the search. With the argument 1 the states are folded.
void insert_new_and_known(benchmark::State& state) {
  const RecordLayout<2> records(model().significant_bits());
  RecordForm form{records.bytes(), 0, records.mask_of(records.significant())};
  for (const auto& part : layout().tables->bits_by_sender())
    form.parts.push_back(records.mask_of({part.at(0), part.at(1)}));
  Bytes all;
  for (const auto& one : states()) records.append(all, one);
  const std::array runs = {Records{all.data(), states().size()}};
  Workers workers(1);
  Bytes is_new;
  for (auto _ : state) {
    VisitedSet visited(form, state.range() == 1);
    for (int round = 0; round < 8; ++round)
      benchmark::DoNotOptimize(visited.insert(workers, runs, {}, is_new));
  }
  state.SetItemsProcessed(state.iterations() * 8 * static_cast<std::int64_t>(states().size()));
}
BENCHMARK(insert_new_and_known)->Arg(0)->Arg(1)->Unit(benchmark::kMillisecond);

void represent(benchmark::State& state) {
  const raft::Reducer reducer(layout(), raft::subject().all_reductions());
  std::size_t k = 0;
  for (auto _ : state) {
    Model::State words = states()[k];
    benchmark::DoNotOptimize(reducer.represent(words));
    k = k + 1 == states().size() ? 0 : k + 1;
  }
  state.SetItemsProcessed(state.iterations());
}
BENCHMARK(represent);

void default_invariants(benchmark::State& state) {
  const auto properties =
      on_packed<2>(layout().tables, nullptr,
                   raft::cluster_properties(layout().settings, layout().codec.extent(),
                                            raft::subject().choose(raft::values_of({}), {})));
  std::size_t k = 0;
  for (auto _ : state) {
    for (const auto& property : properties) {
      if (property.holds) benchmark::DoNotOptimize(property.holds(states()[k]));
    }
    k = k + 1 == states().size() ? 0 : k + 1;
  }
  state.SetItemsProcessed(state.iterations());
}
BENCHMARK(default_invariants);

void whole_search(benchmark::State& state) {
  std::int64_t distinct = 0;
  const Model duplicating(raft::PackedLayout(raft::Settings{}).tables);
  for (auto _ : state) {
    SearchOptions options;
    options.threads = static_cast<unsigned>(state.range(0));
    Search<Model> search(duplicating, {}, options);
    distinct += static_cast<std::int64_t>(search.run().distinct);
  }
  state.SetItemsProcessed(distinct);
}
BENCHMARK(whole_search)->Arg(1)->Arg(2)->UseRealTime()->Unit(benchmark::kMillisecond);

// A gate of small checks in one process: every variant at its own bounds, or at most 3 servers, 2
// terms and one crash.
void sixty_small_checks(benchmark::State& state) {
  constexpr std::size_t of_the_election = 16;  // the variants without logs and other parts
  const Subject& subject = raft::subject();
  for (auto _ : state) {
    for (std::size_t k = 0; k < 60; ++k) {
      raft::Settings settings = raft::settings_of(subject.variants[k % of_the_election].settings);
      settings.servers = std::min(settings.servers, 3);
      settings.max_term = std::min(settings.max_term, 2);
      Check check{&subject, "", "", raft::values_of(settings)};
      choose_properties(check, {});
      plan_reductions(check);
      benchmark::DoNotOptimize(run_searches(check, {}));
    }
  }
}
BENCHMARK(sixty_small_checks)->UseRealTime()->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace scrutineer
