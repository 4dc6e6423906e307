// Which of the sixteen tags in a line of a table equal a given one: a mask of lanes.
//
// Two forms with the same answers, and a test that compares them. One is plain C++. The other uses
// SSE2, which every x86-64 processor has, so packages have it too.
#pragma once

#include <cstddef>
#include <cstdint>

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
