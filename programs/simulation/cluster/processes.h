// The processes of one simulated cluster: one for each node, and one for the store.
//
// Rejected: all nodes in one process, which would swap the globals at each step. That saves no
// round trip, and each runtime would need its own way to do it.
#pragma once

#include <array>
#include <memory>
#include <string>

#include "programs/cache/coverage.h"
#include "programs/simulation/cluster/setup.h"

namespace scrutineer::simulation {

/// Says what the answers are for.
enum class Use : std::uint8_t {
  run,
  explanation,   // The answers have notes.
  confirmation,  // They have notes, and come from new processes.
};

/// Borrows its processes from the pool. The functions throw kit::Refusal and WorkStopped.
class Processes {
 public:
  Processes(const Setup& setup, Use use);
  Processes(const Processes&) = delete;
  Processes& operator=(const Processes&) = delete;
  ~Processes();

  /// Sends `count` lines, and returns the last answer. If the process dies or hangs, the answer is
  /// a panic that says so.
  [[nodiscard]] std::string ask(ServerId party, std::string_view lines, std::size_t count = 1);
  /// Returns what the party has logged since the last call.
  [[nodiscard]] std::string take_log(ServerId party);
  /// Returns the blocks that have run in these processes since anybody last asked.
  node::BlockSets take_blocks();
  [[nodiscard]] bool has_lost_one() const { return has_lost_one_; }
  [[nodiscard]] bool are_new() const { return are_new_; }

 private:
  const Setup& setup_;
  const Use use_;
  const bool are_new_;
  std::array<std::unique_ptr<node::Process>, servers_max + 1> all_;
  bool has_lost_one_ = false;
  std::string last_log_;  // The lost process has left this log.
};

}  // namespace scrutineer::simulation
