// The goals and the running totals of a sample of recovery (see `checks/recovery/sampling.h`).
//
// A sample may have to start again, and a sweep samples twice. The later sample continues from the
// tally of the earlier one, so it examines no situation twice.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/servers.h"

namespace scrutineer::recovery {

/// How far a cluster has recovered. Each goal includes the goals before it.
enum class Goal : std::uint8_t {
  nothing,
  somebody,  // a live node leads
  majority,  // a majority follows that leader in its term
  all,       // all live nodes follow the leader, and have committed its entries
  steady,    // the leader stays in office
};

/// Says which nodes stay down after the faults have stopped.
struct Scenario {
  ServerSet down = {};
  bool is_silent = false;  // calls to these nodes get no answer, and do not fail either

  bool operator==(const Scenario&) const = default;
  /// REQUIRES: a node is down.
  [[nodiscard]] const char* need() const {
    return is_silent ? "a silent node" : "a node that stays down";
  }
};

/// What one kind of run has to reach.
struct Demand {
  Goal goal = Goal::steady;
  bool has_commits = true;  // followers have to learn what is committed
  /// If leaders never send anything, two of them cannot learn of each other.
  bool wants_one_leader = false;
};

/// Recovery demands only what the same nodes achieve without any fault.
struct Demands {
  Demand fault_free = {};
  std::vector<ServerSet> minorities = {};  // the sets of nodes that may stay down
  std::vector<std::string> notes = {};     // they tell the user which goals were dropped, and why

  [[nodiscard]] bool is_empty() const { return fault_free.goal == Goal::nothing; }
};

struct Tally {
  std::uint64_t situations = 0;          // how many situations were examined without a finding
  std::uint64_t undecided = 0;           // how many of these situations were inconclusive
  std::string inconclusive_reason = {};  // why the first undecided situation was inconclusive
  std::optional<Demands> demands = {};

  /// Returns whether no node leads even without faults, so that there is nothing to demand.
  [[nodiscard]] bool is_vacuous() const { return demands && demands->is_empty(); }
  /// Returns whether at least half of the situations are undecided.
  [[nodiscard]] bool is_inconclusive() const {
    return undecided > 0 && 2 * undecided >= situations;
  }
};

}  // namespace scrutineer::recovery
