// Preservation: reduced and unreduced searches agree, over every guard, network and kind of fault.
//
// Compared are the verdict and the shortest length of every property, and the level at which each
// projection to the visible variables appears first (up to renaming of the servers).
#include "tests/model/reduction_walks.h"
#include "tests/sizes.h"

#include <random>

namespace scrutineer::test {
namespace {

std::string name_of(const ReductionNames& choice) {
  std::string name;
  for (const ReductionText& text : raft::reduction_texts()) {
    if (has_reduction(choice, text.name)) name += std::string(text.name) + " ";
  }
  return name;
}

// A walk of so many states takes some seconds.
constexpr std::size_t most_states = 1'000'000;

// Every choice of reductions against the search without any; nothing if that has more states than
// `states_max`.
void require_preserved(const raft::Settings& settings, std::size_t states_max = most_states) {
  CAPTURE(raft::differences_from_default(settings));
  const std::optional<Walked> plain = walk(WalkModel(settings, {}), true, states_max);
  if (!plain) return;
  std::set<std::string> done;
  for (const ReductionNames& choice : reduction_choices()) {
    const ReductionNames reductions = in_force(settings, choice);
    if (reductions.empty() || !done.insert(name_of(reductions)).second) continue;
    CAPTURE(name_of(reductions));
    const Walked reduced = *walk(WalkModel(settings, reductions), false);
    CHECK(reduced.lengths == plain->lengths);
    const bool has_same_levels = reduced.first_levels == plain->first_levels;
    CHECK(has_same_levels);
    CHECK(reduced.states <= plain->states);
  }
}

void require_preserved_everywhere(const std::string& size, std::size_t states_max = most_states) {
  Sample sample(13);
  for (const std::string& guard : guard_variants()) {
    for (const std::string& environment : environments()) {
      if (sample.skips()) continue;
      require_preserved(settings_of(size + " " + environment + " " + guard), states_max);
    }
  }
}

// Random walks, and at each of their states the condition of R7.
void require_kept_on_walks(const raft::Settings& settings, std::mt19937& random, int walks) {
  CAPTURE(raft::differences_from_default(settings));
  const auto choices = reduction_choices();
  const ReductionNames reductions = in_force(settings, choices[random() % choices.size()]);
  CAPTURE(name_of(reductions));
  const WalkModel model(settings, reductions);
  for (int k = 0; k < walks; ++k) {
    WalkWords state = model.initial_states()[0];
    for (int step = 0; step < 60; ++step) {
      const bool is_kept = is_kept_at(model, state);
      REQUIRE_MESSAGE(is_kept, model.describe(state));
      std::vector<WalkWords> next;
      model.for_each_successor(state, [&](const raft::PackedAction&, const WalkWords& after) {
        if (after != state) next.push_back(after);
      });
      if (next.empty()) break;
      // Mostly a step that matters: the others are many.
      const WalkWords here = model.representative(state);
      for (int attempt = 0; attempt < 4; ++attempt) {
        state = next[random() % next.size()];
        if (model.representative(state) != here || random() % 3 == 0) break;
      }
    }
  }
}

// Settings as `random_settings` has them, at sizes that no exhaustive walk reaches.
raft::Settings large_random_settings(std::mt19937& random) {
  for (;;) {
    raft::Settings settings = random_settings(static_cast<unsigned>(random()));
    settings.servers = 3 + static_cast<int>(random() % 3);
    settings.max_term = 2 + static_cast<int>(random() % 2);
    settings.max_cuts *= 1 + static_cast<int>(random() % 2);
    // Without these two there is little that a reduction may do.
    if (random() % 8 != 0) settings.guards.check_heartbeat_term = true;
    if (random() % 8 != 0) settings.guards.persist_term = true;
    if (raft::packed_bits(settings) <= static_cast<int>(walk_words) * 64 - 16) return settings;
  }
}

void require_kept_at_random(unsigned seed, int configurations, int walks) {
  std::mt19937 random(seed);
  for (int k = 0; k < configurations; ++k) {
    require_kept_on_walks(large_random_settings(random), random, walks);
  }
}

TEST_CASE("preservation: two servers, two terms, everywhere") {
  require_preserved_everywhere("servers=2 max_term=2");
}

TEST_CASE("preservation: three servers, one term, everywhere") {
  // Two guards make millions of states where messages are lost.
  require_preserved_everywhere("servers=3 max_term=1", sized(20'000U, 200'000U));
}

TEST_CASE("preservation: random configurations") {
  for (unsigned seed = 0; seed < sized(20U, 300U); ++seed)
    require_preserved(random_settings(seed), 50'000);
}

TEST_CASE("preservation: three servers, two terms, and four servers, correct Raft") {
  require_preserved(settings_of("servers=3 max_term=2"));
  require_preserved(settings_of("servers=4 max_term=1"));
}

TEST_CASE("preservation: classes are kept step by step, on random walks in large configurations") {
  require_kept_at_random(1, sized(200, 5000), 3);
}

TEST_CASE("preservation: three servers, two terms, duplicating, every guard" *
          doctest::skip(!runs_all())) {
  for (const std::string& guard : guard_variants()) {
    require_preserved(settings_of("servers=3 max_term=2 " + guard));
  }
}

TEST_CASE("preservation: four servers, one term, every guard and network" *
          doctest::skip(!runs_all())) {
  Sample sample(3, 3);
  for (const std::string& guard : guard_variants()) {
    for (const char* rest : {"", "max_crashes=1", "max_cuts=1", "network=at-most-once"}) {
      if (sample.skips()) continue;
      require_preserved(settings_of("servers=4 max_term=1 " + guard + " " + rest));
    }
  }
}

}  // namespace
}  // namespace scrutineer::test
