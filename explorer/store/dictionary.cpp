#include "explorer/store/dictionary.h"

#include <algorithm>
#include <array>
#include <type_traits>

#include "explorer/base/state_hash.h"

namespace scrutineer {
namespace {

// The high half chooses the place, and the low half is kept there.
template <class Width>
std::uint64_t hash_of_value(Width words, const std::uint64_t* value) {
  std::uint64_t hash = detail::hash_seed;
  for (std::size_t w = 0; w < words; ++w) {
    hash = detail::fold_multiply(hash ^ value[w], detail::hash_factor);
  }
  return detail::fold_multiply(hash, detail::hash_final);
}

}  // namespace

Dictionary::Dictionary(std::size_t words) : words_(words) { make_index(1023); }

std::uint64_t Dictionary::bytes() const {
  return values_.size() + (std::uint64_t{mask_} + 1) * sizeof(std::uint32_t);
}

const std::uint64_t* Dictionary::value_of(std::uint32_t number) const {
  return reinterpret_cast<const std::uint64_t*>(values_.data()) + number * words_;
}

// The slot that has the value, or the free one where it belongs.
template <class Width>
inline std::uint32_t& Dictionary::slot_of(Width words, const std::uint64_t* value,
                                          std::uint64_t hash) const {
  for (std::uint64_t place = hash >> 32U;; ++place) {
    std::uint32_t& slot = index_[place & mask_];
    if (slot == 0) return slot;
    if ((slot ^ static_cast<std::uint32_t>(hash)) > mask_) continue;
    const std::uint64_t* const known = value_of((slot & mask_) - 1);
    std::uint64_t difference = 0;
    for (std::size_t w = 0; w < words; ++w) difference |= known[w] ^ value[w];
    if (difference == 0) return slot;
  }
}

// In passes, so that first the index and then the values are asked for ahead of their use.
template <class Width>
void Dictionary::find(Width words, const std::uint64_t* values,
                      std::span<std::uint32_t> numbers) const {
  std::array<std::uint64_t, 128> hashes;
  for (std::size_t begin = 0; begin < numbers.size(); begin += hashes.size()) {
    const std::size_t count = std::min(hashes.size(), numbers.size() - begin);
    for (std::size_t k = 0; k < count; ++k) {
      hashes[k] = hash_of_value(words, values + (begin + k) * words);
      __builtin_prefetch(&index_[hashes[k] >> 32U & mask_]);
    }
    for (std::size_t k = 0; k < count; ++k) {
      __builtin_prefetch(value_of(std::max(index_[hashes[k] >> 32U & mask_] & mask_, 1U) - 1));
    }
    for (std::size_t k = 0; k < count; ++k) {
      numbers[begin + k] = (slot_of(words, values + (begin + k) * words, hashes[k]) & mask_) - 1;
    }
  }
}

void Dictionary::find(const std::uint64_t* values, std::span<std::uint32_t> numbers) const {
  switch (words_) {
    case 1: return find(std::integral_constant<std::size_t, 1>(), values, numbers);
    case 2: return find(std::integral_constant<std::size_t, 2>(), values, numbers);
    case 3: return find(std::integral_constant<std::size_t, 3>(), values, numbers);
    case 4: return find(std::integral_constant<std::size_t, 4>(), values, numbers);
    default: return find(words_, values, numbers);
  }
}

std::uint32_t Dictionary::add(const std::uint64_t* value) {
  // A small index stays sparse: a second place to look at costs a mispredicted branch.
  constexpr std::uint32_t small = 1U << 19U;
  if (size_ >= (mask_ < small ? mask_ / 8 : mask_ / 4 * 3)) {
    if (mask_ == unknown) throw std::bad_alloc();
    make_index(2 * mask_ + 1);
  }
  const std::uint64_t hash = hash_of_value(words_, value);
  std::uint32_t& slot = slot_of(words_, value, hash);
  if (slot == 0) {
    values_.append({reinterpret_cast<const char*>(value), words_ * sizeof *value});
    slot = (static_cast<std::uint32_t>(hash) & ~mask_) | ++size_;
  }
  return (slot & mask_) - 1;
}

void Dictionary::make_index(std::uint32_t mask) {
  pages_ = std::make_unique<MappedPages>((std::size_t{mask} + 1) * sizeof(std::uint32_t));
  index_ = reinterpret_cast<std::uint32_t*>(pages_->data());
  mask_ = mask;
  for (std::uint32_t number = 0; number < size_; ++number) {
    const std::uint64_t hash = hash_of_value(words_, value_of(number));
    slot_of(words_, value_of(number), hash) =
        (static_cast<std::uint32_t>(hash) & ~mask_) | (number + 1);
  }
}

}  // namespace scrutineer
