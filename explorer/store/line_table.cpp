#include "explorer/store/line_table.h"

#include <algorithm>
#include <array>
#include <bit>
#include <vector>

#include "explorer/base/bytes.h"

namespace scrutineer {
namespace {

// A tag is the low 12 bits of the address, then the try from 1 to 15. That of a free slot is zero.
constexpr unsigned tag_bits = 16;
constexpr unsigned try_bits = 4;
constexpr unsigned tries_max = (1U << try_bits) - 1;
constexpr unsigned tag_address_bits = tag_bits - try_bits;
constexpr unsigned slots_max = 16;
constexpr std::size_t lines_ahead = 24;  // near the number of misses that a core keeps in flight

// The lines of a table. A value, so that it stays in registers while lines are written.
class Lines {
 public:
  enum Found : char { known = 0, added = 1, full = 2 };

  Lines(const LineShape& shape, char* lines)
      : lines_(lines),
        count_(shape.lines),
        body_mask_(~std::uint64_t{0} >> (64 - shape.body_bits)),
        address_mask_(~0U >> (32 - shape.address_bits)),
        rest_shift_(shape.address_bits - tag_address_bits),
        body_bits_(shape.body_bits),
        first_lane_(slots_max - shape.slots) {}

  [[nodiscard]] std::uint64_t home_of(const Image& image) const {
    return image.address * count_ >> 32U;
  }
  [[nodiscard]] std::uint64_t after(std::uint64_t line, const Image& image) const {
    const std::uint64_t next = line + step_of(image);
    return next < count_ ? next : next - count_;
  }
  void ask_for(std::uint64_t line) const { __builtin_prefetch(at(line)); }

  // Known and new images are about as frequent, so there is no branch between them.
  __attribute__((always_inline)) Found look(std::uint64_t number, const Image& image,
                                            unsigned attempt) const {
    char* const line = at(number);
    const std::uint16_t tag = tag_of(image, attempt);
    const std::uint64_t body = body_of(image);
    const unsigned free = slots_with(line, 0);
    // Slots fill in order, so the free ones come last.
    for (unsigned slots = slots_with(line, tag) | free; slots != 0; slots &= slots - 1) {
      const auto slot = static_cast<unsigned>(std::countr_zero(slots));
      const std::uint64_t is_free = free >> slot & 1U;
      if (((body_at(line, slot) ^ body) & (is_free - 1)) != 0) [[unlikely]]
        continue;
      write(line, slot, tag, body);
      return static_cast<Found>(is_free);
    }
    return full;
  }

  void put(std::uint64_t line, unsigned slot, const Image& image, unsigned attempt) const {
    write(at(line), slot, tag_of(image, attempt), body_of(image));
  }

  // Calls f(image) for all images in the lines.
  template <class F>
  void for_each(const F& f) const {
    const std::uint64_t addresses = (std::uint64_t{1} << 63U) / count_;  // of a line, times 2^31
    for (std::uint64_t number = 0; number < count_; ++number) {
      char* const line = at(number);
      const auto used = std::countr_zero(slots_with(line, 0) | 1U << (slots_max - first_lane_));
      for (unsigned slot = 0; slot < static_cast<unsigned>(used); ++slot) {
        std::uint16_t tag = 0;
        std::memcpy(&tag, tag_at(line, slot), sizeof tag);
        const std::uint64_t body = body_at(line, slot);
        Image image{body >> rest_shift_,
                    static_cast<std::uint32_t>(body << tag_address_bits | tag >> try_bits), 0};
        std::uint64_t home = number;
        for (unsigned attempt = tag & tries_max; attempt > 1; --attempt) {
          const std::uint64_t step = step_of(image);
          home = home >= step ? home - step : home + count_ - step;
        }
        // The first address of the home, or up to two less.
        const auto first = static_cast<std::uint32_t>(home * addresses >> 31U);
        image.address = first + ((image.address - first) & address_mask_);
        f(image);
      }
    }
  }

 private:
  [[nodiscard]] char* at(std::uint64_t line) const { return lines_ + line * LineShape::line_bytes; }
  [[nodiscard]] static std::uint16_t tag_of(const Image& image, unsigned attempt) {
    return static_cast<std::uint16_t>(image.address << try_bits | attempt);
  }
  [[nodiscard]] std::uint64_t body_of(const Image& image) const {
    return image.rest << rest_shift_ | (image.address & address_mask_) >> tag_address_bits;
  }
  // A function of what a slot keeps, so that the way home can be found from any line.
  [[nodiscard]] std::uint64_t step_of(const Image& image) const {
    const std::uint64_t kept = image.rest ^ (image.address & address_mask_);
    return 1 + ((kept * detail::hash_factor >> 32U) * (count_ - 1) >> 32U);
  }

