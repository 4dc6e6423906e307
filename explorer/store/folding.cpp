#include "explorer/store/folding.h"

#include <algorithm>
#include <array>
#include <bit>
#include <type_traits>

#include "explorer/base/state_hash.h"

namespace scrutineer {
namespace {

// At least `least` parts; each significant bit is in exactly one.
std::vector<RecordMask> whole_parts(const RecordForm& form, std::size_t least) {
  std::vector<RecordMask> parts = form.parts;
  parts.resize(std::max(parts.size(), least), RecordMask(form.significant.size()));
  for (std::size_t byte = 0; form.parts.empty() && byte < form.bytes; ++byte) {
    parts[byte * least / form.bytes][byte / 8] |= std::uint64_t{0xff} << byte % 8 * 8;
  }
  RecordMask left = form.significant;
  for (std::size_t p = 1; p < parts.size(); ++p) {
    for (std::size_t w = 0; w < left.size(); ++w) {
      parts[p][w] &= left[w];
      left[w] &= ~parts[p][w];
    }
  }
  parts.front() = left;
  return parts;
}

}  // namespace

Folding::Folding(const RecordForm& form)
    : record_bytes_(form.bytes), record_words_(form.significant.size()) {
  for (const RecordMask& part : whole_parts(form, root_count)) add_part(part);
  std::size_t next = 0;  // the first node that is in no pair
  for (; nodes_.size() - next > root_count; next += 2) {
    nodes_.push_back({Dictionary(1), {}, {next, next + 1}, nodes_[next + 1].height + 1});
  }
  for (Root& root : roots_) root.node = next++;
}

// The bits of a part are scattered. Each word of them is rotated into the gaps that the others
// leave, so that a value is as short as it can be. (Some processors have an instruction that
// gathers bits; this needs none, and takes about two moves a word.)
void Folding::add_part(const RecordMask& mask) {
  std::size_t bits = 0;
  for (const std::uint64_t word : mask) bits += static_cast<std::size_t>(std::popcount(word));
  std::vector<std::uint64_t> taken(std::max<std::size_t>((bits + 63) / 64, 1));
  Node node{Dictionary(taken.size())};
  for (std::size_t from = 0; from < mask.size(); ++from) {
    for (std::uint64_t left = mask[from]; left != 0;) {
      Move best{from, 0, 0, 0};
      for (std::size_t to = 0; to < taken.size(); ++to) {
        for (int rotation = 0; rotation < 64; ++rotation) {
          const std::uint64_t fit = left & ~std::rotr(taken[to], rotation);
          if (std::popcount(fit) > std::popcount(best.mask)) best = {from, to, fit, rotation};
        }
      }
      taken[best.to] |= std::rotl(best.mask, best.rotation);
      left &= ~best.mask;
      node.moves.push_back(best);
    }
  }
  nodes_.push_back(std::move(node));
}

// A block of records is laid out in columns, word by word, so that a move is a loop which the
// compiler turns into vector instructions.
void Folding::look_up(std::span<Node> nodes, std::size_t lot, const Lot& records) {
  constexpr std::size_t block = 128;
  using Column = std::array<std::uint64_t, block>;
  std::vector<Column> columns(nodes.front().height == 0 ? record_words_ : 0);
  std::vector<std::uint64_t> values(block * record_words_);
  for (Node& node : nodes) node.lots[lot].numbers.resize(records.count);
  auto next_run = records.runs.begin();
  Records run;
  for (std::size_t begin = 0; begin < records.count; begin += block) {
    const std::size_t count = std::min(block, records.count - begin);
    for (std::size_t k = 0; k < count; ++k, --run.count, run.first += record_bytes_) {
      while (run.count == 0) run = *next_run++;
      const char* word = run.first;
      for (Column& column : columns) column[k] = word_at(std::exchange(word, word + 8));
    }
    for (Node& node : nodes) {
      const std::size_t words = node.dictionary.words();
      for (std::size_t w = 0; w < words; ++w) {
        Column moved{};
        for (const Move move : node.moves) {
          if (move.to != w) continue;
          for (std::size_t k = 0; k < block; ++k) {
            const std::uint64_t bits = columns[move.from][k] & move.mask;
            moved[k] |= bits << move.rotation | bits >> 1U >> (63 - move.rotation);
          }
        }
        for (std::size_t k = 0; k < count; ++k) values[k * words + w] = moved[k];
      }
      for (std::size_t half = 0; node.height > 0 && half < 2; ++half) {
        const std::uint32_t* const below = &nodes_[node.pair[half]].lots[lot].numbers[begin];
        for (std::size_t k = 0; k < count; ++k) values[k] = values[k] << 32U | below[k];
      }
      auto& [numbers, missing] = node.lots[lot];
      node.dictionary.find(values.data(), {&numbers[begin], count});
      for (std::size_t k = 0; k < count; ++k) {
        if (numbers[begin + k] != Dictionary::unknown) continue;
        missing.push_back(begin + k);
        missing.insert(missing.end(), &values[k * words], &values[k * words] + words);
      }
    }
  }
}

void Folding::add_missing(Node& node) {
  for (auto& [numbers, missing] : node.lots) {
    for (std::size_t k = 0; k < missing.size(); k += 1 + node.dictionary.words()) {
      numbers[missing[k]] = node.dictionary.add(&missing[k + 1]);
    }
    missing.clear();
  }
}

void Folding::fold(Workers& workers, std::span<const Lot> lots) {
  for (Node& node : nodes_) node.lots.resize(std::max(node.lots.size(), lots.size()));
  for (auto first = nodes_.begin(); first != nodes_.end();) {
    const auto is_higher = [&](const Node& node) { return node.height > first->height; };
    const auto end = std::find_if(first, nodes_.end(), is_higher);
    const std::span<Node> nodes(std::exchange(first, end), end);
    workers.for_each_index(lots.size(), true, [&](std::size_t l) { look_up(nodes, l, lots[l]); });
    workers.for_each_index(nodes.size(), lots.size() > 1,
                           [&](std::size_t n) { add_missing(nodes[n]); });
  }
  for (auto& [node, high] : roots_) {
    while (high.size() << low_bits < nodes_[node].dictionary.size()) {
      const std::uint64_t bit = std::uint64_t{1} << high_bits_++;
      for (std::size_t k = 0, end = high.size(); k < end; ++k) high.push_back(high[k] | bit);
    }
  }
}

std::uint64_t Folding::bytes() const {
  std::uint64_t total = 0;
  for (const Node& node : nodes_) {
    total += node.dictionary.bytes();
    for (const auto& [numbers, missing] : node.lots) {
      total += numbers.capacity() * sizeof(std::uint32_t) + missing.capacity() * sizeof(total);
    }
  }
  return total;
}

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
