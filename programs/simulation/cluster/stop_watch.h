// Judges the stops of one simulated run. SIGTERM and the operation `stop` are judged alike.
//
// A stop must end, and its node must then neither lead nor hold the lease. Whether it must also end
// the process, or free the lease, follows from what a calm stop does (`Habits`).
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "programs/simulation/cluster/setup.h"

namespace scrutineer::simulation {

class Cluster;

/// Something that a node should have finished by the end of a run.
struct Unfinished {
  std::string_view symptom = {};  // It has no names or numbers, since it identifies the cause.
  std::string sentence = {};
};

class StopWatch {
 public:
  /// The first is called before a step that stops a node, and the second after every step.
  void begin(Cluster& cluster, const Step& step);
  void see(Cluster& cluster);

  /// Returns whether the node lives on after a stop. Other signals to stop count too.
  [[nodiscard]] bool is_stopping(ServerId i) const { return !nodes_[at(i)].input.empty(); }
  [[nodiscard]] bool has_any() const {
    return std::ranges::any_of(nodes_, [](const Stop& one) { return !one.input.empty(); });
  }
  [[nodiscard]] bool is_judged(ServerId i) const;
  /// Both REQUIRE that the node's stop is judged. The second has no symptom once all is done.
  [[nodiscard]] bool has_ended(const Cluster& cluster, ServerId i) const;
  [[nodiscard]] Unfinished unfinished(Cluster& cluster, ServerId i) const;
  /// Returns whether the fate of a stopped node's grant is still open.
  [[nodiscard]] bool awaits_grant() const;

  bool has_sent_release = false, has_freed_lease = false;
  Unfinished left_lease;  // An undisturbed leader has stopped, and has left its grant.
  /// Another stop has left its grant, although all of its own calls have succeeded.
  bool has_left_grant = false;

 private:
  struct Stop {
    std::string input = {};
    Time time{};
  };
  // This follows a stopped node's grant, until it ends or the node starts again.
  struct Holding {
    Stop stop;
    bool is_of_calm_leader = false, was_busy = false;
    bool may_release = false;  // After trouble, a client may fail its next call without sending it.
    bool is_in_write = false, holds = false;
    Time end = Time::max();
  };

  [[nodiscard]] bool follow(Cluster& cluster, ServerId i, Holding& holding);
  void note_left(const Cluster& cluster, ServerId i, const Holding& holding);

  std::array<Stop, servers_max + 1> nodes_;
  std::array<std::optional<Holding>, servers_max + 1> holdings_;
  std::array<Time, servers_max + 1> written_at_{};
  std::set<std::size_t> calls_;  // It has a hash of each request that has reached the store.
  bool is_new_call_ = false;
};

}  // namespace scrutineer::simulation
