// The bits of a packed state as a set, and as a list.
//
// With logs a state has hundreds of bits for messages, and about a dozen are set. The reductions
// work on all words at once, in the vector types of GCC and Clang, which compile for any processor.
// Rejected: plain loops over words, which GCC 12 vectorises only in part; setting bits in memory
// (some virtual machines forbid a load to pass a store whose address is not known yet); and lists
// made by AVX-512's compress instruction, which were no faster.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <numeric>
#include <span>

#if defined(__AVX2__)
#include <immintrin.h>
#endif

#include "model/packed/tables.h"
#include "model/transition_system.h"

namespace scrutineer::kit {

/// Room for a state of any width.
using WideState = Words<state_words_max>;

[[nodiscard]] inline bool has_bit(std::span<const std::uint64_t> words, std::size_t bit) {
  return ((words[bit / 64] >> (bit % 64)) & 1U) != 0;
}
inline void set_bit(std::span<std::uint64_t> words, std::size_t bit) {
  words[bit / 64] |= std::uint64_t{1} << (bit % 64);
}

/// By word: the state in which all bits of that word are set, and no others.
alignas(64) inline constexpr auto word_masks = [] {
  std::array<WideState, state_words_max> all{};
  for (std::size_t w = 0; w < all.size(); ++w) all[w][w] = ~std::uint64_t{0};
  return all;
}();

/// The words in a vector register.
#if defined(__AVX512F__)
inline constexpr std::size_t vector_words = 8;
#elif defined(__AVX2__)
inline constexpr std::size_t vector_words = 4;
#else
inline constexpr std::size_t vector_words = 2;
#endif

template <std::size_t Width>
struct VectorOf {
  // (GCC ignores the attribute in a `using`.)
  typedef std::uint64_t Type __attribute__((vector_size(8 * Width)));
};

/// A set of a state's bits, meant to stay in registers. Any `Width` works on any processor.
template <std::size_t Count, std::size_t Width = std::gcd(Count, vector_words)>
class StateBits {
 public:
  static_assert(Count % Width == 0 && Count <= state_words_max);

  /// From the first `Count` words.
  explicit StateBits(std::span<const std::uint64_t> words) {
    with(words, [](Vector& own, const Vector& other) { own = other; });
  }
  [[nodiscard]] Words<Count> words() const {
    Words<Count> all;
#pragma GCC unroll 8
    for (std::size_t k = 0; k < Count / Width; ++k) {
      const Vector vector = vectors_[k];
      std::memcpy(&all[Width * k], &vector, sizeof vector);
    }
    return all;
  }
  [[nodiscard]] bool is_empty() const {
    Vector any{};
#pragma GCC unroll 8
    for (const Vector& vector : vectors_) any |= vector;
#if defined(__AVX512F__)
    if constexpr (Width == 8) return filled_lanes(any) == 0;
#endif
    if constexpr (Width == 8) any |= __builtin_shufflevector(any, any, 4, 5, 6, 7, 4, 5, 6, 7);
    if constexpr (Width >= 4) {
      const auto half =
          __builtin_shufflevector(any, any, 0, 1) | __builtin_shufflevector(any, any, 2, 3);
      return (half[0] | half[1]) == 0;
    } else {
      return (any[0] | any[Width - 1]) == 0;
    }
  }

  /// Returns a bit for each word that is not zero.
  [[nodiscard]] unsigned filled_words() const {
    unsigned filled = 0;
#pragma GCC unroll 16
    for (std::size_t k = 0; k < Count / Width; ++k)
      filled |= filled_lanes(vectors_[k]) << Width * k;
    return filled;
  }
  /// Calls f(bit) for each bit, ascending. For more than a few bits, a BitList is faster.
  template <class F>
  __attribute__((always_inline)) void for_each(const F& f) const {
    const Words<Count> all = words();
    for (unsigned filled = filled_words(); filled != 0; filled &= filled - 1) {
      const auto w = static_cast<std::size_t>(std::countr_zero(filled));
      for (std::uint64_t rest = all[w]; rest != 0; rest &= rest - 1)
        f(w * 64 + static_cast<std::size_t>(std::countr_zero(rest)));
    }
  }

  __attribute__((always_inline)) StateBits& keep(std::span<const std::uint64_t> words) {
    return with(words, [](Vector& own, const Vector& other) { own &= other; });
  }
  __attribute__((always_inline)) StateBits& remove(std::span<const std::uint64_t> words) {
    return with(words, [](Vector& own, const Vector& other) { own &= ~other; });
  }
  __attribute__((always_inline)) StateBits& flip(std::span<const std::uint64_t> words) {
    return with(words, [](Vector& own, const Vector& other) { own ^= other; });
  }
  __attribute__((always_inline)) StateBits& add(std::span<const std::uint64_t> words) {
    return with(words, [](Vector& own, const Vector& other) { own |= other; });
  }
  __attribute__((always_inline)) StateBits& flip_in(std::size_t word, std::uint64_t bits) {
    return with(word_masks[word], [bits](Vector& own, const Vector& mask) { own ^= mask & bits; });
  }
  __attribute__((always_inline)) StateBits& flip_bit(std::size_t bit) {
    return flip_in(bit / 64, std::uint64_t{1} << (bit % 64));
  }

 private:
  using Vector = typename VectorOf<Width>::Type;

  [[nodiscard]] static unsigned filled_lanes(const Vector& vector) {
#if defined(__AVX512F__)
    if constexpr (Width == 8) return _mm512_test_epi64_mask(__m512i(vector), __m512i(vector));
#endif
#if defined(__AVX2__)
    if constexpr (Width == 4)
      return static_cast<unsigned>(_mm256_movemask_pd(__m256d(vector != 0)));
#endif
    unsigned filled = 0;
    for (std::size_t w = 0; w < Width; ++w) filled |= unsigned{vector[w] != 0} << w;
    return filled;
  }

  template <class F>
  __attribute__((always_inline)) StateBits& with(std::span<const std::uint64_t> words, const F& f) {
#pragma GCC unroll 8
    for (std::size_t k = 0; k < Count / Width; ++k) {
      Vector other;
      std::memcpy(&other, &words[Width * k], sizeof other);
      f(vectors_[k], other);
    }
    return *this;
  }

  Vector vectors_[Count / Width];
};

/// The bits that are set, ascending. A loop over this list mispredicts one branch; a loop over the
/// bits of each word mispredicts one per word.
class BitList {
 public:
  template <std::size_t Count>
  explicit BitList(const Words<Count>& words) {
    unsigned filled = StateBits<Count>(words).filled_words();
    std::size_t size = 0;
    for (; filled != 0; filled &= filled - 1) {
      const int w = std::countr_zero(filled);
      for (std::uint64_t rest = words[static_cast<std::size_t>(w)]; rest != 0;) {
        std::uint16_t* const next = &bits_[size];
        for (std::size_t k = 0; k < batch; ++k, rest &= rest - 1) {
          next[k] = static_cast<std::uint16_t>(w * 64 + std::countr_zero(rest));
          size += std::size_t{rest != 0};
        }
      }
    }
    size_ = size;
  }
  [[nodiscard]] const std::uint16_t* begin() const { return bits_.data(); }
  [[nodiscard]] const std::uint16_t* end() const { return bits_.data() + size_; }

 private:
  static constexpr std::size_t batch = 3;  // written at once, even if a word has fewer

  std::size_t size_;
  std::array<std::uint16_t, state_words_max * 64 + batch> bits_;  // not cleared: few are used
};

}  // namespace scrutineer::kit
