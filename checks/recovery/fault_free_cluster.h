// A cluster once the faults have stopped: each message arrives, and nobody crashes. The runs of
// `fault_free_runs.h` decide which timers fire in it.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "checks/recovery/nodes.h"
#include "checks/recovery/run_outcome.h"
#include "explorer/deadline.h"
#include "explorer/walks/random_walk.h"

namespace scrutineer::recovery {

/// Returns the state of the calm stage in which all that was in flight is lost, the links work, and
/// exactly the nodes of `down` are down.
[[nodiscard]] World after_faults(const Nodes& nodes, const World& state_with_faults,
                                 ServerSet down);

/// One thread. Its functions throw what the rules throw, and WorkStopped.
class FaultFreeCluster {
 public:
  /// `begin` comes from `calmed`. With `its_dice`, the links deliver in a random order.
  FaultFreeCluster(const Nodes& its_nodes, const World& begin, const Scenario& its_scenario,
                   std::optional<RandomSource> its_rng, bool explains);

  const Nodes& nodes;
  const Scenario scenario;
  std::vector<ServerId> live;
  std::optional<RandomSource> rng;
  ServerSet heard;  // the nodes that have got a message from the leader of their term
  RunOutcome outcome;
  std::string bound;  // that has forbidden a step

  [[nodiscard]] const World& world() const { return world_; }
  [[nodiscard]] NodeStatus status(ServerId i) const { return status_in(world_, i); }
  [[nodiscard]] NodeStatus status_in(const World& state, ServerId i) const {
    return nodes.status(nodes.fault_free, state.node[at(i)]);
  }
  [[nodiscard]] Goal goal(bool has_commits) const;
  /// True once in so many times; never without dice.
  [[nodiscard]] bool one_in(std::uint64_t times) { return rng && rng->below(times) == 0; }

  /// The inputs of this purpose that the node offers, and that are no faults.
  [[nodiscard]] std::vector<Action> inputs(ServerId i, Purpose purpose) const;
  /// The state after a step, with only the messages that the step sends.
  [[nodiscard]] std::optional<World> peek(const Action& step) const;
  /// Returns whether the step was possible.
  bool take(const Action& step);
  /// Notes the bound that forbids the step, if that is the only obstacle.
  void note_bound(const Action& step);

  /// Delivers the messages, and what these bring about.
  void drain();
  /// Starts the node again if it has exited, and does all that cannot wait.
  void take_urgent_steps(ServerId i);
  /// A connection that loses a message breaks, so each run begins with this.
  void break_calls();
  /// Ends the calls to nodes that are down: they fail, or only their deadlines pass.
  void end_calls();
  /// Adds the sentences on the nodes, if the run tells.
  [[nodiscard]] RunOutcome end(std::string span) &&;

 private:
  void adopt(World next);
  void refuse(ServerId i, ServerSet peers);
  [[nodiscard]] kit::Value next_message();
  void deliver(kit::Value message);

  const kit::Machine& machine_;
  const bool explains_;
  World world_;  // without messages
  std::deque<kit::Value> in_flight_;
  std::vector<kit::Value> deferred_;  // their receivers could not take them yet
};

}  // namespace scrutineer::recovery
