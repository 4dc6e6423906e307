// Where each bounded field of a state lies in its machine words.
//
// Idea: fields come in groups; a group never straddles a word, so that reading or writing it is
// one shift and one mask. A group goes into the first word with room (first fit), which wastes
// little because the groups of a model are alike. Widths follow from the greatest value of each
// field.
//
// Rejected: mixed-radix packing. With whole bits a successor costs a few mask operations, and the
// visited set saves more by omitting the bits that a position implies.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <stdexcept>
#include <string_view>
#include <vector>

namespace scrutineer {

/// A run of at most 64 bits within one word.
struct BitField {
  std::uint16_t word = 0;
  std::uint8_t shift = 0;
  std::uint8_t width = 0;

  [[nodiscard]] std::uint64_t mask() const {
    return width == 64 ? ~std::uint64_t{0} : (std::uint64_t{1} << width) - 1;
  }
  [[nodiscard]] std::uint64_t read(std::span<const std::uint64_t> words) const {
    return (words[word] >> shift) & mask();
  }
  /// REQUIRES: value <= mask().
  void write(std::span<std::uint64_t> words, std::uint64_t value) const {
    words[word] = (words[word] & ~(mask() << shift)) | (value << shift);
  }
};

/// Bits needed for the values 0..greatest; 0 for a constant.
[[nodiscard]] constexpr int bits_for(std::uint64_t greatest) {
  return static_cast<int>(std::bit_width(greatest));
}

/// A value that its field cannot hold: a fault of the model, reported and never packed.
class PackedOverflow : public std::logic_error {
 public:
  using std::logic_error::logic_error;
};

/// The layout of one model. Built once, then read only.
class BitLayout {
 public:
  struct Field {
    std::string_view name;  // a literal of the field list
    int index;
    std::uint64_t greatest;
    BitField place;
  };

  /// Begins a group (see above). REQUIRES: no group is wider than 64 bits.
  void group();
  /// Adds a field to the current group, after its earlier fields.
  void field(std::string_view name, int index, std::uint64_t greatest);
  /// Ends the last group. The layout is complete.
  void finish();

  /// Fields in the order in which they were added.
  [[nodiscard]] std::span<const Field> fields() const { return fields_; }
  /// Words, and bits of them, that are in use. Every field is in a word, also one without bits.
  [[nodiscard]] std::size_t word_count() const { return used_bits_.size(); }
  [[nodiscard]] int bit_count() const;

 private:
  std::vector<Field> fields_;
  std::size_t group_begin_ = 0;
  std::vector<int> used_bits_ = {0};  // by word
};

}  // namespace scrutineer
