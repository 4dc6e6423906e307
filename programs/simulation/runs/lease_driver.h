// Drives the clients of a store. Time passes in ticks, as in a search, so that a simulation stays
// within the same `max_delay`, `max_pause` and `max_drift` as the proofs of the margins.
#pragma once

#include <array>
#include <vector>

#include "programs/simulation/runs/driver.h"
#include "programs/simulation/runs/knowledge.h"

namespace scrutineer::simulation {

/// This class causes no fault: it serves each call at once, and fires each timer on time.
class LeaseDriver : public Driver {
 public:
  using Driver::Driver;

  bool advance(Time end) override;
  bool cause(ServerId i, Trouble trouble) override;
  bool comes_to_timer(ServerId i, Time /*end*/) override {
    return cluster[i].has_due() && clients_[at(i)].paused_until < cluster.now;
  }

 protected:
  /// The fate of one call.
  struct Fate {
    Time served{}, ended{};  // If it is served after its end, it arrives as an orphan.
    bool fails = false;
    bool is_lost = false;  // It never reaches the store.
  };
  struct Client {
    Time paused_until{}, down_until{};
    Time next_input{};  // An input that is not due, such as `begin`, waits until this time.
    int calls_in_tick = 0;
    Trouble trouble = {};  // `cause` sets this and the next members.
    Time troubled_until{}, late_until{};
  };

  bool take(Step step) override;
  void break_calls(ServerId i) override;
  [[nodiscard]] virtual Fate fate_of_call(ServerId i);
  /// Returns false if the bounds forbid the tick.
  virtual bool tick();
  /// Returns whether the node retries without a pause, so that no time would ever pass.
  [[nodiscard]] bool is_spinning(ServerId i) const;

  std::array<Client, servers_max + 1> clients_;

 private:
  void add_call_steps(ServerId i, Steps& ready) const;
  void add_own_steps(ServerId i, Steps& ready) const;

  std::vector<Fate> fates_{cluster.messages.size()};  // Each message has one.
  std::size_t delivered_ = cluster.messages.size();   // Earlier messages to peers have arrived.
};

/// The first half of a lease's run: starts a new cluster, and causes faults within the bounds.
void cause_lease_faults(Cluster& cluster, Time election, std::uint64_t seed,
                        const Avoided& avoided);

/// One fault that outlasts the lease. Many bugs need just that, and random faults seldom make it.
struct Outage {
  enum class Scope : std::uint8_t { leader, follower, all };
  Fault fault;  // In ticks, it is `pause` or `failed_call`.
  Scope scope;
};
/// Starts a new cluster, lets it elect, and causes the outage as far as the bounds allow. Returns
/// the node that it has struck, or with `Scope::all` the leader.
ServerId cause_lease_outage(Cluster& cluster, Time election, std::uint64_t seed, Outage outage);

}  // namespace scrutineer::simulation
