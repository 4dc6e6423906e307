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

}  // namespace scrutineer
