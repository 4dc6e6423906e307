// What Symmetry does to each state of a search. `symmetry.cpp` makes the tables for it.
#include <algorithm>
#include <bit>
#include <tuple>

#include "model/reduction/symmetry.h"

namespace scrutineer::kit {
namespace {

std::uint64_t renamed_cut(const Renaming& renaming, CutKind kind, std::uint64_t code) {
  if (kind == CutKind::groups) return renaming.cut[code];
  std::uint64_t other = 0;
  for (; code != 0; code &= code - 1) {
    other |= std::uint64_t{1} << renaming.cut[static_cast<std::size_t>(std::countr_zero(code))];
  }
  return other;
}

// `code`: the new codes of the queue's messages. Empty places are renamed too, which costs less
// than a branch on the length.
std::uint64_t renamed_queue(const Queue& queue, const std::uint16_t* code, std::uint64_t content) {
  const std::uint64_t mask = (std::uint64_t{1} << queue.code_bits) - 1;
  std::uint64_t other = 0;
  for (unsigned shift = 0; shift < queue.place.width; shift += queue.code_bits) {
    other |= std::uint64_t{code[(content >> shift) & mask]} << shift;
  }
  return other;
}

WideState widened(std::span<const std::uint64_t> words) {
  WideState wide{};
  std::copy(words.begin(), words.end(), wide.begin());
  return wide;
}

}  // namespace

template <std::size_t Count>
Words<Count> Symmetry::applied(const Renaming& renaming, const Words<Count>& from,
                               const BitList& list, const Facts* facts) const {
  const Layout& layout = tables_->layout();
  StateBits<Count> to(from);
  to.keep(nameless_);
  std::uint64_t first_word = 0;  // most fields are there
  const auto write = [&](const BitField& field, std::uint64_t value)
      __attribute__((always_inline)) {
    if (Count > 2 && field.word == 0) {
      first_word |= value << field.shift;
    } else {
      to.flip_in(field.word, value << field.shift);
    }
  };
  Facts::Rows rows{};
  for (std::size_t i = 1; i <= servers_; ++i) {
    const std::size_t was = renaming.at[i];
    const std::uint32_t local = renaming.local[was][layout.node[was].read(from)];
    write(layout.node[i], local);
    if (facts != nullptr) rows[i] = facts->row_of(i, local);
  }
  for (const BitField& record : layout.record) write(record, renaming.set[record.read(from)]);
  for (std::size_t k = 0; k < services_; ++k) {
    write(layout.service[k], renaming.service[k][layout.service[k].read(from)]);
  }
  if (layout.cut.width != 0) {
    write(layout.cut, renamed_cut(renaming, tables_->bounds().cut, layout.cut.read(from)));
  }
  const std::uint16_t* code = renaming.code.data();
  const BitField* place = renaming.queue.data();
  for (const Queue& queue : layout.queue) {
    write(*place++, renamed_queue(queue, code, queue.place.read(from)));
    code += std::size_t{1} << queue.code_bits;
  }
  for (const std::uint16_t bit : list) {
    to.flip_bit(facts != nullptr ? facts->first_of(rows, renaming.bit[bit]) : renaming.bit[bit]);
  }
  return to.flip_in(0, first_word).words();
}

Symmetry::Tint Symmetry::tint_of(std::span<const std::uint64_t> words, const BitList& list,
                                 const Facts* facts) const {
  Tint sum{};
  if (facts == nullptr) {
    for (const std::uint16_t bit : list) sum += tint_of_bit_[bit];
  } else {
    const Facts::Rows rows = facts->rows_of(words);
    for (const std::uint16_t bit : list) sum += tints_[tint_of_cell_[facts->cell_of(rows, bit)]];
  }
  return sum;
}

template <std::size_t Count>
std::size_t Symmetry::find_least(Words<Count>& state, const Facts* facts) const {
  std::array<std::uint64_t, servers_max + 1> colour{};
  bool is_ascending = true;
  for (std::size_t i = 1; i <= servers_; ++i) {
    colour[i] = std::uint64_t{local_class_[i][tables_->layout().node[i].read(state)]} << 16U;
    is_ascending &= colour[i - 1] < colour[i];
  }
  if (is_ascending) return 0;

  const BitList list(StateBits<Count>(state).keep(listed_).words());
  bool has_tie = false;
  for (std::size_t i = 1; i < servers_; ++i) {
    for (std::size_t j = i + 1; j <= servers_; ++j) has_tie |= colour[i] == colour[j];
  }
  if (has_tie) {
    const Tint tint = tint_of(state, list, facts);
    for (std::size_t i = 1; i <= servers_; ++i) colour[i] |= tint[i];
  }
  std::size_t chosen = by_rank_[sorting_rank(colour)];
  const Renaming& sorting = renamings_[chosen];
  std::size_t ties = 0;
  for (std::size_t k = 1; k < servers_; ++k) {
    ties |= std::size_t{colour[sorting.at[k]] == colour[sorting.at[k + 1]]} << (k - 1);
  }
  Words<Count> least = chosen == 0 ? state : applied(sorting, state, list, facts);
  // The exchanges of two neighbours come first. If none of them changes the state, nothing does.
  int exchanges_left = std::popcount(ties);
  bool are_all_same = true;
  for (const NewNames& shuffle : among_ties_[ties]) {
    NewNames to{};
    for (std::size_t i = 1; i <= servers_; ++i) to[i] = shuffle[sorting.to[i]];
    const std::size_t r = by_rank_[sorting_rank(to)];
    const Words<Count> other = applied(renamings_[r], state, list, facts);
    are_all_same = are_all_same && StateBits<Count>(other).flip(least).is_empty();
    if (are_all_same && --exchanges_left == 0) break;
    if (std::tie(other, r) < std::tie(least, chosen)) {
      least = other;
      chosen = r;
    }
  }
  state = least;
  return chosen;
}

template std::size_t Symmetry::find_least(Words<2>&, const Facts*) const;
template std::size_t Symmetry::find_least(Words<4>&, const Facts*) const;
template std::size_t Symmetry::find_least(Words<8>&, const Facts*) const;
template std::size_t Symmetry::find_least(WideState&, const Facts*) const;

ServerOrder Symmetry::rename_least(std::span<std::uint64_t> words) const {
  WideState state = widened(words);
  const std::size_t chosen = find_least(state, nullptr);
  std::copy_n(state.begin(), words.size(), words.begin());
  return renamings_[chosen].at;
}

void Symmetry::rename(std::size_t k, std::span<const std::uint64_t> from,
                      std::span<std::uint64_t> to) const {
  const WideState state = widened(from);
  const BitList list(StateBits<state_words_max>(state).keep(listed_).words());
  const WideState other = applied(renamings_[k], state, list, nullptr);
  std::copy_n(other.begin(), to.size(), to.begin());
}

}  // namespace scrutineer::kit
