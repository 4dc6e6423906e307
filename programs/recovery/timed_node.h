// Runs one node of a node program with real timers, in a process of its own. It replays the node's
// history, and then sends the real-time requests of `docs/wire.md`. The answers are not cached.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "checks/recovery/real_node.h"
#include "programs/checked_program.h"

namespace scrutineer::node {

[[nodiscard]] recovery::NodeStatus status_of(const Answer& answer, const Rules& rules);
/// Returns the name of the input that fails all open calls to a peer: "(refuse n2)".
[[nodiscard]] std::string refusal_of(ServerId peer);

/// The functions throw kit::Refusal and WorkStopped.
class TimedNode final : public recovery::RealNode {
 public:
  /// The program and the rules must outlive the node.
  TimedNode(const CheckedProgram& program, const Rules& rules, const Transition& history);
  TimedNode(const TimedNode&) = delete;
  TimedNode& operator=(const TimedNode&) = delete;
  ~TimedNode() override;

  [[nodiscard]] recovery::Reaction take(const recovery::Stimulus& stimulus) override;
  [[nodiscard]] std::vector<std::string> waits() override;

 private:
  /// Returns the answer to the request. If the process ends instead, returns a `bound` that says
  /// so.
  [[nodiscard]] std::string ask(const std::string& request);

  ProcessPool& pool_;
  const Rules& rules_;
  const bool reports_waits_;
  // The pointer is null after the process has ended, and during a request.
  std::unique_ptr<Process> process_;
  std::string replays_;  // These requests of the history are sent before the first new one.
};

}  // namespace scrutineer::node
