// Measures what the code does without faults. That gives all other runs their unit of time, and
// recovery demands no more than the code achieves here.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "programs/simulation/runs/call_sites.h"
#include "programs/simulation/runs/driver.h"

namespace scrutineer::simulation {

/// What the leaders have done during some time without new faults.
struct Tenure {
  int losses = 0;  // A leader has lost its office this many times.
  Time last_loss{};
  Time time_in_office{};  // This is the sum over the leaders that have lost their office.
  int heartbeats = 0;     // One leader has sent messages at this many timers.
  bool is_heard = false;  // A leader has sent something, long after its election.
  /// The first step after which a node has left a leader's side, or the leader has resigned.
  std::optional<std::size_t> first_defection = {};
};
/// Runs for `span` elections, or until `is_enough`.
Tenure watch_leaders(
    Driver& driver, int span, const std::function<bool()>& is_enough = [] { return false; });

/// The times after a leader is lost. Each is empty if the event has not come.
struct Failover {
  std::optional<Time> replacement = {}, resignation = {};
};

struct Baseline {
  std::string obstacle = {};            // If set, this says why nobody is elected.
  bool is_refused = false;              // That obstacle is a refusal.
  bool may_list_three = true;           // See `Tally`.
  Time election{};                      // The code needs this long to replace a leader.
  std::vector<Time> replacements = {};  // Crashed leaders got a successor after these times.
  std::optional<Time> vacancy = {};     // A crashed leader still had no successor after this long.
  recovery::Demand demand = {recovery::Goal::nothing};
  bool has_heartbeats = false;
  ServerSet outsiders = {};  // No leader ever takes these nodes for members.
  /// If leaders keep losing their office, this is their mean time in it.
  std::optional<Time> short_tenure = {};
  /// If a leader that is cut off does not resign, it was watched for this long.
  std::optional<Time> lone_tenure = {};
  std::vector<Failover> failovers = {};
  Habits habits = {};
  std::vector<std::string> threads_after_stop = {};  // They still wait after the operation `stop`.
  std::optional<bool> elects_alone = {}, survives_lost_call = {};
  Time longest_timer{};
  std::vector<SiteFault> site_faults = {};
  std::optional<LeaseTerms> terms = {};  // These complete the terms of the setup, if it has any.

  [[nodiscard]] bool resigns() const;
  /// Returns the warning about leaders that keep losing their office, or "".
  [[nodiscard]] std::string tenure_warning(const Setup& setup) const;
};

/// Leaders "keep losing their office" if they do so in each of this many runs of `long_span`.
inline constexpr int long_runs = 3;
inline constexpr int long_span = 50;

/// Runs that only test invariants need no more than the time of an election.
enum class Measure : std::uint8_t { all, election };
/// Throws what a cluster throws.
[[nodiscard]] Baseline measure_baseline(const Setup& setup, const Deadline& deadline,
                                        Measure measure = Measure::all);

/// Waits until all nodes have joined the cluster, or until it is clear that some never will.
void await_members(Driver& driver);

/// Returns the node that leads alone, after a while; or else `no_server`.
[[nodiscard]] ServerId await_single_leader(Driver& driver);

/// Waits for a leader, and then takes it down or cuts it off.
[[nodiscard]] Failover measure_failover(Driver& driver, bool cuts_off);

}  // namespace scrutineer::simulation
