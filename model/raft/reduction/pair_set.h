// Relations between servers, each in one word.
//
// A relation is a matrix of 8 by 8 bits, with a byte for each row. So one instruction applies a
// rule to all servers at once, where a loop over messages would mispredict a branch for each.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>

namespace scrutineer::raft {

/// A set of servers has bit i for server i.
using ServerBits = std::uint8_t;
/// A set of ordered pairs of servers has bit row * 8 + column.
using PairSet = std::uint64_t;
/// This has a number for each server, in byte i for server i.
using ServerBytes = std::uint64_t;

inline constexpr ServerBytes each_byte = 0x0101010101010101;
inline constexpr PairSet diagonal = 0x8040201008040201;

[[nodiscard]] constexpr PairSet pair_bit(int row, int column) {
  return PairSet{1} << static_cast<unsigned>(row * 8 + column);
}
[[nodiscard]] constexpr std::uint8_t byte_of(std::uint64_t word, std::size_t k) {
  return static_cast<std::uint8_t>(word >> 8 * k);
}

inline constexpr auto rows_by_set = [] {
  std::array<PairSet, 256> all{};
  for (std::size_t set = 1; set < all.size(); ++set)
    all[set] = all[set & (set - 1)] | PairSet{0xff} << 8 * std::countr_zero(set);
  return all;
}();

/// Returns all pairs whose first server is in the set. Only its low byte counts, here and below.
[[nodiscard]] constexpr PairSet rows(int servers) {
  return rows_by_set[static_cast<ServerBits>(servers)];
}
/// Returns all pairs whose second server is in the set.
[[nodiscard]] constexpr PairSet columns(int servers) {
  return each_byte * static_cast<ServerBits>(servers);
}

/// Returns the second servers of all pairs.
[[nodiscard]] constexpr ServerBits used_columns(PairSet pairs) {
  pairs |= pairs >> 32U;
  pairs |= pairs >> 16U;
  return static_cast<ServerBits>(pairs | pairs >> 8U);
}

[[nodiscard]] constexpr ServerBytes row_sizes(PairSet pairs) {
  pairs -= pairs >> 1U & 0x55 * each_byte;
  pairs = (pairs & 0x33 * each_byte) + (pairs >> 2U & 0x33 * each_byte);
  return (pairs + (pairs >> 4U)) & 0x0f * each_byte;
}

/// Returns the whole rows of the servers whose number is at least `least`. All are below 128.
[[nodiscard]] constexpr PairSet rows_from(ServerBytes numbers, int least) {
  return ((numbers + columns(0x80 - least)) >> 7U & each_byte) * 0xff;
}

/// Returns the whole rows that have any pair. No server has the number 0.
[[nodiscard]] constexpr PairSet used_rows(PairSet pairs) { return rows_from(pairs >> 1U, 1); }

/// Returns the servers whose byte has this bit.
[[nodiscard]] constexpr ServerBits with_bit(ServerBytes bytes, std::size_t bit) {
  return static_cast<ServerBits>((bytes >> bit & each_byte) * 0x0102040810204080 >> 56U);
}

/// Exchanges each bit of the mask with the bit that is `distance` higher.
[[nodiscard]] constexpr std::uint64_t swapped(std::uint64_t bits, std::uint64_t mask,
                                              unsigned distance) {
  const std::uint64_t difference = (bits ^ bits >> distance) & mask;
  return bits ^ difference ^ difference << distance;
}

[[nodiscard]] constexpr PairSet transposed(PairSet pairs) {
  pairs = swapped(pairs, 0x00aa00aa00aa00aa, 7);
  pairs = swapped(pairs, 0x0000cccc0000cccc, 14);
  return swapped(pairs, 0x00000000f0f0f0f0, 28);
}

/// Calls f(row, column) for each pair.
template <class F>
__attribute__((always_inline)) inline void for_each_pair(PairSet pairs, const F& f) {
  for (; pairs != 0; pairs &= pairs - 1) {
    const auto pair = static_cast<std::size_t>(std::countr_zero(pairs));
    f(pair / 8, pair % 8);
  }
}

/// Has a number up to 15 for each pair.
class PairCounts {
 public:
  void add(PairSet pairs) {
    for (PairSet& digit : digits_) pairs &= ~(digit ^= pairs);
  }
  /// Takes one from each of these pairs that has any, and returns the pairs that had.
  PairSet take(PairSet pairs) {
    const PairSet taken = pairs &= digits_[0] | digits_[1] | digits_[2] | digits_[3];
    for (PairSet& digit : digits_) pairs &= digit ^= pairs;
    return taken;
  }

 private:
  std::array<PairSet, 4> digits_{};  // These are binary digits, the lowest first.
};

}  // namespace scrutineer::raft
