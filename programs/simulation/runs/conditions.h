// The faults that last while a cluster tries to recover.
#pragma once

#include <string>
#include <vector>

#include "checks/subject/recovery.h"
#include "model/kit/links.h"

namespace scrutineer::simulation {

/// The other nodes are always a connected majority, or have their store.
struct Conditions : recovery::Scenario {
  /// Each cut link begins or ends at `cut_node`. A link to `no_server` leads to the store.
  kit::LinkSet cut = {};
  ServerId cut_node = no_server;
  ServerId slow_node = no_server;
  int slowdown = 100;  // That node's clock needs this many seconds for a hundred of its own.
  bool lets_others_first = false;  // A thread that wakes another one always lets it run first.

  bool operator==(const Conditions&) const = default;
  [[nodiscard]] static Conditions isolating(ServerId i, int servers);

  /// Returns whether even correct code may lack a steady leader.
  [[nodiscard]] bool is_harsh() const {
    return cut_node != no_server || slow_node != no_server || lets_others_first;
  }
  /// Returns clauses such as "n3 stays down" and "n1's clock stays 2 times slower".
  [[nodiscard]] std::vector<std::string> clauses(int servers) const;
  /// Returns the same as needs, such as "a node that stays down".
  [[nodiscard]] std::vector<std::string> needs(int servers) const;
  /// Returns " while a link stays cut" or the like; "" if nodes merely stay down.
  [[nodiscard]] std::string_view qualifier() const;
};

}  // namespace scrutineer::simulation
