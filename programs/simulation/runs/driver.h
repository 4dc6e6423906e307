// A driver chooses the steps of a cluster as time passes. Peers have one kind of driver
// (`peer_driver.h`), and leases another (`lease_driver.h`).
#pragma once

#include <functional>
#include <memory>

#include "programs/simulation/cluster/cluster.h"
#include "programs/simulation/runs/chance.h"
#include "programs/simulation/runs/conditions.h"

namespace scrutineer::simulation {

/// The cluster must outlive the driver. The functions throw what the cluster throws.
class Driver {
 public:
  /// `its_election` is the time that the code needs to replace a leader.
  Driver(Cluster& its_cluster, Time its_election, std::uint64_t seed)
      : cluster(its_cluster), election(its_election), chance(seed) {}
  Driver(const Driver&) = delete;
  Driver& operator=(const Driver&) = delete;
  virtual ~Driver() = default;

  /// Starts the store and all nodes for the first time.
  void start_all();
  /// Loses all that is in flight, and lets the open calls fail. Preempted threads go on, and nodes
  /// restart. Then only the conditions last.
  void end_faults(const Conditions& conditions);
  /// Adds the conditions to a cluster without faults.
  virtual void impose(const Conditions& conditions);
  /// Ends each node that shows the role `exited`, so that it restarts as after a crash. With
  /// `is_grace_over`, it also ends the nodes that are still up after a stop, unless they are
  /// spared.
  void restart_exited(bool is_grace_over = false, ServerSet spared = {});
  /// Takes at most one step before `end`. Returns false if the time or the run is over.
  virtual bool advance(Time end) = 0;
  /// Advances for this long, until the condition is met. Returns whether it is.
  bool run_until(Time span, FunctionRef<bool()> is_met);
  void run_for(Time span) {
    (void)run_until(span, [] { return false; });
  }
  /// Only a lease has these two. The first returns whether the bounds allow the trouble. The second
  /// returns whether a timer of the node is about to fire before `end`, and goes to that moment.
  virtual bool cause(ServerId /*i*/, Trouble /*trouble*/) { return false; }
  virtual bool comes_to_timer(ServerId /*i*/, Time /*end*/) { return false; }
  /// Returns whether a lease's run may have more steps. However often the nodes poll, it gets the
  /// steps for this many elections. A planned outage shows nothing unless it reaches its end.
  [[nodiscard]] bool may_go_on(int elections = elections_of_plan) const;
  static constexpr int elections_of_plan = 8, elections_of_random_run = 3;
  /// Gives the node this input, signal or operation, if it offers it and the bounds allow it.
  bool give(ServerId i, std::string input) {
    return take({.kind = Step::Kind::input, .node = i, .input = std::move(input)});
  }
  void crash(ServerId i);
  /// Gives a client's write to this node, if it takes one.
  bool write(ServerId i) { return give(i, "write"); }
  /// Lets a client read at this node, if it takes one. See `last_reads.h` for `is_last`.
  bool read(ServerId i, bool is_last) {
    return take({is_last ? Step::Kind::last_get : Step::Kind::get, i});
  }

  [[nodiscard]] const Conditions& conditions() const { return conditions_; }

  Cluster& cluster;
  const Setup& setup = cluster.setup;
  const Time election;
  Chance chance;
  bool is_fault_free = false;          // Only `fault_free_driver` sets this.
  std::function<void(Step&)> prepare;  // If set, it may add a twist to each step.

 protected:
  /// Takes a step now, if it is possible.
  virtual bool take(Step step);
  /// Lets the open calls of this node fail, except for calls to silent nodes.
  virtual void break_calls(ServerId i) = 0;

  /// Returns whether this run may still have the fault. `spend` also counts it.
  [[nodiscard]] bool may(Fault fault) const { return cluster.faults[fault] < faults_max_[fault]; }
  bool spend(Fault fault) { return may(fault) && ++cluster.faults[fault] > 0; }
  /// Adds a failed write or dial to the step, with these chances in percent.
  void add_failure(Step& step, int of_write, int of_dial);
  void send_signal(ServerId i);
  [[nodiscard]] ServerId any_node() { return 1 + chance.below(setup.servers); }
  /// Returns a leader with this chance in percent, and otherwise any node.
  [[nodiscard]] ServerId likely_leader(int odds);

  FaultCounts faults_max_ = setup.faults_max;

 private:
  Conditions conditions_;
};

/// Returns a driver that causes no fault by itself. The cluster may have taken steps already.
[[nodiscard]] std::unique_ptr<Driver> fault_free_driver(Cluster& cluster, Time election,
                                                        std::uint64_t seed);

/// Counts the faults that the steps themselves show, unlike a partition or a slow clock.
[[nodiscard]] FaultCounts faults_in(const Cluster& cluster);

}  // namespace scrutineer::simulation
