// Servers and sets of them: the names that every protocol and its environment share.
//
// Servers are numbered 1..N as in the specification; 0 is `None`.
#pragma once

#include <bit>
#include <compare>
#include <cstddef>
#include <cstdint>

namespace scrutineer {

inline constexpr int servers_max = 7;

using ServerId = int;
inline constexpr ServerId no_server = 0;

/// The place of a server in an array by server, whose place 0 is not used.
[[nodiscard]] constexpr std::size_t at(ServerId i) { return static_cast<std::size_t>(i); }

/// A set of servers 1..7.
class ServerSet {
 public:
  [[nodiscard]] bool contains(ServerId i) const { return ((bits_ >> i) & 1U) != 0; }
  [[nodiscard]] int size() const { return std::popcount(bits_); }
  [[nodiscard]] bool is_empty() const { return bits_ == 0; }
  void insert(ServerId i) { bits_ = static_cast<std::uint8_t>(bits_ | (1U << i)); }
  void erase(ServerId i) { bits_ = static_cast<std::uint8_t>(bits_ & ~(1U << i)); }
  void clear() { bits_ = 0; }
  [[nodiscard]] static ServerSet only(ServerId i) { return from_mask(1U << (i - 1)); }
  /// All that there can be.
  [[nodiscard]] static ServerSet all() { return from_mask((1U << servers_max) - 1); }
  /// The set as a number: bit i-1 for server i. `from_mask` is its inverse.
  [[nodiscard]] std::uint32_t mask() const { return bits_ >> 1U; }
  [[nodiscard]] static ServerSet from_mask(std::uint64_t mask) {
    ServerSet set;
    set.bits_ = static_cast<std::uint8_t>(mask << 1U);
    return set;
  }
  auto operator<=>(const ServerSet&) const = default;
  friend std::size_t hash_value(const ServerSet& set) { return set.bits_; }

 private:
  std::uint8_t bits_ = 0;
};

// -------------------------------------------------------------------------------------------------
// A number that looks like any other: for colours of servers, which are sums of such weights.

/// Different numbers give different ones; 0 gives 0.
[[nodiscard]] constexpr std::uint64_t mixed(std::uint64_t x) {
  x *= 0x9e3779b97f4a7c15U;
  x ^= x >> 32U;
  x *= 0xd6e8feb86659fd93U;
  return x ^ (x >> 29U);
}

/// A bijection in which every bit affects all bits: the last steps of SplitMix64.
[[nodiscard]] constexpr std::uint64_t scrambled(std::uint64_t bits) {
  bits = (bits ^ bits >> 30U) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27U) * 0x94d049bb133111eb;
  return bits ^ bits >> 31U;
}

}  // namespace scrutineer
