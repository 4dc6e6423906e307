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

}  // namespace scrutineer::kit
