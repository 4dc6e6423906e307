// Hashing and comparing states: those without padding as machine words, others by their own hash.
//
// A state whose bytes are all its value (no padding, no floating point, no heap memory) is read as
// a row of 64-bit words. Each word is mixed in with a 64 x 64 -> 128 bit multiplication whose
// halves are folded (the "mum" of wyhash, Wang Yi 2019): two or three cycles a word, and every
// input bit reaches the high bits, which choose the shard. A search takes two thirds of the time
// that it takes with boost::hash, member by member. Two such states are the same if their bytes
// are: hash and comparison cannot disagree.
//
// Any other state, and one with a `hash_value` of its own, goes through Boost container_hash and
// `==`. The result is mixed once more, since boost::hash of an integer is the integer. Rejected:
// FNV and boost::hash_combine over words (slow, weak high bits); CRC32 instructions (32 bits are
// too few for shard, slot and tag together).
//
// The hash only chooses where to look. Storage is exact: whole states are compared.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <type_traits>

#include <boost/container_hash/hash.hpp>

#include "model/transition_system.h"

namespace scrutineer {

namespace detail {

__extension__ typedef unsigned __int128 Wide;

inline std::uint64_t fold_multiply(std::uint64_t a, std::uint64_t b) {
  const Wide product = static_cast<Wide>(a) * b;
  return static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64);
}

// Odd constants with about half of their bits set (digits of pi, as in Blowfish's tables).
inline constexpr std::uint64_t hash_seed = 0x243f6a8885a308d3;
inline constexpr std::uint64_t hash_factor = 0x9e3779b97f4a7c15;
inline constexpr std::uint64_t hash_final = 0xa0761d6478bd642f;

template <class State>
concept HasOwnHash = requires(const State& state) { hash_value(state); };

/// The bytes of a state as words, the last one filled up with zeros.
template <class State>
inline auto words_of(const State& state) {
  constexpr std::size_t count = (sizeof(State) + sizeof(std::uint64_t) - 1) / sizeof(std::uint64_t);
  std::array<std::uint64_t, count> words{};
  std::memcpy(words.data(), &state, sizeof state);
  return words;
}

}  // namespace detail

/// Whether a state is no more than its bytes.
template <class State>
inline constexpr bool is_its_bytes =
    std::has_unique_object_representations_v<State> && !detail::HasOwnHash<State>;

/// 64 well-mixed bits. Equal states have equal hashes, in every run.
template <class State>
[[nodiscard]] inline std::uint64_t state_hash(const State& state) {
  if constexpr (is_its_bytes<State>) {
    std::uint64_t hash = detail::hash_seed;
    for (const std::uint64_t word : detail::words_of(state)) {
      hash = detail::fold_multiply(hash ^ word, detail::hash_factor);
    }
    return detail::fold_multiply(hash, detail::hash_final);
  } else {
    const std::uint64_t hash = boost::hash<State>{}(state);
    return detail::fold_multiply(hash ^ detail::hash_seed, detail::hash_final);
  }
}

/// Whether two states are one. For words without the call of memcmp that std::array makes, which
/// costs more than the comparison.
template <class State>
[[nodiscard]] inline bool is_same_state(const State& a, const State& b) {
  if constexpr (is_its_bytes<State>) {
    const auto left = detail::words_of(a);
    const auto right = detail::words_of(b);
    std::uint64_t difference = 0;
    for (std::size_t w = 0; w < left.size(); ++w) difference |= left[w] ^ right[w];
    return difference == 0;
  } else {
    return a == b;
  }
}

}  // namespace scrutineer
