// What all runs of a simulation share: the program, and what the user's settings allow.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "checks/subject/simulator.h"
#include "programs/checked_program.h"
#include "programs/simulation/cluster/property_watch.h"
#include "programs/simulation/cluster/step.h"

namespace scrutineer::simulation {

using kit::Fault;
using FaultCounts = kit::ByFault<int>;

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

  std::vector<WatchedProperty> watched;
  bool asks_recovery = false;
  bool asks_last_reads = false;
  /// Each cluster gets new processes, because used ones seem to remember earlier runs. This changes
  /// only while no run is under way.
  bool needs_new_processes = false;

  /// Counts the nodes and the store.
  [[nodiscard]] std::size_t parties() const { return at(servers) + (is_lease ? 1 : 0); }
  [[nodiscard]] double seconds(Time time) const;
  /// Returns a text such as "1.2 s".
  [[nodiscard]] std::string text_of(Time time) const;
};

}  // namespace scrutineer::simulation
