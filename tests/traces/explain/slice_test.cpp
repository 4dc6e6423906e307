// Slices: verified by replay, and as small as brute force finds.
#include "traces/explain/slice.h"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <numeric>

#include "checks/protocols/kit_subject.h"
#include "examples/ring/ring.h"
#include "tests/checks/guild.h"
#include "tests/election/variants.h"
#include "tests/sizes.h"
#include "tests/traces/explain/counterexamples.h"
#include "tests/traces/explain/walks.h"
#include "traces/explain/causes.h"
#include "traces/judge.h"
#include "traces/proofs/ready.h"
#include "traces/raft/history.h"

namespace scrutineer::test {
namespace {

std::vector<kit::Action> chosen_actions(const WorldPath& path, const std::vector<bool>& chosen) {
  std::vector<kit::Action> actions;
  for (std::size_t k = 0; k < path.steps.size(); ++k) {
    if (chosen[k]) actions.push_back(path.steps[k].first);
  }
  return actions;
}

std::size_t size_of(const std::vector<bool>& chosen) {
  return static_cast<std::size_t>(std::count(chosen.begin(), chosen.end(), true));
}

// Whether these steps alone decide the property, with the same proof if there is one to keep.
bool tells_the_same(const Trial& trial, const WorldPath& path, const std::vector<bool>& chosen,
                    const ProofOf& proof_of) {
  const auto actions = chosen_actions(path, chosen);
  if (!trial.proof(path.initial, actions)) return false;
  if (!proof_of) return true;
  std::vector<std::size_t> numbers = {0};
  for (std::size_t k = 0; k < chosen.size(); ++k) {
    if (chosen[k]) numbers.push_back(k + 1);
  }
  std::vector<std::size_t> all(path.steps.size() + 1);
  std::iota(all.begin(), all.end(), std::size_t{0});
  return proof_of(*path_of(trial, actions), numbers) == proof_of(path, all);
}

// The size of the smallest choice among these steps that alone decide the property, with the same
// proof if there is one to keep: every choice is tried.
std::size_t smallest_by_force(const Trial& trial, const WorldPath& path,
                              const std::vector<bool>& among, const ProofOf& proof_of = {}) {
  std::vector<std::size_t> steps;
  for (std::size_t k = 0; k < among.size(); ++k) {
    if (among[k]) steps.push_back(k);
  }
  std::size_t smallest = steps.size() + 1;
  for (std::uint32_t mask = 1; mask < (std::uint32_t{1} << steps.size()); ++mask) {
    std::vector<bool> chosen(path.steps.size());
    for (std::size_t j = 0; j < steps.size(); ++j) chosen[steps[j]] = ((mask >> j) & 1U) != 0;
    if (size_of(chosen) >= smallest) continue;
    if (tells_the_same(trial, path, chosen, proof_of)) smallest = size_of(chosen);
  }
  return smallest;
}

// What every slice promises, whatever its size.
void check_promises(const Trial& trial, const WorldPath& path, const Slice& slice,
                    const ProofOf& proof_of = {}) {
  REQUIRE(slice.is_needed.size() == path.steps.size());
  REQUIRE(slice.causes.size() == path.steps.size());
  CHECK(slice.grade != SliceGrade::whole);
  CHECK(slice.is_needed.back());
  CHECK(tells_the_same(trial, path, slice.is_needed, proof_of));
  CHECK(trial.proof(path.initial, chosen_actions(path, slice.is_needed)));
  for (std::size_t k = 0; k < path.steps.size(); ++k) {
    REQUIRE(!slice.causes[k].empty());
    for (const std::size_t cause : slice.causes[k]) {
      CHECK(cause <= k);
      CHECK((cause != 0 || slice.causes[k].size() == 1));
      if (slice.is_needed[k] && cause != 0) CHECK(slice.is_needed[cause - 1]);
    }
    if (slice.is_needed[k]) CHECK(slice.is_cause[k]);
    if (!slice.is_needed[k] || slice.grade < SliceGrade::minimal) continue;
    std::vector<bool> without = slice.is_needed;
    without[k] = false;
    if (k + 1 < path.steps.size()) CHECK_FALSE(tells_the_same(trial, path, without, proof_of));
  }
}

// The counterexamples that slices are made of, with the rules that they break.
struct Case {
  std::string name;
  // Shared, because that destroys the type which was made; a Trial has no virtual destructor.
  std::shared_ptr<const Trial> trial;
  WorldPath path;
};

std::vector<Case> cases() {
  std::vector<Case> all;
  for (const raft::Variant& variant : raft::variants()) {
    for (const Counterexample& one : counterexamples(variant.settings)) {
      auto trial = std::make_shared<const raft::ElectionTrial>(variant.settings, one.property);
      WorldPath path = trial->worlds(one.path);
      all.push_back(
          {fmt::format("{} {}", variant.name, one.property), std::move(trial), std::move(path)});
    }
  }
  static const served::KitSubject guild(serve<Guild>());
  static const served::KitSubject ring(serve<ring::Ring>());
  for (const served::KitSubject* protocol : {&guild, &ring}) {
    for (const Variant& variant : protocol->variants) {
      const served::Settings settings = protocol->rulebook()->configured(variant.settings);
      const PropertyChoice choice = choose_properties(protocol->properties, {});
      for (const CheckedProperty& one :
           protocol->check(variant.settings, choice, {}, {}).properties) {
        if (!one.trace || one.length() > 12) continue;
        all.push_back({fmt::format("{} {}", variant.name, one.name),
                       std::make_shared<const Trial>(served::trial_of(settings, one.name)),
                       served::kit_path(*one.trace)});
      }
    }
  }
  return all;
}

}  // namespace

TEST_CASE("slice: of a shortest counterexample no step can be left out") {
  for (const Case& one : cases()) {
    CAPTURE(one.name);
    const Slice slice = slice_of(*one.trial, one.path);
    check_promises(*one.trial, one.path, slice);
    CHECK(slice.grade == SliceGrade::smallest);
    CHECK(size_of(slice.is_needed) == one.path.steps.size());
  }
}

TEST_CASE("slice: of a padded counterexample it is as small as brute force over its causes" *
          doctest::test_suite("unsanitized")) {
  std::size_t padded_count = 0;
  std::size_t slices = 0;
  std::size_t smaller_elsewhere = 0;
  for (const Case& one : cases()) {
    CAPTURE(one.name);
    for (unsigned seed = 1; seed <= sized(2U, 6U); ++seed) {
      CAPTURE(seed);
      const std::size_t room = 12 - one.path.steps.size();
      const WorldPath path = padded(*one.trial, one.path, std::min<std::size_t>(room, 6), seed);
      padded_count += path.steps.size() - one.path.steps.size();
      const Slice slice = slice_of(*one.trial, path);
      check_promises(*one.trial, path, slice);
      CHECK(slice.grade == SliceGrade::smallest);
      CHECK(size_of(slice.is_needed) == smallest_by_force(*one.trial, path, slice.is_cause));
      // A smaller choice with other steps tells another story: of a vote, say, that in this trace
      // arrived when the election was over.
      const std::vector<bool> all(path.steps.size(), true);
      const std::size_t smallest = smallest_by_force(*one.trial, path, all);
      CHECK(smallest == one.path.steps.size());
      ++slices;
      if (size_of(slice.is_needed) > smallest) ++smaller_elsewhere;
    }
  }
  CHECK(padded_count > sized(150U, 500U));
  CHECK(smaller_elsewhere * sized(30U, 100U) < slices);
}

TEST_CASE("slice: of long random walks it is verified, and no step of it can be left out" *
          doctest::test_suite("unsanitized")) {
  std::size_t walks = 0;
  std::size_t steps = 0;
  std::size_t kept = 0;
  for (unsigned seed = 1; seed <= 200; ++seed) {
    const raft::Settings settings = broken_settings(seed);
    for (const std::string& property : all_properties()) {
      const raft::ElectionTrial trial(settings, property);
      const auto path = walk_to_decision(trial, seed, 80);
      if (!path) continue;
      CAPTURE(seed);
      CAPTURE(property);
      const Slice slice = slice_of(trial, *path);
      check_promises(trial, *path, slice);
      CHECK(slice.grade >= SliceGrade::minimal);
      ++walks;
      steps += path->steps.size();
      kept += size_of(slice.is_needed);
    }
  }
  CHECK(walks > 300);
  CHECK(kept * 2 < steps);
}

TEST_CASE("slice: the proof holds of the needed steps alone, word for word") {
  std::size_t slices = 0;
  for (unsigned seed = 1; seed <= 300; ++seed) {
    const raft::Settings settings = broken_settings(seed);
    for (const std::string& property : all_properties()) {
      const raft::ElectionTrial trial(settings, property);
      const auto path = walk_to_decision(trial, seed, 14);
      if (!path) continue;
      CAPTURE(seed);
      CAPTURE(property);
      const served::Settings told = raft::settings_to_tell(settings, property);
      const ProofOf proof_of = [&](const WorldPath& part, const std::vector<std::size_t>& numbers) {
        return proofs::ready_proof(raft::History(told, part, numbers), property);
      };
      const Slice slice = slice_of(trial, *path, proof_of);
      CHECK_FALSE(slice.proof.empty());
      check_promises(trial, *path, slice, proof_of);
      CHECK(slice.grade == SliceGrade::smallest);
      CHECK(size_of(slice.is_needed) == smallest_by_force(trial, *path, slice.is_cause, proof_of));
      CHECK(slice.path.steps.size() == size_of(slice.is_needed));
      CHECK(fault_of_behaviour(trial.model(), Path<kit::ReadableModel>{slice.path}).value_or("") ==
            "");
      ++slices;
    }
  }
  CHECK(slices > 100);
}

TEST_CASE("slice: with little effort it is still verified, and says that it may be larger") {
  const raft::Settings settings = raft::find_variant("forget-vote")->settings;
  const raft::ElectionTrial trial(settings, "election_safety");
  const WorldPath shortest =
      trial.worlds(counterexamples(settings, {"election_safety"}).at(0).path);
  const WorldPath path = padded(trial, shortest, 8, 3);
  REQUIRE(path.steps.size() == shortest.steps.size() + 8);
  const Slice slice = slice_of(trial, path, {}, {0, 0});
  check_promises(trial, path, slice);
  CHECK(slice.grade == SliceGrade::verified);
  CHECK(slice_of(trial, path, {}, {100'000, 0}).grade == SliceGrade::minimal);
}

TEST_CASE("slice: a path that is no counterexample gets none") {
  const raft::Settings settings = raft::find_variant("forget-vote")->settings;
  const raft::ElectionTrial trial(settings, "election_safety");
  WorldPath path = trial.worlds(counterexamples(settings, {"election_safety"}).at(0).path);
  path.steps.pop_back();
  const Slice cut_off = slice_of(trial, path);
  CHECK(cut_off.grade == SliceGrade::whole);
  CHECK(size_of(cut_off.is_needed) == path.steps.size());
  CHECK(slice_of(trial, {trial.machine().initial(), {}}).is_needed.empty());
}

// A step's causes are told by what it does without them; so a step that no earlier one made
// different is taken alike from the beginning.
TEST_CASE("causes: without any cause but its message's sender a step does what it did") {
  std::size_t count = 0;
  for (unsigned seed = 1; seed <= 100; ++seed) {
    const raft::ElectionTrial trial(broken_settings(seed), "election_safety");
    const WorldPath path = random_walk(trial, seed, 25);
    if (path.steps.empty()) continue;
    const Causes causes(trial, path);
    for (std::size_t k = 1; k <= path.steps.size(); ++k) {
      if (!causes.of(k).empty()) continue;
      const auto first = trial.successor(path.initial, path.steps[k - 1].first);
      CAPTURE(seed);
      CAPTURE(k);
      REQUIRE(first);
      for (std::size_t i = 1; i <= 4; ++i) {
        for (const kit::FieldPlace& field : trial.machine().protocol().node_fields()) {
          const auto written = field.number_in(first->node[i]);
          if (written == field.number_in(path.initial.node[i])) continue;
          CHECK(written == field.number_in(state_after(path, k).node[i]));
        }
      }
      ++count;
    }
  }
  CHECK(count > 100);
}

}  // namespace scrutineer::test
