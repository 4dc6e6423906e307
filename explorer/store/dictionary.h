// Numbers for the values of a part of a state, in the order in which they were first seen.
//
// The values lie side by side, and an open-addressed index has 32 bits for each: its number, and in
// the bits that the number leaves, some of its hash. Values are compared whole.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

#include "explorer/base/bytes.h"
#include "explorer/store/mapped_pages.h"

namespace scrutineer {

/// Several threads may `find`, while none adds.
class Dictionary {
 public:
  static constexpr std::uint32_t unknown = ~std::uint32_t{0};

  /// `words`: of a value; at least one.
  explicit Dictionary(std::size_t words);

  [[nodiscard]] std::size_t words() const { return words_; }
  [[nodiscard]] std::uint32_t size() const { return size_; }
  [[nodiscard]] std::uint64_t bytes() const;

  /// Sets the number of each value, or `unknown`. The values lie side by side.
  void find(const std::uint64_t* values, std::span<std::uint32_t> numbers) const;
  /// The number of a value, a new one if it has none. Throws std::bad_alloc, also where the numbers
  /// are used up, after three billion.
  std::uint32_t add(const std::uint64_t* value);

 private:
  template <class Width>
  void find(Width words, const std::uint64_t* values, std::span<std::uint32_t> numbers) const;
  template <class Width>
  [[nodiscard]] std::uint32_t& slot_of(Width words, const std::uint64_t* value,
                                       std::uint64_t hash) const;
  [[nodiscard]] const std::uint64_t* value_of(std::uint32_t number) const;
  void make_index(std::uint32_t mask);

  std::size_t words_;
  std::uint32_t size_ = 0;
  Bytes values_;
  std::unique_ptr<MappedPages> pages_;
  std::uint32_t* index_ = nullptr;  // 0: free; else the number plus one, and hash above `mask_`
  std::uint32_t mask_ = 0;          // of a place in the index
};

}  // namespace scrutineer
