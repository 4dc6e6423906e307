// One shard of the visited set: a table of cache lines that stores of each key only what its place
// does not say.
//
// Idea: the low 38 bits of a key are permuted, and xored with a hash of its other bits (one round
// of a Feistel network). Unlike a hash that loses nothing, and yet the result is well mixed: 6 bits
// name the shard, and 32 are an *address*. The addresses are spread evenly over any number of
// lines, so those of one line differ in their low bits, and a slot keeps only these.
//
// A line of 64 bytes has as many slots as fit, 6 to 16. Each slot has a *tag* of 16 bits at the end
// of the line, so that one comparison finds a key or a free slot, and a *body* with all other bits.
// Where a line is full, a key tries another one, up to 15 in all; the tag says which try it was.
// (Double hashing. With lines side by side, clusters of full lines grow to dozens.) The few keys
// that find no line are kept in a set beside the table.
//
// A table has one writer at a time and no locks. Rejected: one shared table with compare-and-swap
// (the order of insertion, and with it every tie, would differ from run to run); an index into an
// array of states (two cache lines a look-up, and 5 to 8 bytes more).
// Sources: Cleary, "Compact Hash Tables Using Bidirectional Linear Probing", 1984; Laarman, van de
// Pol, Weber, "Boosting multi-core reachability performance with shared hash tables", FMCAD 2010.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <utility>

#include "explorer/base/state_hash.h"
#include "explorer/store/round.h"

namespace scrutineer {

/// A key as tables take it. Distinct keys have distinct images.
struct Image {
  static constexpr int mixed_bits = 32 + shard_bits;

  std::uint64_t rest;
  std::uint32_t address;
  std::uint32_t shard;
};

/// REQUIRES: the key has at most 102 bits.
[[nodiscard]] inline Image image_of(detail::Wide key) {
  constexpr std::uint64_t mask = (std::uint64_t{1} << Image::mixed_bits) - 1;
  const auto rest = static_cast<std::uint64_t>(key >> Image::mixed_bits);
  std::uint64_t x = static_cast<std::uint64_t>(key);
  x ^= detail::fold_multiply(rest ^ detail::hash_seed, detail::hash_factor);
  for (const std::uint64_t odd : {0xbf58476d1ce4e5b9, 0x94d049bb133111eb}) {  // as in splitmix64
    x = x * odd & mask;
    x ^= x >> Image::mixed_bits / 2;
  }
  return {rest, static_cast<std::uint32_t>(x), static_cast<std::uint32_t>(x >> 32U)};
}

/// The size of a table, and how its lines are divided.
struct LineShape {
  static constexpr std::size_t line_bytes = 64;
  static constexpr std::uint64_t lines_max = std::uint64_t{1} << 30U;
  /// Keys of so many bits fit a table of any size; each doubling of it adds a bit, up to 102.
  static constexpr int key_bits_always = 82;

  LineShape() = default;
  /// REQUIRES: 1 <= line_count <= lines_max.
  LineShape(std::uint64_t line_count, int key_bits);

  std::uint64_t lines = 0;
  unsigned slots = 0;         // in a line; 0 if the keys are too wide
  unsigned address_bits = 0;  // that a slot keeps
  unsigned body_bits = 0;
};

class LineTable {
 public:
  LineTable() = default;
  /// `lines`: zero, aligned to a line; they must outlive the table. REQUIRES: shape.slots > 0.
  LineTable(const LineShape& shape, char* lines) : shape_(shape), lines_(lines) {}

  /// Inserts the images, and sets is_new[k] to 1 if the k-th was neither in the table nor before it
  /// in the list, else to 0. It ignores `Image::shard`. REQUIRES: keys that fit the shape.
  void insert(std::span<const Image> images, char* is_new);

  /// Inserts all images of another table. REQUIRES: this one is empty.
  void take_all_of(const LineTable& other);

 private:
  LineShape shape_;
  char* lines_ = nullptr;
  std::set<std::pair<std::uint64_t, std::uint32_t>> strays_;  // rest and address
};

}  // namespace scrutineer

// -------------------------------------------------------------------------------------------------
// Which of the sixteen tags in a line of a table equal a given one: a mask of lanes.
//
// Two forms with the same answers, and a test that compares them. One is plain C++. The other uses
// SSE2, which every x86-64 processor has, so packages have it too.

#ifdef __SSE2__
#include <emmintrin.h>
#endif

#include "explorer/base/bytes.h"

namespace scrutineer {

/// Bit k is set if the k-th of the sixteen 16-bit numbers at `tags` is `tag`.
[[nodiscard]] inline unsigned equal_lanes_portably(const char* tags, std::uint16_t tag) {
  constexpr std::uint64_t ones = 0x0001'0001'0001'0001;
  constexpr std::uint64_t low = 0x7fff * ones;
  constexpr std::uint64_t side_by_side = 0x1000'2000'4000'8000;  // moves bit 16k to bit 60+k
  unsigned mask = 0;
  for (std::size_t w = 0; w < 4; ++w) {
    const std::uint64_t difference = word_at(tags + 8 * w) ^ (tag * ones);
    const std::uint64_t is_zero = ~(((difference & low) + low) | difference) >> 15U & ones;
    mask |= static_cast<unsigned>(is_zero * side_by_side >> 60U) << 4 * w;
  }
  return mask;
}

/// The same. REQUIRES: `tags` is aligned to 16 bytes.
[[nodiscard]] inline unsigned equal_lanes(const char* tags, std::uint16_t tag) {
#ifdef __SSE2__
  const auto* const halves = reinterpret_cast<const __m128i*>(tags);
  const __m128i wanted = _mm_set1_epi16(static_cast<short>(tag));
  return static_cast<unsigned>(_mm_movemask_epi8(
      _mm_packs_epi16(_mm_cmpeq_epi16(halves[0], wanted), _mm_cmpeq_epi16(halves[1], wanted))));
#else
  return equal_lanes_portably(tags, tag);
#endif
}

}  // namespace scrutineer
