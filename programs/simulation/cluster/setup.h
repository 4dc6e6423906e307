// What all runs of a simulation share: the program, and what the user's settings allow.
#pragma once

#include <climits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checks/subject/simulator.h"
#include "programs/checked_program.h"
#include "programs/simulation/cluster/property_watch.h"
#include "programs/simulation/cluster/step.h"

namespace scrutineer::simulation {

using kit::Fault;
using FaultCounts = kit::ByFault<int>;
/// Only the faults of time have a length.
using Lengths = kit::ByFault<Time>;

/// A simulation that allows the limits of a lease lets no clock lose more ticks than this.
inline constexpr int drift_max = 255;

/// What tells the limits of a lease from its bugs (`overlap_watch.h`).
struct LeaseTerms {
  Lengths demanded = {};  // The lease has to survive this much.
  /// A call that would get its answer later than this fails instead, however long it hangs.
  Time slowest_call = Time::max();

  // ---- a run without faults shows these members

  Time length{};
  bool names_holder = false;  // The store knows who holds the grant.
  bool goes_with_session = false;

  /// A call that takes longer than this is slow.
  [[nodiscard]] Time usual_call() const {
    return std::min<Time>(length / 20, std::chrono::seconds(1));
  }
};

/// What the code does in runs without faults. Other runs demand as much, and no more.
struct Habits {
  struct Stop {
    bool ends_process = false;  // The process exits, or tries to and hangs.
    bool sends_release = false, frees_lease = false;
  };
  /// Each leader runs a function that the adapter names as the leader's work.
  struct Work {
    Time delay{};  // It begins at most this long after its election.
    bool repeats = false, stays = false;
  };

  /// At these lines, a lease's leader waits for a timer. No standby does, nor a leader that has
  /// calmly lost its lease. So a node that stays at one of them still does the leader's work.
  std::set<std::string> leaders_work = {};
  std::optional<Work> work = {};
  std::map<std::string, Stop> stops = {};  // The key is the input that stops a node.
  bool takes_writes = false;               // The input `write` adds an entry to the leader's log.
  std::uint64_t steps_of_election = 0;  // A lease takes so many steps in the time of an election.
};

/// Runs only read it, so any number of threads may share it.
struct Setup {
  /// The program must outlive the setup.
  Setup(node::CheckedProgram& its_program, const Settings& its_values, const Request& request);

  node::CheckedProgram& program;
  Settings values;
  std::string hello;
  kit::Bounds bounds;
  int servers = bounds.servers;
  bool is_lease = program.environment().has_service();
  /// The lease's clients run whole, on real timers. A stored run in ticks switches this off.
  bool has_sockets = program.environment().has_sockets;
  std::string greeting;  // This is the answer to `hello`.
  bool speaks_of_clients = program.dialect_for(servers).has_clients;
  node::CallBounds call_bounds;
  /// Both have a slot for each possible name of a call. The second ignores the bounds on time.
  node::CallRules calls, unbounded_calls;

  FaultCounts faults_max;  // These limits apply to each run.
  std::map<std::string, int> inputs_max;
  std::uint64_t term_max = UINT64_MAX, entries_max = UINT64_MAX, depth_max;
  Time time_max = Time::max();
  int slowdown_max = 1;
  std::size_t puts_max = SIZE_MAX, gets_max = SIZE_MAX;

  Lengths longest;  // The user's bounds allow faults of time of these lengths.
  Habits habits;
  std::optional<LeaseTerms> terms;  // Only a simulation that allows the limits of a lease has them.

  std::vector<WatchedProperty> watched;
  std::optional<std::size_t> overlap_property;  // This is the index of `single_leader` there.
  bool has_users_property = false;              // It may read any view.
  bool reads_store = false;                     // A watched property reads the store's view.
  bool asks_recovery = false;
  bool asks_last_reads = false;
  /// Each cluster gets new processes, because used ones seem to remember earlier runs. This changes
  /// only while no run is under way.
  bool needs_new_processes = false;

  /// Returns a setup with these demands, and without the user's bounds on time.
  [[nodiscard]] Setup demanding(const Lengths& lengths) const;

  /// Counts the nodes and the store.
  [[nodiscard]] std::size_t parties() const { return at(servers) + (is_lease ? 1 : 0); }
  /// Returns the length of a lease's tick on the cluster's clock.
  [[nodiscard]] Time tick() const { return has_sockets ? real_tick_ : tick_time; }
  /// Unless the user bounds broken connections by themselves, each counts as a failed call.
  [[nodiscard]] bool counts_breaks_alone() const {
    return faults_max[Fault::broken_connection] < INT_MAX;
  }
  [[nodiscard]] bool has_ticks() const { return is_lease && !has_sockets; }
  [[nodiscard]] double seconds(Time time) const;
  [[nodiscard]] Time time_of(double seconds) const;
  /// Returns a text such as "1.2 s".
  [[nodiscard]] std::string text_of(Time time) const;

 private:
  void allow_limits(const Request& request);
  void take_call_bounds();

  Time real_tick_;
};

}  // namespace scrutineer::simulation
