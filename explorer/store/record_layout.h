// A packed state as it is stored and sent: a *record*, its words cut to the bytes that may be set.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <vector>

#include "explorer/base/bytes.h"
#include "model/transition_system.h"

namespace scrutineer {

/// Records side by side, with `Bytes::slack` after the last.
struct Records {
  const char* first = nullptr;
  std::size_t count = 0;
};

/// Some bits of a record, eight bytes to a word.
using RecordMask = std::vector<std::uint64_t>;

/// What a store has to know of its states.
struct RecordForm {
  std::size_t bytes = 0;
  std::size_t sleep_bytes = 0;  // of what is asleep in a state; 0 if that is not kept
  RecordMask significant;
  std::vector<RecordMask> parts = {};  // see `folding.h`; empty if the model names none
};

template <std::size_t Count>
class RecordLayout {
 public:
  /// `significant`: the bits that may be set in a state.
  explicit RecordLayout(const Words<Count>& significant) : significant_(significant) {
    for (std::size_t w = 0; w < Count; ++w) {
      offset_[w] = bytes_;
      bytes_ += static_cast<std::size_t>((std::bit_width(significant[w]) + 7) / 8);
    }
    bytes_ = std::max<std::size_t>(bytes_, 1);
  }

  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  [[nodiscard]] const Words<Count>& significant() const { return significant_; }

  /// Throws std::logic_error for a state with a bit that is not significant: it would be stored as
  /// another one.
  __attribute__((always_inline)) void require_fit(const Words<Count>& state) const {
    std::uint64_t stray = 0;
    for (std::size_t w = 0; w < Count; ++w) stray |= state[w] & ~significant_[w];
    if (stray != 0) [[unlikely]]
      fail();
  }
  __attribute__((always_inline)) void append(Bytes& records, const Words<Count>& state) const {
    char* const record = records.extend(bytes_);
    // Whole words are written, in order: each is cut by the one after it.
    for (std::size_t w = 0; w < Count; ++w) set_word_at(record + offset_[w], state[w]);
  }
  /// REQUIRES: `Bytes::slack` after the record.
  [[nodiscard]] Words<Count> state_of(const char* record) const {
    Words<Count> state;
    for (std::size_t w = 0; w < Count; ++w)
      state[w] = word_at(record + offset_[w]) & significant_[w];
    return state;
  }

  /// Where these bits of a state are in its record.
  [[nodiscard]] RecordMask mask_of(const Words<Count>& bits) const {
    Bytes record;
    append(record, bits);
    RecordMask mask((bytes_ + 7) / 8);
    std::memcpy(mask.data(), record.data(), bytes_);
    return mask;
  }

 private:
  [[noreturn]] __attribute__((noinline, cold)) static void fail() {
    throw std::logic_error("a state has a bit outside of its layout");
  }

  Words<Count> significant_;
  std::array<std::size_t, Count> offset_{};
  std::size_t bytes_ = 0;
};

// -------------------------------------------------------------------------------------------------
// How the order of states is cut into slabs, and which rank holds each.
//
// The k-th state that a search finds has *position* k. A slab is a run of positions that one worker
// expands. Slabs grow with the position, so that small searches have enough of them, and they go to
// the ranks in turn. Both follow from the position alone. So nobody has to be told where a state
// is, every rank has an equal part of each round, and slabs are the same for any number of ranks.

/// The positions [from, to), and the rank that has their states.
struct SlabRange {
  std::uint64_t from = 0;
  std::uint64_t to = 0;
  std::size_t rank = 0;
};

class Placement {
 public:
  Placement(std::size_t state_bytes, std::size_t ranks)
      : states_max_(std::bit_floor(slab_bytes / std::clamp<std::uint64_t>(state_bytes, 16, 2048))),
        ranks_(ranks) {}

  /// The size of the slab at a position: a power of two, which divides the slab's first position.
  [[nodiscard]] std::uint64_t slab_states(std::uint64_t position) const {
    return std::clamp(std::bit_floor(position) / slabs_of_a_size, states_min, states_max_);
  }

  /// The slabs of the positions [from, to), the first and the last one cut to fit.
  [[nodiscard]] std::vector<SlabRange> slabs(std::uint64_t from, std::uint64_t to) const {
    std::vector<SlabRange> all;
    for (; from < to; from = all.back().to) {
      const std::uint64_t size = slab_states(from);
      all.push_back({from, std::min(to, (from / size + 1) * size), from / size % ranks_});
    }
    return all;
  }

  /// How many of the positions below `end` a rank holds.
  [[nodiscard]] std::uint64_t held_below(std::uint64_t end, std::size_t rank) const {
    if (ranks_ == 1) return end;
    std::uint64_t held = 0;
    for (std::uint64_t from = 0; from < end;) {
      const std::uint64_t size = slab_states(from);
      const std::uint64_t turn = size * ranks_;
      const auto below = [&](std::uint64_t p) {  // if all slabs had this size
        return p / turn * size + std::clamp(p % turn, rank * size, (rank + 1) * size) - rank * size;
      };
      const std::uint64_t to =
          size == states_max_ ? end : std::min(end, 2 * size * slabs_of_a_size);
      held += below(to) - below(from);
      from = to;
    }
    return held;
  }

 private:
  static constexpr std::uint64_t slab_bytes = 32768;  // its successors should stay in a cache
  static constexpr std::uint64_t states_min = 16;
  static constexpr std::uint64_t slabs_of_a_size = 64;

  std::uint64_t states_max_;
  std::size_t ranks_;
};

}  // namespace scrutineer
