// Sets of bits in vectors of every width, whichever this processor has, against plain words.
#include "model/packed/state_bits.h"

#include <random>
#include <type_traits>
#include <vector>

#include <doctest/doctest.h>

namespace scrutineer::kit {
namespace {

template <std::size_t Width>
using WordsInVector = std::integral_constant<std::size_t, Width>;

WideState with_some_bits(std::mt19937_64& random, std::size_t count) {
  WideState state{};
  while (count-- > 0) set_bit(state, random() % (64 * state_words_max));
  return state;
}

}  // namespace

TEST_CASE_TEMPLATE("state bits: vectors do what words do", Width, WordsInVector<2>,
                   WordsInVector<4>, WordsInVector<8>) {
  using Bits = StateBits<state_words_max, Width::value>;
  std::mt19937_64 random(1);
  CHECK(Bits(WideState{}).is_empty());
  for (std::size_t bit = 0; bit < 64 * state_words_max; ++bit) {
    REQUIRE_FALSE(Bits(WideState{}).flip_bit(bit).is_empty());
    std::array<WideState, 5> all;
    for (WideState& one : all) one = with_some_bits(random, 700);
    WideState expected;
    for (std::size_t w = 0; w < state_words_max; ++w) {
      expected[w] = (((all[0][w] & all[1][w]) | all[2][w]) & ~all[3][w]) ^ all[4][w];
    }
    expected[bit / 64] ^= std::uint64_t{1} << (bit % 64);
    Bits bits(all[0]);
    REQUIRE(bits.keep(all[1]).add(all[2]).remove(all[3]).flip(all[4]).flip_bit(bit).words() ==
            expected);
    const WideState few = with_some_bits(random, bit % 20);
    WideState listed{};
    Bits(few).for_each([&](std::size_t one) { listed[one / 64] ^= std::uint64_t{1} << one % 64; });
    REQUIRE(listed == few);
  }
}

TEST_CASE("state bits: a list has the bits that are set, from none to all") {
  std::mt19937_64 random(1);
  for (const std::size_t count : {0U, 1U, 12U, 200U, 100'000U}) {
    const WideState state = with_some_bits(random, count);
    std::vector<std::uint16_t> expected;
    for (std::uint16_t bit = 0; bit < 64 * state_words_max; ++bit) {
      if (has_bit(state, bit)) expected.push_back(bit);
    }
    const BitList list(state);
    CHECK(std::vector(list.begin(), list.end()) == expected);
  }
}

}  // namespace scrutineer::kit
