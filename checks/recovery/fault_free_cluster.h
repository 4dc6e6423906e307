// Simulates a cluster after the faults have stopped: every message arrives, and no node crashes.
// The runs in `fault_free_runs.h` decide which timers fire.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "checks/recovery/nodes.h"
#include "checks/recovery/run_outcome.h"
#include "explorer/deadline.h"
#include "explorer/walks/random_walk.h"

namespace scrutineer::recovery {

/// Converts a state of a walk into the first state of a fault-free run. All messages in flight are
/// lost, all links work, and exactly the nodes in `down` are down.
[[nodiscard]] World after_faults(const Nodes& nodes, const World& state_with_faults,
                                 ServerSet down);

/// Not thread-safe. The functions throw WorkStopped, and pass on exceptions from the rules.
class FaultFreeCluster {
 public:
  /// `begin` must come from `after_faults`. With `its_rng`, the links deliver in a random order.
  FaultFreeCluster(const Nodes& its_nodes, const World& begin, const Scenario& its_scenario,
                   std::optional<RandomSource> its_rng, bool explains);

  const Nodes& nodes;
  const Scenario scenario;
  std::vector<ServerId> live;
  std::optional<RandomSource> rng;
  ServerSet heard;  // These nodes have got a message from the leader of their term.
  RunOutcome outcome;
  std::string bound;  // If bounds have forbidden a step, this names the first one.

  [[nodiscard]] const World& world() const { return world_; }
  [[nodiscard]] NodeStatus status(ServerId i) const { return status_in(world_, i); }
  [[nodiscard]] NodeStatus status_in(const World& state, ServerId i) const {
    return nodes.status(nodes.fault_free, state.node[at(i)]);
  }
  [[nodiscard]] Goal goal(bool has_commits) const;
  [[nodiscard]] bool has_two_leaders() const {
    return std::ranges::count_if(live, [&](ServerId i) { return status(i).leads(); }) > 1;
  }
  /// Returns true with a probability of 1/times, and always false in a deterministic run.
  [[nodiscard]] bool one_in(std::uint64_t times) { return rng && rng->below(times) == 0; }

  /// Returns the inputs with this purpose that node `i` offers now, except for faults.
  [[nodiscard]] std::vector<Action> inputs(ServerId i, Purpose purpose) const;
  /// Returns the state after a step, without taking it. That state holds only the new messages.
  [[nodiscard]] std::optional<World> peek(const Action& step) const;
  /// Returns whether the step was possible.
  bool take(const Action& step);
  /// Sets `bound` if nothing but a bound forbids the step.
  void note_bound(const Action& step);

  /// Delivers the messages in flight, and the messages that their receivers send in turn.
  void drain();
  /// Restarts node `i` if it has exited, and then takes its replies, preempted threads and due
  /// timers.
  void take_urgent_steps(ServerId i);
  /// Fails all open calls. Each run begins with this, because a connection that loses a message
  /// breaks.
  void break_calls();
  /// Fails the open calls if a node is down, and lets their deadlines pass.
  void end_calls();
  /// Returns the outcome. With `explains`, it has one sentence about each live node.
  [[nodiscard]] RunOutcome end(std::string span) &&;

 private:
  void adopt(World next);
  void fail_calls(ServerId i);
  [[nodiscard]] kit::Value next_message();
  void deliver(kit::Value message);

  const kit::Machine& machine_;
  const bool explains_;
  World world_;  // The world's messages are kept in `in_flight_` instead.
  std::deque<kit::Value> in_flight_;
  std::vector<kit::Value> deferred_;  // The receivers could not take these messages yet.
};

}  // namespace scrutineer::recovery
