// Keeps the counters for the property `fencing`.
//
// Each key at or below the adapter's lease is a grant. Grants are numbered from 1 in the order of
// their creation, which is also the order in which etcd's elections and locks serve them. Each
// reply carries the node's latest grant that has reached the front of that queue. The node's
// protected writes count for this grant.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "model/servers.h"

namespace scrutineer::stores::etcd {

struct Fence {
  struct Grant {
    ServerId node;
    std::string key;  // The key is empty once the grant has ended.
    bool operator==(const Grant&) const = default;
  };

  std::string lease = {};
  std::string protects = {};  // Without this prefix, nothing is counted.
  std::vector<Grant> grants = {};
  int write_term = 0;

  [[nodiscard]] bool is_on() const { return !protects.empty(); }
  [[nodiscard]] bool is_protected(const std::string& key) const {
    return is_on() && key.starts_with(protects);
  }

  /// A grant that has ended while it waited counts too, because Campaign succeeds even then.
  [[nodiscard]] int reached_by(ServerId node) const {
    int latest = 0, number = 0;
    for (const Grant& one : grants) {
      if (++number; one.node == node) latest = number;
      if (!one.key.empty()) break;
    }
    return latest;
  }

  void end(const std::string& key) {
    for (Grant& one : grants) {
      if (one.key == key) one.key.clear();
    }
  }

  /// The node has put the key. Returns whether that is a new grant.
  bool begins(ServerId node, const std::string& key) {
    const Grant own{node, key};
    if (!is_on() || is_protected(key) || std::ranges::count(grants, own) > 0 ||
        !(key + "/").starts_with(lease.ends_with('/') ? lease : lease + "/"))
      return false;
    end(key);
    grants.push_back(own);
    return true;
  }
};

}  // namespace scrutineer::stores::etcd
