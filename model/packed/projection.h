// What a property reads of a packed state, as one number.
//
// Idea: a node has thousands of local states, but a property about terms tells only a few of them
// apart. Local states that agree in what is read get the same small number. The numbers of all
// nodes and the other fields that are read nearly always fit in one word, which is a cheap key for
// the property's answers.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "model/packed/tables.h"

namespace scrutineer::kit {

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
