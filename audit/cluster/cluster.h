// Who is who: the facts of all files, node by node.
//
// A node has several names. Files are called after it, its lines have a number or an address, and
// others call it by yet another name. The names that a node gives itself and the lists of members
// connect them; a file's name counts where nothing else is known. Rotated files of one node are put
// together. A node that others mention and that has no log is still part of the cluster.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "audit/reading/reader.h"

namespace scrutineer::audit {

/// What is known of the clock of a node.
enum class ClockBasis : std::uint8_t {
  agrees,     // nothing speaks against its stamps
  estimated,  // by messages between it and others
  guessed,    // wrong by the order of terms; by how much, nobody can say
};

struct ClusterNode {
  std::string name;
  bool has_log = false;         // with facts; mentions alone do not make one
  bool is_member = true;        // false: no list of members has it
  bool is_nameless = false;     // its lines do not say whose they are, so that it may be any member
  bool has_other_name = false;  // its log is called as those of members are, and no member is
  // Why its lines prove nothing by their order: see `audit/cluster/repairs.h`. Usually
  // empty.
  std::string distrust;
  std::vector<Fact> facts;        // `node` and `peer` are numbers of nodes, from 1
  std::vector<Mention> mentions;  // only their `node` is such a number
  std::vector<std::uint32_t> files;
  Time first = no_time;  // of its log, by its own clock
  Time last = no_time;
  Time resolution = 0;
  Time offset = 0;  // what to add to its stamps to compare them with those of others
  Time doubt = 0;   // how wrong that can be
  ClockBasis clock = ClockBasis::agrees;
};

struct Cluster {
  std::vector<ClusterNode> nodes;  // n2 before n10
  std::vector<Name> numbers;       // of nodes, by their names in the logs; 0 for none
  std::size_t voters = 0;
  bool has_lists = false;           // some line says who the members are
  std::map<Hearsay, Time> hearsay;  // as in `Logs`, with numbers of nodes
  std::vector<Fact> strays;         // lines that name another node than all others of their file
  std::string confusion;            // why nobody can say whose lines these are; usually empty

  [[nodiscard]] const ClusterNode& node(Name number) const { return nodes[number - 1]; }
  /// Whether its vote counts.
  [[nodiscard]] bool can_vote(Name number) const {
    return node(number).is_member || node(number).is_nameless;
  }
  [[nodiscard]] Time common_time(const Fact& fact) const {
    return fact.time == no_time ? no_time : fact.time + node(fact.node).offset;
  }
  [[nodiscard]] std::size_t quorum() const { return voters / 2 + 1; }
  /// How many votes a server needed at some time (by the common clock), as far as lines tell: as it
  /// says itself (`needed`), or of `members`, which its last list has, though it may have heard of
  /// others since; 0 for no line. If no line tells, that of any two if some other server is there.
  [[nodiscard]] std::size_t quorum_then(std::size_t members, std::int32_t needed, Time then) const;
};

/// Consumes the facts of `logs`.
[[nodiscard]] Cluster find_cluster(Logs& logs);

/// "n1" for "logs/n1.log.2.gz".
[[nodiscard]] std::string stem_of(const std::string& path);

/// 2 for "logs/n1.log.2.gz"; 0 where no number says how old the file is.
[[nodiscard]] int rotation_of(const std::string& path);

/// Whether both are in one folder, and their names differ by a number or time of rotation only.
[[nodiscard]] bool are_rotated(const std::string& path, const std::string& other);

/// A text that speaks of n1, n2, ... with the names that the logs have.
[[nodiscard]] std::string with_names(const Cluster& cluster, const std::string& text);

/// Whether `a` comes before `b`, numbers in them by their value.
[[nodiscard]] bool is_before_by_number(const std::string& a, const std::string& b);

// -------------------------------------------------------------------------------------------------
// A server that was removed, emptied and added again under its old name, as a new volume of a
// container is. It is another server by Raft, which owes nothing to the votes of the old one.
//
// The others tell: between its last line and its new start some list of members lacked it. Without
// that, a server that begins with nothing has lost its store, which is no excuse.

/// Sets `Fact::is_new_server`. REQUIRES: clocks are compared.
void find_new_servers(const Logs& logs, Cluster& cluster);

/// The lines with which all servers start in one earlier term after all of them had stopped, as
/// after a restore from a snapshot; usually empty. REQUIRES: clocks are compared.
[[nodiscard]] std::vector<Place> common_fresh_start(const Cluster& cluster);

}  // namespace scrutineer::audit
