// Properties of a protocol of the kit, written on its own structs.
//
//   Property<ClusterView<Node>> one_leader;
//   one_leader.holds = [](const ClusterView<Node>& cluster) { return ... cluster.node(1).role ...
//   };
//
// Idea: the kit knows nodes as numbers (`model/kit/fields.h`), and a search that is compiled once
// for all protocols evaluates properties on these. A view turns a number back into its struct when
// somebody looks at it.
#pragma once

#include <vector>

#include "model/kit/machine.h"
#include "properties/property.h"

namespace scrutineer {

/// The nodes and the links between them, as a property sees them. Valid during the call only.
template <class Node>
class ClusterView {
 public:
  ClusterView(const kit::Cluster& cluster, const kit::Packing<Node>& nodes, int servers)
      : cluster_(cluster), nodes_(nodes), servers_(servers) {}

  [[nodiscard]] int servers() const { return servers_; }
  /// `i`: 1 to servers().
  [[nodiscard]] Node node(ServerId i) const {
    return nodes_.unpack(cluster_.node[static_cast<std::size_t>(i)]);
  }
  /// Whether the link works in this direction.
  [[nodiscard]] bool reaches(ServerId from, ServerId to) const {
    return !cluster_.cut.contains(from, to);
  }
  /// What its handlers recorded: see TurnBase::record.
  [[nodiscard]] bool has_recorded(ServerId i, unsigned what) const {
    return ((cluster_.records[static_cast<std::size_t>(i)] >> what) & 1U) != 0;
  }
  /// What all nodes have shown together, ever: see Protocol::sights.
  [[nodiscard]] bool has_seen(unsigned what) const { return ((cluster_.seen >> what) & 1U) != 0; }

 private:
  const kit::Cluster& cluster_;
  const kit::Packing<Node>& nodes_;
  int servers_;
};

/// The same properties on numbers. `extent` is that of the protocol.
template <class Node>
[[nodiscard]] std::vector<Property<kit::Cluster>> on_clusters(
    const std::vector<Property<ClusterView<Node>>>& properties, const kit::Extent& extent) {
  return rebound<kit::Cluster>(properties, [nodes = kit::Packing<Node>(extent),
                                            servers = extent.servers](const kit::Cluster& cluster) {
    return ClusterView<Node>(cluster, nodes, servers);
  });
}

/// The same properties, asked of whole worlds.
[[nodiscard]] inline std::vector<Property<kit::World>> on_worlds(
    const std::vector<Property<kit::Cluster>>& properties) {
  return rebound<kit::World>(properties,
                             [](const kit::World& world) -> const kit::Cluster& { return world; });
}

}  // namespace scrutineer
