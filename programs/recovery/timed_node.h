// A process of a node program that recovery has to itself. It replays a history, and then speaks
// the requests of real time (`docs/wire.md`). No row keeps these answers.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "checks/recovery/real_node.h"
#include "programs/checked_program.h"

namespace scrutineer::node {

[[nodiscard]] recovery::NodeStatus status_of(const Answer& answer, const Rules& rules);
/// The name of the input by which the open calls to a peer fail: "(refuse n2)".
[[nodiscard]] std::string refusal_of(ServerId peer);

/// Its functions throw kit::Refusal and WorkStopped.
class TimedNode final : public recovery::RealNode {
 public:
  /// The program and the rules must outlive it.
  TimedNode(const CheckedProgram& program, const Rules& rules, const Transition& history);
  TimedNode(const TimedNode&) = delete;
  TimedNode& operator=(const TimedNode&) = delete;
  ~TimedNode() override;

  [[nodiscard]] recovery::Reaction take(const recovery::Stimulus& stimulus) override;
  [[nodiscard]] std::vector<std::string> waits() override;

 private:
  /// Returns the last answer; after the end of the process, one that says so.
  [[nodiscard]] std::string ask(const std::string& request);

  ProcessPool& pool_;
  const Rules& rules_;
  const bool reports_waits_;
  std::unique_ptr<Process> process_;  // null once it has ended, or while it owes an answer
  std::string replays_;               // that go with the first request
};

}  // namespace scrutineer::node
