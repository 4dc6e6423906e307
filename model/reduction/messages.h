// Two reductions of the messages in flight, found in a protocol's tables.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "model/packed/state_bits.h"
#include "model/packed/tables.h"
#include "model/reduction/local_steps.h"

namespace scrutineer::kit {

// -------------------------------------------------------------------------------------------------
// Messages that can make no difference any more, found in a protocol's tables.
//
// Idea: a message is dead for its receiver if its delivery changes nothing now, and in no local
// state that the receiver may still come to. (Dead variables, as in Bozga, Fernandez and Ghirvu,
// "State Space Reduction Based on Live Variables Analysis", SAS 1999, here for single messages.)
// Both are in the tables: deliveries that change something are alive, and so is what is alive in
// some next local state, until nothing is added. Dropping a dead message changes no behaviour; sent
// again, it is as dead as before.
//
// Nothing is dead where links are queues or calls: there a message holds its place.

/// Immutable; any thread.
class DeadMessages {
 public:
  explicit DeadMessages(const Tables& tables, const Withheld& withheld = nullptr);

  /// Whether any message ever dies.
  [[nodiscard]] bool is_any() const { return is_any_; }
  /// The state without its dead messages.
  template <std::size_t Count>
  [[nodiscard]] Words<Count> removed_from(const Words<Count>& state) const {
    StateBits<Count> alive(state);
    for (std::size_t i = 1; i <= servers_; ++i) {
      alive.keep({&alive_[i][node_[i].read(state) * word_count_], Count});
    }
    return alive.words();
  }

 private:
  std::size_t servers_;
  std::size_t word_count_;
  std::array<BitField, servers_max + 1> node_;
  // By local state, all words of a state: what is not a dead message to this node. Spare words at
  // the end allow a wider read.
  std::array<std::vector<std::uint64_t>, servers_max + 1> alive_;
  bool is_any_ = false;
};

// -------------------------------------------------------------------------------------------------
// Facts: messages in flight that amount to the same are one.
//
// Idea. In a network that delivers a message again and again, what counts is what can still be made
// to happen, not who may say so. A message is *covered* by another one to the same node if, in the
// node's local state and in all that it may still come to, its delivery does what a delivery of the
// other does, or nothing. Then it can be dropped: whatever it would do, the other can do at the
// same moment. Of messages that cover each other the first one stands for all, whichever was sent.
// (So "n2 has term 5" is one fact, by whatever refusal n1 would learn it.)
//
// Whether two deliveries do the same is in the tables: the same next local state, the same history,
// and messages that amount to the same for whoever gets them. That last condition refers to itself.
// It is the greatest relation that fulfils it, and found as such: all messages are taken for equal
// until they are told apart (partition refinement, as in Paige and Tarjan, "Three Partition
// Refinement Algorithms", 1987).
//
// While links may fail, only messages of one sender are compared, since they are lost together. In
// the other networks there are no facts: where a message is delivered once, two do more than one.
// Where terms are relative, a message also has to be covered once all terms are lowered, and by one
// of its sender that is no younger: loops are asked whether each message arrives in the end.
//
// Proof. Call two states *alike* if they differ only in their messages, and each message of one is
// covered by a message of the other. Consider a step of one of them:
//
// - A delivery does nothing, or the covering message does the same in the other state. Both
//   messages stay in flight. The receiver can now reach no more local states than before, so what
//   was covered stays covered. The sent messages are equivalent.
// - Any other step reads no message, and is enabled in both states. A failing link removes a
//   message together with those that it covers.
//
// So the next states are alike again, or the step did nothing, which is condition 3 of
// `docs/soundness.md`. The representative keeps the uncovered messages, and the first of any that
// cover each other. The proof works for any equivalence of sent messages that meets the condition
// above, not only for the greatest.
//
// Facts matters most with logs: without it, Raft with 3 servers, 3 terms and one entry has over 170
// times as many representatives.
//
// Rejected: rules that an author writes down (Raft's election has such, which know even more: see
// model/raft/reduction/messages.h); comparing local states too, which takes the tables to a second
// power.

/// Immutable; any thread.
class Facts {
 public:
  explicit Facts(const Tables& tables, const Withheld& withheld = nullptr);

  /// Why there are none: "..."; empty if some messages amount to the same.
  [[nodiscard]] const std::string& obstacle() const { return obstacle_; }

  /// A row says what a node makes of its messages in some of its local states. This is where the
  /// row of each node begins. Slot 0 is for marks and for messages to services, which never merge.
  using Rows = std::array<std::uint32_t, servers_max + 1>;
  /// REQUIRES of this and what follows: no obstacle.
  [[nodiscard]] std::uint32_t row_of(std::size_t i, std::uint64_t local) const {
    return row_of_[i][local];
  }
  [[nodiscard]] __attribute__((always_inline)) Rows
  rows_of(std::span<const std::uint64_t> words) const {
    Rows rows{};
    for (std::size_t i = 1; i <= servers_; ++i) rows[i] = row_of(i, node_[i].read(words));
    return rows;
  }
  /// The place of a bit in the row of its receiver, counted over all rows.
  [[nodiscard]] std::size_t cell_of(const Rows& rows, std::size_t bit) const {
    return std::size_t{rows[column_[bit].to]} + column_[bit].place;
  }
  [[nodiscard]] std::size_t cell_count() const { return cells_.size(); }
  /// The bit of the first message that amounts to the same. A representative has that one.
  [[nodiscard]] std::uint16_t first_of(const Rows& rows, std::size_t bit) const {
    return cells_[cell_of(rows, bit)].first;
  }

