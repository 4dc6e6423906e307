// What a sample of recovery has found out so far. `checks/recovery/sampling.h` has the idea.
//
// A sample may have to begin again, and a sweep takes it up a second time. It then goes on from its
// tally, and examines no situation twice.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/servers.h"

namespace scrutineer::recovery {

/// How far a cluster has come. Each goal includes the ones before it.
enum class Goal : std::uint8_t {
  nothing,
  somebody,  // a live node leads
  majority,  // and a majority follows it in its term
  all,       // all live nodes follow it, and have committed what it has
  steady,    // and it stays
};

/// Who stays down once the faults have stopped.
struct Scenario {
  ServerSet down = {};
  bool is_silent = false;  // calls to these nodes get no answer, and do not fail either

  bool operator==(const Scenario&) const = default;
};

/// What one kind of run has to reach.
struct Demand {
  Goal goal = Goal::steady;
  bool has_commits = true;  // followers have to learn what is committed
};

/// Recovery demands only what the same nodes achieve without any fault.
struct Demands {
  Demand fault_free = {};
  Demand real = {Goal::nothing};  // with real timers; nothing if there are no such runs
  /// How long an election takes with real timers. The spans of such runs are multiples of it.
  std::chrono::microseconds election{};
  std::vector<ServerSet> minorities = {};  // that may stay down
  std::vector<std::string> notes = {};     // on what is not demanded

  [[nodiscard]] bool has_real_time() const { return real.goal > Goal::nothing; }
  [[nodiscard]] bool is_empty() const {
    return fault_free.goal == Goal::nothing && !has_real_time();
  }
};

struct Tally {
  std::uint64_t situations = 0;          // that have no finding, in the order of their walks
  std::uint64_t undecided = 0;           // of them
  std::string inconclusive_reason = {};  // about the first undecided one
  std::optional<Demands> demands = {};
};

}  // namespace scrutineer::recovery
