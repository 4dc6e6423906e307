// Logs of which nobody can say whose lines they are: those of several servers in one file, or of
// several clusters. Taken for one server or one cluster, they would break rules, or hide that they
// do.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "audit/cluster/cluster.h"

namespace scrutineer::audit {

/// No cluster has more.
inline constexpr std::size_t believed_servers_max = 200;

/// Who is who, as far as it was found out.
struct Identities {
  const std::vector<std::size_t>& known;  // by name: a node from 1; 0 for none
  const std::vector<bool>& is_shared;     // by file: its lines say whose they are
  std::function<std::size_t(std::uint32_t file)> node_of_file;  // from 0
};

/// What keeps these logs from being judged, and what would be accepted; usually empty.
[[nodiscard]] std::string confusion_in(const Logs& logs, const Cluster& cluster,
                                       const Identities& who);

}  // namespace scrutineer::audit