  /// The messages of a merged state, sorted by their receivers.
  struct Inboxes {
    Rows rows{};
    std::array<std::size_t, servers_max + 1> size{};
    /// Each is the place of a message in the row of its receiver.
    std::array<std::array<std::uint16_t, state_words_max * 64>, servers_max + 1> places;
  };

  /// The state with those messages that represent all of its own.
  template <std::size_t Count>
  [[nodiscard]] Words<Count> merged(const Words<Count>& state) const {
    const Rows rows = rows_of(state);
    StateBits<Count> bits(state);
    for (std::size_t i = 1; i <= servers_; ++i) bits.keep(kept_by(rows[i]));
    const BitList list(StateBits<Count>(bits).keep(all_inboxes_).words());
    for (const std::uint16_t bit : list) bits.keep(kept_by(cell_of(rows, bit)));
    const Words<Count> kept = bits.words();
    for (const std::uint16_t bit : list) {
      if (has_bit(kept, bit)) bits.flip_bit(bit).flip_bit(first_of(rows, bit));
    }
    return bits.words();
  }
  /// The same after a step from `parent`. It looks only at new messages, and at those to a node
  /// with a new row. REQUIRES: `news_for(parent, inboxes)` has all new ones.
  template <std::size_t Count>
  [[nodiscard]] __attribute__((always_inline)) Words<Count> merged(const Words<Count>& state,
                                                                   const Words<Count>& parent,
                                                                   const Inboxes& inboxes) const {
    const Rows rows = rows_of(state);
    unsigned moved = 0;
    for (std::size_t i = 1; i <= servers_; ++i) moved |= unsigned{rows[i] != inboxes.rows[i]} << i;
    StateBits<Count> bits(state);
    // Only these cells have a message that is not the first of its kind.
    std::array<std::uint32_t, state_words_max * 64 + 1> others;
    std::size_t other_count = 0;
    const auto see = [&](std::size_t cell) __attribute__((always_inline)) {
      bits.keep(kept_by(cell));
      others[other_count] = static_cast<std::uint32_t>(cell);
      other_count += std::size_t{cells_[cell].first != cells_[cell].own};
    };
    for (; moved != 0; moved &= moved - 1) {
      const auto i = static_cast<std::size_t>(std::countr_zero(moved));
      bits.keep(kept_by(rows[i]));
      for (std::size_t k = 0; k < inboxes.size[i]; ++k) see(rows[i] + inboxes.places[i][k]);
    }
    StateBits<Count> sent(state);
    sent.remove(parent)
        .keep(all_inboxes_)
        .for_each([&](std::size_t bit) __attribute__((always_inline)) { see(cell_of(rows, bit)); });
    if (other_count == 0) return bits.words();
    const Words<Count> kept = bits.words();
    for (std::size_t k = 0; k < other_count; ++k) {
      const Cell& cell = cells_[others[k]];
      const std::uint64_t is_kept = has_bit(kept, cell.own);
      bits.flip_in(cell.own / 64U, is_kept << cell.own % 64U)
          .flip_in(cell.first / 64U, is_kept << cell.first % 64U);
    }
    return bits.words();
  }
  /// All bits but the messages that would add nothing to a merged state: the dead ones, and those
  /// that another one covers. They add nothing after any step either, unless it loses messages.
  /// It also fills `inboxes`.
  template <std::size_t Count>
  [[nodiscard]] Words<Count> news_for(const Words<Count>& state, Inboxes& inboxes) const {
    const Rows& rows = inboxes.rows = rows_of(state);
    inboxes.size = {};
    const BitList list(StateBits<Count>(state).keep(all_inboxes_).words());
    StateBits<Count> bits(kept_by(rows[1]));
    for (std::size_t i = 2; i <= servers_; ++i) bits.keep(kept_by(rows[i]));
    for (const std::uint16_t bit : list) {
      const auto [to, place] = column_[bit];
      bits.keep(kept_by(rows[to] + place));
      inboxes.places[to][inboxes.size[to]++] = place;
    }
    return bits.words();
  }
  /// Whether a step takes a message to a node out of flight.
  template <std::size_t Count>
  [[nodiscard]] bool loses_any(const Words<Count>& before, const Words<Count>& after) const {
    return !StateBits<Count>(before).remove(after).keep(all_inboxes_).is_empty();
  }

 private:
  class Finding;
  using MaskNumbers = std::map<WideState, std::uint32_t>;
  void add_row(const std::vector<std::uint64_t>& relation, std::span<const std::size_t> bits,
               MaskNumbers& numbers);
  void add_cell(std::size_t own, std::size_t first, const WideState& dropped, MaskNumbers& numbers);

  [[nodiscard]] const WideState& kept_by(std::size_t cell) const {
    return masks_[cells_[cell].kept].words;
  }

  struct Cell {
    // Of `masks_`: all but what the message covers. Of two that cover each other the earlier stays.
    std::uint32_t kept;
    std::uint16_t first;
    std::uint16_t own;  // The cell is about the message with this bit.
  };
  struct Column {
    std::uint16_t to = 0;
    std::uint16_t place = 0;
  };
  struct alignas(64) Mask {
    WideState words;
  };

  std::string obstacle_;
  std::size_t servers_;
  std::array<BitField, servers_max + 1> node_;
  std::array<std::vector<std::uint32_t>, servers_max + 1> row_of_;  // by local state
  std::vector<Column> column_;                                      // by bit of a state
  alignas(64) WideState all_inboxes_{};
  std::vector<Cell> cells_;  // a node's row begins with one for no message, which drops the dead
  std::vector<Mask> masks_;
};

}  // namespace scrutineer::kit