  [[nodiscard]] unsigned slots_with(const char* line, std::uint16_t tag) const {
    return equal_lanes(line + LineShape::line_bytes / 2, tag) >> first_lane_;
  }
  [[nodiscard]] char* tag_at(char* line, unsigned slot) const {
    return line + LineShape::line_bytes / 2 + sizeof(std::uint16_t) * (first_lane_ + slot);
  }
  [[nodiscard]] std::uint64_t body_at(const char* line, unsigned slot) const {
    const unsigned bit = slot * body_bits_;
    return word_at(line + bit / 8) >> bit % 8 & body_mask_;
  }
  // REQUIRES: the slot is free, or has just this.
  void write(char* line, unsigned slot, std::uint16_t tag, std::uint64_t body) const {
    const unsigned bit = slot * body_bits_;
    set_word_at(line + bit / 8, word_at(line + bit / 8) | body << bit % 8);
    std::memcpy(tag_at(line, slot), &tag, sizeof tag);
  }

  char* lines_;
  std::uint64_t count_;
  std::uint64_t body_mask_;
  std::uint32_t address_mask_;
  unsigned rest_shift_;
  unsigned body_bits_;
  unsigned first_lane_;
};

}  // namespace

LineShape::LineShape(std::uint64_t line_count, int key_bits) : lines(line_count) {
  // Two more than a line has: see `Lines::for_each`.
  const std::uint64_t addresses = (std::uint64_t{1} << 32U) / lines + 2;
  address_bits =
      std::clamp(static_cast<unsigned>(std::bit_width(addresses)), tag_address_bits, 32U);
  const auto rest_bits = static_cast<unsigned>(std::max(key_bits - Image::mixed_bits, 0));
  const unsigned needed = rest_bits + address_bits - tag_address_bits;
  if (needed > 64) return;
  constexpr unsigned line_bits = line_bytes * 8;
  slots = std::min(line_bits / (tag_bits + needed), slots_max);
  // 64, or at most 57: a body lies within the word that begins at its first byte.
  body_bits = std::min(line_bits / slots - tag_bits, 64U);
}

// All images try their homes, then those that are left try their second lines, and so on. Equal
// images take the same way at the same pace, so the first one is the one that is added.
void LineTable::insert(std::span<const Image> images, char* is_new) {
  struct Way {
    std::size_t image;
    std::uint64_t line;
  };
  const Lines lines(shape_, lines_);
  std::vector<Way> ways;
  const auto go_on = [&](std::size_t k, std::uint64_t line) {
    const std::uint64_t next = lines.after(line, images[k]);
    lines.ask_for(next);
    return Way{k, next};
  };
  for (std::size_t k = 0; k < images.size(); ++k) {
    lines.ask_for(lines.home_of(images[std::min(k + lines_ahead, images.size() - 1)]));
    const std::uint64_t home = lines.home_of(images[k]);
    const Lines::Found found = lines.look(home, images[k], 1);
    is_new[k] = found;
    if (found == Lines::full) ways.push_back(go_on(k, home));
  }
  for (unsigned attempt = 2; attempt <= tries_max && !ways.empty(); ++attempt) {
    std::size_t left = 0;
    for (const auto [k, line] : ways) {
      is_new[k] = lines.look(line, images[k], attempt);
      if (is_new[k] == Lines::full) ways[left++] = go_on(k, line);
    }
    ways.resize(left);
  }
  for (const auto [k, line] : ways) {
    is_new[k] = strays_.emplace(images[k].rest, images[k].address).second ? 1 : 0;
  }
}

// The images are distinct, so it is enough to count those of each line. They come nearly in the
// order of their homes; a batch is taken in strides, since a write would wait for the one before it
// to the same line.
void LineTable::take_all_of(const LineTable& other) {
  if (other.lines_ == nullptr) return;
  const Lines lines(shape_, lines_);
  std::vector<std::uint8_t> counts(shape_.lines);
  const auto add = [&, used = counts.data(), slots = shape_.slots](const Image& image) {
    std::uint64_t line = lines.home_of(image);
    for (unsigned attempt = 1; attempt <= tries_max; ++attempt, line = lines.after(line, image)) {
      if (used[line] < slots) return lines.put(line, used[line]++, image, attempt);
    }
    strays_.emplace(image.rest, image.address);
  };
  constexpr std::size_t stride = 17;
  std::array<Image, 512> batch;
  std::size_t count = 0;
  Lines(other.shape_, other.lines_).for_each([&](const Image& image) {
    lines.ask_for(lines.home_of(image));
    batch[count++] = image;
    if (count < batch.size()) return;
    for (std::size_t k = 0; k < batch.size(); ++k) add(batch[k * stride % batch.size()]);
    count = 0;
  });
  std::for_each_n(batch.begin(), count, add);
  for (const auto& [rest, address] : other.strays_) add({rest, address, 0});
}

}  // namespace scrutineer
