// Tells the limits of a lease from its bugs, in one simulated run.
//
// Every lease has two leaders after a long enough pause, slow call or clock drift. And a grant that
// goes with a session ends before its node can know. Such an overlap is a limit. Any other one is a
// bug. So is each overlap of a run in which a node breaks a rule of grants: it leads without ever
// having had one, does not stop in time, or takes away the live grant of another node.
//
// A node also counts as a leader at the moment when the store accepts a write that it has sent as
// one.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "programs/simulation/cluster/setup.h"
#include "programs/stores/store.h"

namespace scrutineer::simulation {

class Cluster;

/// A node stops in time if it leads no later than this many leases after the end of its grant.
inline constexpr int leases_to_stop = 3;

class OverlapWatch {
 public:
  struct Bug {
    std::string_view symptom;  // It has no names or numbers, since it identifies the cause.
    std::string sentence;
    bool is_under_any_fault = false;
  };
  static constexpr std::string_view outlasts_lease = "a leader outlasts its lease";

  /// The terms must outlive the watch.
  explicit OverlapWatch(const LeaseTerms& terms) : terms_(terms) {}

  /// Sees the cluster's last step. Returns whether that step has shown the run's first bug.
  bool see(Cluster& cluster);
  /// Returns whether the store says that nobody holds the grant.
  [[nodiscard]] bool is_free() const { return knows_holder_ && holder_ == no_server; }

  std::optional<Bug> bug;
  Time session_overlap{};  // This is the longest overlap that only a lost session explains.

 private:
  struct Node {
    bool has_had_grant = false;
    std::string release = {};  // The node has ended its last grant itself, with this call.
    Time without_grant{};      // This leaves out its pauses, and its waits for the store.
    bool is_waiting = false;
    ServerId displaced_by = no_server;  // That node's write has ended this one's last grant.
  };

  void pass_time(const Cluster& cluster);
  void read_grant(Cluster& cluster);
  void note_write(const Cluster& cluster, ServerId writer, const stores::Grant& written);
  void test_rules(const Cluster& cluster, ServerId i);
  void judge_overlap(const Cluster& cluster);
  [[nodiscard]] bool has_excuse_of_time(const Cluster& cluster, ServerId i) const;

  const LeaseTerms& terms_;
  bool knows_holder_ = terms_.names_holder;
  ServerId holder_ = no_server;
  std::string identity_;
  ServerSet sessions_;
  std::optional<Time> grant_end_;
  std::array<Node, servers_max + 1> nodes_;
  Time now_{};
  std::optional<Time> overlap_since_;
  ServerId newcomer_ = no_server;  // This node's step has begun the overlap.
  bool has_overlapped_ = false;
  std::optional<Bug> broken_rule_;  // A trace needs an overlap too.
};

}  // namespace scrutineer::simulation
