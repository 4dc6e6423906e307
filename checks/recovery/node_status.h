// What recovery reads of each node, and how far a cluster of such nodes has come.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "checks/subject/recovery.h"
#include "model/servers.h"

namespace scrutineer::recovery {

enum class Role : std::uint8_t {
  absent,     // it is down, or has panicked
  exited,     // it has ended on purpose, and counts on a restart
  candidate,  // it follows nobody
  follower,
  leader,
};
[[nodiscard]] Role role_of(std::string_view word, bool leads);

/// A number that a node does not show is 0.
struct NodeStatus {
  Role role = Role::absent;
  std::uint64_t term = 0;
  std::uint64_t entries = 0;
  std::uint64_t last_term = 0;  // of its last entry
  std::uint64_t commit = 0;
  bool has_open_calls = false;

  [[nodiscard]] bool leads() const { return role == Role::leader; }
  [[nodiscard]] bool follows(const NodeStatus& other) const {
    return role == Role::follower && other.leads() && term == other.term;
  }
  [[nodiscard]] bool has_role_and_term_of(const NodeStatus& other) const {
    return role == other.role && term == other.term;
  }
};

/// By server.
using NodeStatuses = std::array<NodeStatus, servers_max + 1>;

/// The highest goal below `steady` that these nodes meet now.
[[nodiscard]] Goal goal_met(const NodeStatuses& nodes, int servers, ServerSet down,
                            bool has_commits);

}  // namespace scrutineer::recovery
