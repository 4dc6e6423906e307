#include <array>
#include <cstring>
#include <set>
#include <string>

#include <doctest/doctest.h>

#include "explorer/base/workers.h"
#include "explorer/store/state_store.h"

namespace scrutineer {
namespace {

constexpr std::uint64_t plenty = ~std::uint64_t{0};

struct Number {
  int value;
  auto operator<=>(const Number&) const = default;
  friend std::size_t hash_value(const Number& n) { return static_cast<std::size_t>(n.value); }
};

template <class State>
Insertion insert(ObjectShard<State>& shard, const State& state, std::uint64_t bytes_max = plenty) {
  const std::uint64_t hash = state_hash(state);
  return shard.insert(state, hash, shard.prefetch_state(hash), bytes_max);
}

TEST_CASE("object shard: it holds exactly the states inserted, over many growths of its index") {
  ObjectShard<Words<2>> shard;
  constexpr std::uint64_t count = 200000;
  for (std::uint64_t k = 0; k < count; ++k) {
    REQUIRE(insert(shard, Words<2>{k % 1000, k / 1000}) == Insertion::added);
  }
  CHECK(shard.size() == count);
  for (std::uint64_t k = 0; k < count; ++k) {
    REQUIRE(insert(shard, Words<2>{k % 1000, k / 1000}) == Insertion::known);
    REQUIRE(shard.at(k) == Words<2>{k % 1000, k / 1000});
  }
  CHECK(insert(shard, Words<2>{1000, 0}) == Insertion::added);
}

// Equal hashes are the worst case of an index; exact storage has to survive it.
TEST_CASE("object shard: states of equal hash are kept apart") {
  ObjectShard<Words<1>> shard;
  constexpr std::uint64_t hash = 0x0123456789abcdef;
  for (std::uint64_t k = 0; k < 40; ++k) {
    CHECK(shard.insert(Words<1>{k}, hash, {}, plenty) == Insertion::added);
  }
  for (std::uint64_t k = 0; k < 40; ++k) {
    CHECK(shard.insert(Words<1>{k}, hash, shard.prefetch_state(hash), plenty) == Insertion::known);
  }
}

TEST_CASE("object shard: a probe taken before other insertions is still good") {
  ObjectShard<Words<1>> shard;
  std::vector<std::uint64_t> values;
  for (std::uint64_t k = 0; k < 5000; ++k) values.push_back(k * k % 4001);
  const std::set<std::uint64_t> unique(values.begin(), values.end());
  for (std::size_t begin = 0; begin < values.size(); begin += 50) {
    std::vector<ObjectShard<Words<1>>::Probe> probes;
    for (std::size_t k = 0; k < 50; ++k) {
      probes.push_back(shard.prefetch_state(state_hash(Words<1>{values[begin + k]})));
    }
    for (std::size_t k = 0; k < 50; ++k) {
      const Words<1> state{values[begin + k]};
      (void)shard.insert(state, state_hash(state), probes[k], plenty);
    }
  }
  CHECK(shard.size() == unique.size());
}

TEST_CASE("object shard: it refuses what its memory does not hold, and still knows its states") {
  ObjectShard<Words<1>> shard;
  std::uint64_t k = 0;
  while (insert(shard, Words<1>{k}, 10000) == Insertion::added) ++k;
  CHECK(shard.bytes() <= 10000);
  CHECK(shard.bytes() > 5000);
  CHECK(insert(shard, Words<1>{k}, 10000) == Insertion::full);
  CHECK(insert(shard, Words<1>{0}, 10000) == Insertion::known);
  CHECK(shard.size() == k);
  ObjectShard<Words<1>> none;
  CHECK(insert(none, Words<1>{1}, 0) == Insertion::full);
}

TEST_CASE("object store: levels are ranges, visited in the same order by ordinals") {
  ObjectStore<Number> store;
  const auto add = [&](int from, int to) {
    ObjectStore<Number>::Candidates candidates;
    for (int k = from; k < to; ++k) store.push(candidates, {k});
    Workers workers(1);
    store.add(workers, {}, std::array{&candidates}, [](auto&&...) {});
  };
  store.begin_level();
  add(0, 100);
  store.begin_level();
  add(50, 300);
  CHECK(store.level_size(0) == 100);
  CHECK(store.level_size(1) == 200);
  std::vector<int> whole;
  store.for_each_of_level(1, 0, 200, [&](const Number& n) { whole.push_back(n.value); });
  std::vector<int> parts;
  for (std::uint64_t from = 0; from < 200; from += 7) {
    store.for_each_of_level(1, from, std::min<std::uint64_t>(from + 7, 200),
                            [&](const Number& n) { parts.push_back(n.value); });
  }
  CHECK(whole == parts);
  CHECK(std::set<int>(whole.begin(), whole.end()).size() == 200);
  CHECK(*std::min_element(whole.begin(), whole.end()) == 100);
}

TEST_CASE("workers: every index is visited once, and an exception is thrown on") {
  for (const unsigned threads : {1U, 2U, 8U}) {
    Workers workers(threads);
    std::vector<int> visits(1000);
    workers.for_each_index(visits.size(), true, [&](std::size_t i) { ++visits[i]; });
    CHECK(std::all_of(visits.begin(), visits.end(), [](int v) { return v == 1; }));
    CHECK_THROWS_AS(workers.for_each_index(100, true,
                                           [](std::size_t i) {
                                             if (i == 50) throw std::bad_alloc();
                                           }),
                    std::bad_alloc);
  }
}

// Without padding; 33 bytes, so that the last word is not full.
struct Bare {
  std::array<std::uint8_t, 32> bytes{};
  bool flag = false;
  auto operator<=>(const Bare&) const = default;
};
struct Padded {
  std::uint8_t small = 0;
  std::uint32_t large = 0;
  auto operator<=>(const Padded&) const = default;
  friend std::size_t hash_value(const Padded& one) { return one.small * 31U + one.large; }
};
// Equal where `shown` is: its hash has to be its own.
struct Partly {
  std::uint32_t shown = 0;
  std::uint32_t hidden = 0;
  bool operator==(const Partly& other) const { return shown == other.shown; }
  friend std::size_t hash_value(const Partly& one) { return one.shown; }
};
static_assert(is_its_bytes<Bare> && is_its_bytes<Words<3>>);
static_assert(!is_its_bytes<Padded> && !is_its_bytes<Partly> && !is_its_bytes<std::string>);

TEST_CASE("state hash: every bit of a state without padding counts, and nothing else does") {
  std::set<std::uint64_t> hashes = {state_hash(Bare{})};
  for (std::size_t k = 0; k < 32 * 8; ++k) {
    Bare one;
    one.bytes[k / 8] = static_cast<std::uint8_t>(1U << k % 8);
    const Bare same = one;
    CHECK(is_same_state(one, same));
    CHECK_FALSE(is_same_state(one, Bare{}));
    CHECK(state_hash(one) == state_hash(same));
    hashes.insert(state_hash(one));
  }
  const Bare last{{}, true};
  hashes.insert(state_hash(last));
  CHECK_FALSE(is_same_state(last, Bare{}));
  CHECK(hashes.size() == 32 * 8 + 2);
}

TEST_CASE("state hash: states that are equal in a way of their own have equal hashes") {
  CHECK(is_same_state(Partly{1, 2}, Partly{1, 3}));
  CHECK(state_hash(Partly{1, 2}) == state_hash(Partly{1, 3}));
  Padded one;
  Padded other;
  std::memset(static_cast<void*>(&one), 0xff, sizeof one);
  std::memset(static_cast<void*>(&other), 0, sizeof other);
  one = {1, 2};
  other.small = 1;
  other.large = 2;
  CHECK(is_same_state(one, other));
  CHECK(state_hash(one) == state_hash(other));
}

}  // namespace
}  // namespace scrutineer
