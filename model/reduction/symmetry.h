// Symmetry of a protocol, found in its tables: states that differ in the names of servers only are
// one.
//
// Idea (Ip and Dill, "Better Verification Through Symmetry", 1996): if the rules do not tell
// servers apart, a renaming of the servers maps steps to steps, and one state of each orbit is
// enough. Whether they do is not for an author to say. Two neighbours are exchanged in every row of
// the tables, and each row has to become another; exchanges of neighbours make up all renamings.
//
// The representative is the least state of those in which the servers stand in the order of their
// colours. A colour is what no renaming changes: the class of a server's local state, and of the
// messages from it and to it. Any order would be sound; colours leave few to be tried. The local
// state counts first, and similar ones have neighbouring colours. So many steps leave the servers
// in order, and then neither messages are looked at nor names changed.
//
// Where messages amount to the same (`messages.h`), which of them stands for all depends on the
// names. So each renaming chooses again, and a colour has all of them in it.
//
// Rejected: a declaration by the author (one more thing to write, and to get wrong); trying all
// renamings of every state.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "model/kit/renaming.h"
#include "model/packed/state_bits.h"
#include "model/packed/tables.h"
#include "model/reduction/messages.h"
#include "model/reduction/representatives.h"

namespace scrutineer::kit {

/// Immutable; any thread.
class Symmetry {
 public:
  /// `facts`: those in force; null for none.
  explicit Symmetry(std::shared_ptr<const Tables> tables,
                    std::shared_ptr<const Facts> facts = nullptr);

  /// Why no state may be renamed: "the rules tell servers apart"; empty if all may.
  [[nodiscard]] const std::string& obstacle() const { return obstacle_; }

  /// Replaces a state by the representative of its orbit. REQUIRES: no obstacle; the facts have
  /// merged its messages; `Count` is 2, 4, 8 or 16. Returns the order of its servers.
  template <std::size_t Count>
  ServerOrder represent(Words<Count>& state) const {
    return renamings_[find_least(state, facts_.get())].at;
  }
  /// Replaces the bits of some messages by those that stand for them in a representative, which has
  /// these new names.
  void rename_messages(std::span<std::uint16_t> bits, const NewNames& names,
                       std::span<const std::uint64_t> representative) const;
  /// Replaces a state by the least of its orbit, without merging any messages. Returns the order of
  /// its servers.
  ServerOrder rename_least(std::span<std::uint64_t> words) const;

  /// How many renamings there are. REQUIRES of this and what follows: no obstacle.
  [[nodiscard]] std::size_t count() const { return renamings_.size(); }
  [[nodiscard]] const NewNames& names(std::size_t k) const { return renamings_[k].to; }
  /// Writes the state as the k-th renaming has it; the first changes no name. REQUIRES: `to` is as
  /// long as `from`.
  void rename(std::size_t k, std::span<const std::uint64_t> from,
              std::span<std::uint64_t> to) const;

 private:
  void find_all(const std::vector<Renaming>& exchanges);
  void find_orders();
  void find_classes();
  void find_bits();
  void find_queues();
  void find_shared();
  [[nodiscard]] Renaming identity() const;
  [[nodiscard]] Renaming composed(const Renaming& first, const Renaming& second) const;

  // `list`: the messages and marks of the state.
  template <std::size_t Count>
  [[nodiscard]] Words<Count> applied(const Renaming& renaming, const Words<Count>& from,
                                     const BitList& list, const Facts* facts) const;
  // Returns the number of the first renaming that gives the least state.
  template <std::size_t Count>
  std::size_t find_least(Words<Count>& state, const Facts* facts) const;

  // What messages add to the colour of each server.
  using Tint = std::uint16_t __attribute__((vector_size(2 * (servers_max + 1))));
  [[nodiscard]] Tint tint_of(std::span<const std::uint64_t> words, const BitList& list,
                             const Facts* facts) const;

  // The lexicographic rank (by its Lehmer code) of the renaming that sorts the servers by their
  // keys. Servers with equal keys keep their order.
  template <class Keys>
  [[nodiscard]] std::size_t sorting_rank(const Keys& key) const {
    std::size_t rank = 0;
    for (std::size_t i = 1; i < servers_; ++i) {
      rank *= servers_ + 1 - i;
      for (std::size_t j = i + 1; j <= servers_; ++j) rank += std::size_t{key[j] < key[i]};
    }
    return rank;
  }

  std::shared_ptr<const Tables> tables_;
  std::shared_ptr<const Facts> facts_;
  std::size_t servers_;
  std::size_t services_;
  std::string obstacle_;
  std::vector<Renaming> renamings_;  // by the number of exchanges that they take, from none on
  std::array<std::vector<std::uint32_t>, servers_max + 1> local_class_;  // by local state
  std::vector<std::uint16_t> by_rank_;  // of `renamings_`, by the lexicographic rank of `to`
  // By the set of neighbours that have one colour: the other orders that keep the colours sorted.
  std::vector<std::vector<NewNames>> among_ties_;
  std::vector<Tint> tint_of_bit_;
  std::vector<Tint> tints_;                  // each the sum over messages that amount to the same
  std::vector<std::uint32_t> tint_of_cell_;  // of `tints_`, by Facts::cell_of
  WideState listed_{};                       // the bits of messages and marks
  WideState nameless_{};                     // those that no renaming changes
};

// -------------------------------------------------------------------------------------------------
// Whether two servers may be exchanged: whether a protocol's rules stay what they are.

/// Where a marked row leads does not matter: a search that meets one is not believed.
[[nodiscard]] inline bool are_both_impossible(const Effect& effect, const Effect& other) {
  return !effect.is_possible() && !other.is_possible() && effect.is_marked() == other.is_marked() &&
         effect.is_fault() == other.is_fault();
}

/// What exchanging servers a and a + 1 makes of all numbers; nothing if some rule tells them apart.
/// `same`: the renaming that changes no name.
[[nodiscard]] std::optional<Renaming> exchanged(const Tables& tables, const Renaming& same,
                                                ServerId a);

}  // namespace scrutineer::kit
