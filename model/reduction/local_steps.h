// The steps of one node, whatever the others do, as the tables show them.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "model/packed/tables.h"

namespace scrutineer::kit {

// -------------------------------------------------------------------------------------------------
// Where a node may go from each of its local states, whatever the others do.

/// By local state of the node: those that one event may lead to, in the order of their values,
/// itself left out.
using NextLocals = std::vector<std::vector<std::uint32_t>>;
[[nodiscard]] NextLocals next_locals(const Tables& tables, ServerId i);

/// Whether a delivery that is not possible does something all the same, for a bound withholds it;
/// null for no such delivery.
using Withheld = std::function<bool(ServerId to, Value node, Value message)>;

// -------------------------------------------------------------------------------------------------
// The steps that may break a step invariant which judges each node by itself.
//
// Idea: the tables have every move of every node. The invariant is asked about each kind of move
// before the search. If it accepts them all, as for "no term falls" in correct Raft, the search has
// nothing left to ask. Otherwise two look-ups per node clear nearly all steps.

/// Immutable; any thread.
class SuspectSteps {
 public:
  using Invariant = std::function<bool(const Cluster& before, const Cluster& after)>;

  /// `reads`: the members of a node that `holds` reads. REQUIRES: see Property::judges_nodes_alone.
  SuspectSteps(const Tables& tables, std::span<const std::string_view> reads,
               const Invariant& holds);

  /// Says whether the invariant holds on every step of the model.
  [[nodiscard]] bool is_empty() const { return nodes_.empty(); }
  /// False only if the invariant holds. REQUIRES: it is a step of the model.
  [[nodiscard]] bool contains(std::span<const std::uint64_t> before,
                              std::span<const std::uint64_t> after) const {
    std::uint64_t common = 0;
    for (const Node& node : nodes_) {
      common |= node.bad_targets[node.group[node.place.read(before)]] &
                bit_of(node.group[node.place.read(after)]);
    }
    return common != 0;
  }

 private:
  struct Node {
    BitField place;
    std::vector<std::uint32_t> group;        // by local state: see `local_groups`
    std::vector<std::uint64_t> bad_targets;  // by group: the bits of those that it must not move to
  };
  // Groups that share a bit only make more steps suspect.
  [[nodiscard]] static std::uint64_t bit_of(std::uint32_t group) {
    return std::uint64_t{1} << (group % 64);
  }

  std::vector<Node> nodes_;  // those that have a bad move
};

}  // namespace scrutineer::kit
