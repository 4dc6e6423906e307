// Wide states are folded into short keys, exactly.
//
// Idea: a state has hundreds of bits, but each of its *parts* (a node and what it has sent) takes
// few values. A dictionary for each part numbers these. Pairs of numbers are numbered again until
// three are left, and those are the key. (Tree compression: Laarman, van de Pol, Weber, "Parallel
// Recursive State Compression for Free", SPIN 2011.) Equal keys mean equal states. Nothing is ever
// unfolded: the log of levels has the states themselves.
//
// Keys do not change while dictionaries grow. Each of the three numbers has 12 bits of the key at
// first, and gets the next free bit when it needs one more.
//
// All workers look values up, and note those that have no number. Then one worker for each
// dictionary adds them, in order. So there are no locks, and numbers do not depend on threads.
// They never leave the process: each rank has dictionaries of its own.
//
// Rejected: parts that are runs of words, as in LTSmin. Among ten million states with a log, the
// first third of the words took 4.3 million values, and no node with its messages more than 0.7.
// They are used only where a model names no parts.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "explorer/base/bytes.h"
#include "explorer/base/state_hash.h"
#include "explorer/base/workers.h"
#include "explorer/store/mapped_pages.h"
#include "explorer/store/record_layout.h"

namespace scrutineer {

// -------------------------------------------------------------------------------------------------
// Numbers for the values of a part of a state, in the order in which they were first seen.
//
// The values lie side by side, and an open-addressed index has 32 bits for each: its number, and in
// the bits that the number leaves, some of its hash. Values are compared whole.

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

/// The records that one worker takes at a time.
struct Lot {
  std::vector<Records> runs;
  std::size_t count = 0;  // in all runs
};

class Folding {
 public:
  /// Significant bits that are in no part of the form go to its first part.
  explicit Folding(const RecordForm& form);

  /// Numbers the parts of these records. Throws std::bad_alloc.
  void fold(Workers& workers, std::span<const Lot> lots);
  /// The key of the k-th record of a lot, of the last `fold`.
  [[nodiscard]] detail::Wide key_of(std::size_t lot, std::size_t k) const {
    std::uint64_t low = 0;
    std::uint64_t high = 0;
    for (const Root& root : roots_) {
      const std::uint32_t number = nodes_[root.node].lots[lot].numbers[k];
      low = low << low_bits | number % (1U << low_bits);
      high |= root.high[number >> low_bits];
    }
    return detail::Wide{high} << root_count * low_bits | low;
  }
  /// No key has more bits so far; at most 96.
  [[nodiscard]] int key_bits() const { return root_count * low_bits + high_bits_; }
  [[nodiscard]] std::uint64_t bytes() const;

 private:
  static constexpr int root_count = 3;
  static constexpr int low_bits = 12;

  // Takes some bits of a word of the record to a word of the part's value.
  struct Move {
    std::size_t from;
    std::size_t to;
    std::uint64_t mask;
    int rotation;
  };
  struct Numbered {
    std::vector<std::uint32_t> numbers;  // by record
    std::vector<std::uint64_t> missing;  // for each that has none yet: its place, then its value
  };
  struct Node {
    Dictionary dictionary;
    std::vector<Move> moves = {};          // of a part
    std::array<std::size_t, 2> pair = {};  // of any other node
    std::size_t height = 0;                // 0 for a part
    std::vector<Numbered> lots = {};
  };
  struct Root {
    std::size_t node = 0;
    std::vector<std::uint64_t> high = {0};  // by the high bits of a number: those of the key
  };

  void add_part(const RecordMask& mask);
  void look_up(std::span<Node> nodes, std::size_t lot, const Lot& records);
  static void add_missing(Node& node);

  std::size_t record_bytes_;
  std::size_t record_words_;
  std::vector<Node> nodes_;  // by height
  std::array<Root, root_count> roots_;
  int high_bits_ = 0;
};

}  // namespace scrutineer
