// Compares the relations in one word with loops over their pairs.
#include "model/raft/reduction/pair_set.h"

#include <random>

#include <doctest/doctest.h>

namespace scrutineer::raft {
namespace {

template <class Condition>
PairSet pairs_where(const Condition& holds) {
  PairSet pairs = 0;
  for (int pair = 0; pair < 64; ++pair) pairs |= holds(pair / 8, pair % 8) ? PairSet{1} << pair : 0;
  return pairs;
}

TEST_CASE("pair sets: each function does what a loop does") {
  std::mt19937_64 random(1);
  for (int round = 0; round < 1000; ++round) {
    PairSet pairs = random() & ~columns(1);
    for (int k = 0; k < round % 4; ++k) pairs &= random();
    const auto set = static_cast<int>(random() % 256);
    const int least = round % 9;
    const auto has = [&](int row, int column) { return (pairs & pair_bit(row, column)) != 0; };
    const auto size = [&](int row) { return std::popcount(byte_of(pairs, std::size_t(row))); };
    REQUIRE(rows(set) == pairs_where([&](int row, int) { return (set >> row & 1) != 0; }));
    REQUIRE(columns(set) == transposed(rows(set)));
    REQUIRE(transposed(pairs) ==
            pairs_where([&](int row, int column) { return has(column, row); }));
    REQUIRE(used_rows(pairs) == pairs_where([&](int row, int) { return size(row) > 0; }));
    REQUIRE(rows_from(row_sizes(pairs), least) ==
            pairs_where([&](int row, int) { return size(row) >= least; }));
    REQUIRE(rows(used_columns(pairs)) == pairs_where([&](int row, int) {
              return byte_of(transposed(pairs), std::size_t(row)) != 0;
            }));
    REQUIRE(with_bit(pairs, 3) == byte_of(transposed(pairs), 3));
  }
}

TEST_CASE("pair sets: each pair can be taken as often as it was added") {
  std::mt19937_64 random(1);
  PairCounts counts;
  std::array<int, 64> expected{};
  for (int round = 0; round < 15; ++round) {
    const PairSet added = random() | 1U;
    counts.add(added);
    for (std::size_t pair = 0; pair < 64; ++pair) expected[pair] += int(added >> pair & 1U);
  }
  for (int round = 0; round < 16; ++round) {
    CHECK(counts.take(~PairSet{0}) == pairs_where([&](int row, int column) {
            return expected[std::size_t(row) * 8 + std::size_t(column)] > round;
          }));
  }
}

}  // namespace
}  // namespace scrutineer::raft
