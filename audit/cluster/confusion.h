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

// -------------------------------------------------------------------------------------------------
// Which names servers have, in their lines and by their logs, and whether members have these.
//
// If one log and one member are left over, they are the same server, unless the log has a name of
// the kind that the others are members by: n4.log beside n2.log and n3.log is not that of n1.

class NamesInUse {
 public:
  /// `known`: by name, its node from 1, or 0. `main`: the name that most lines of a file have, by
  /// file.
  NamesInUse(const Logs& logs, const std::vector<Member>& members,
             const std::vector<ClusterNode>& nodes, const std::vector<std::size_t>& known,
             const std::vector<Name>& main);

  /// Whether the lines of a node, from 1, have a name for it that no member has, while those of
  /// others have names of members.
  [[nodiscard]] bool says_other(std::size_t node) const;
  /// The same of the name of its log.
  [[nodiscard]] bool is_called_otherwise(std::size_t node) const;

 private:
  enum class Use : std::uint8_t { none, other, listed };
  std::vector<Use> in_lines_, of_log_;  // by node
};

}  // namespace scrutineer::audit
