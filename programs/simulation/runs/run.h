// One whole run: faults, and then recovery.
#pragma once

#include <optional>
#include <vector>

#include "programs/simulation/runs/baseline.h"
#include "programs/simulation/runs/knowledge.h"
#include "programs/simulation/runs/last_reads.h"
#include "programs/simulation/runs/recovery.h"
#include "programs/simulation/runs/warnings.h"

namespace scrutineer::simulation {

struct RunRecord {
  std::uint64_t events = 0, elections = 0, leader_changes = 0;
  Time time{};
  FaultCounts faults;
  node::BlockSets blocks;
  std::string void_reason;
  bool is_refused = false;  // See `Cluster::is_refused`.
  std::string panic;        // It names the node, and has the first line of its message.
  std::vector<Violation> violations;
  std::vector<std::size_t> witnessed;
  Observations observations;
  Failover failover;
  Time session_overlap{};                  // See `OverlapWatch`.
  bool has_listener = false;               // A node listens for a signal.
  std::map<std::string, bool> operations;  // The nodes offer these. It says which were called.
  std::set<std::uint64_t> shapes;          // See `Knowledge::shapes`.

  std::uint64_t writes = 0, reads = 0;  // These operations of clients have succeeded.
  node::Trials trials;
  bool has_read_after_overwrite = false;  // A read has succeeded after two acknowledged writes.
  std::optional<LastReads::Result> last_reads;

  std::optional<Recovery> recovery;
  Conditions conditions;
  std::size_t steps_with_faults = 0;
  Steps steps;  // Only a run with a violation or without recovery keeps its steps.
};

/// The arguments decide the result. Throws what a cluster throws.
[[nodiscard]] RunRecord take_run(const Setup& setup, const Baseline& baseline,
                                 const Knowledge& known, std::uint64_t seed, std::uint64_t number,
                                 const Deadline& deadline);

}  // namespace scrutineer::simulation
