// Some variables of a packed state: whether a step changes one of them.
//
// A step invariant has to see every step, and most steps change nothing that it reads. That is
// settled by a mask, and for a node by what its local state says of those variables.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "model/bit_layout.h"
#include "model/packed/tables.h"
#include "model/transition_system.h"

namespace scrutineer::kit {

/// Immutable; any thread.
class Reading {
 public:
  Reading() = default;
  /// The variables of a model with these names, those of other models left out: members of nodes,
  /// what was recorded, "cut", "crashes", "cuts".
  Reading(const Tables& tables, std::span<const std::string_view> names);
  /// The same, or an empty one if the protocol does not know them all.
  [[nodiscard]] static Reading of_all(const Tables& tables,
                                      std::span<const std::string_view> names);

  /// Whether no variable has any of the names.
  [[nodiscard]] bool is_empty() const { return is_empty_; }

  template <std::size_t Count>
  [[nodiscard]] bool is_same(const Words<Count>& a, const Words<Count>& b) const {
    std::uint64_t changed = 0;
    for (std::size_t w = 0; w < Count; ++w) changed |= (a[w] ^ b[w]) & mask_[w];
    if (changed != 0) return false;
    for (const Node& node : nodes_) {
      const std::uint64_t moved = ((a[node.word] ^ b[node.word]) >> node.shift) & node.mask;
      if (moved == 0) continue;  // all nodes but one, as a rule
      const std::uint64_t before = (a[node.word] >> node.shift) & node.mask;
      if (said_[node.first + before] != said_[node.first + (before ^ moved)]) return false;
    }
    return true;
  }

 private:
  struct Node {
    std::size_t word;
    unsigned shift;
    std::uint64_t mask;
    std::size_t first;  // of `said_`, by local state
  };

  void add(const BitField& field);
  // What a node's local states say: a number for each.
  void add(const BitField& node, const std::vector<std::uint64_t>& said);

  bool is_empty_ = true;
  Words<state_words_max> mask_{};
  std::vector<Node> nodes_;
  std::vector<std::uint32_t> said_;
};

// -------------------------------------------------------------------------------------------------
// What a property reads of a packed state, as one number.
//
// Idea: a node has thousands of local states, but a property about terms tells only a few of them
// apart. Local states that agree in what is read get the same small number. The numbers of all
// nodes and the other fields that are read nearly always fit in one word, which is a cheap key for
// the property's answers.

/// By local state of a node: a number from 0 on. Two local states have the same one if they agree
/// in the members with these names, and in being up.
[[nodiscard]] std::vector<std::uint32_t> local_groups(const Tables& tables, ServerId i,
                                                      std::span<const std::string_view> names);

/// Immutable; any thread.
class Projection {
 public:
  /// `names`: see `Reading`. The key also has the services, what was seen, the links, and who is
  /// up, because a property may depend on these without naming them. It never has messages.
  Projection(const Tables& tables, std::span<const std::string_view> names);

  /// Whether one word is enough.
  [[nodiscard]] bool has_keys() const { return bits_ < 64; }
  /// States with the same key agree in all of these variables. REQUIRES: has_keys().
  [[nodiscard]] std::uint64_t key_of(std::span<const std::uint64_t> words) const {
    std::uint64_t key = 0;
    for (const Node& node : nodes_) key = key << node.width | node.number[node.read(words)];
    for (const Part& field : fields_) key = key << field.width | field.read(words);
    return key;
  }

 private:
  struct Part {
    BitField place;
    unsigned width;  // in the key
    std::uint64_t mask = place.mask();

    [[nodiscard]] std::uint64_t read(std::span<const std::uint64_t> words) const {
      return (words[place.word] >> place.shift) & mask;
    }
  };
  struct Node : Part {
    std::vector<std::uint32_t> number;  // by local state
  };
  void add_field(BitField place);

  std::vector<Node> nodes_;
  std::vector<Part> fields_;
  unsigned bits_ = 0;
};

}  // namespace scrutineer::kit
