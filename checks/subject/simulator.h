// A simulation of real code, as commands, sweeps and suites see it: many short runs with real
// timers and random faults. It finds deep bugs, and proves nothing. `programs/simulation/` has the
// implementation.
#pragma once

#include <array>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checks/subject/cause.h"
#include "checks/subject/outcome.h"
#include "explorer/deadline.h"
#include "properties/liveness.h"

namespace scrutineer::simulation {

/// Good behaviour that no property demands. A gate demands it once the code has shown it.
struct Achievement {
  std::string_view name;  // A suite lists it under `keeps`.
  std::string_view loss;  // This sentence says that the code lacks it.
};
inline constexpr Achievement steady_leader = {"steady_leader",
                                              "leaders no longer stay in office without faults"};
inline constexpr Achievement cut_off_leader_resigns = {
    "cut_off_leader_resigns", "a leader that is cut off no longer resigns"};
inline constexpr Achievement one_node_elects = {"one_node_elects",
                                                "a cluster of one node no longer elects it"};
inline constexpr Achievement survives_lost_call = {
    "survives_lost_call", "one call without an answer now deposes a leader"};
inline constexpr Achievement only_leaders_write = {"only_leaders_write",
                                                   "a node that has never led now writes"};
inline constexpr Achievement no_busy_loop = {"no_busy_loop",
                                             "a node now calls the store without a pause"};
inline constexpr Achievement stop_frees_lease = {"stop_frees_lease",
                                                 "a stop no longer always frees the lease"};
inline constexpr Achievement stop_ends_threads = {"stop_ends_threads",
                                                  "a stop now leaves threads behind"};
inline constexpr Achievement followers_name_leader = {"followers_name_leader",
                                                      "a follower now names a wrong leader"};
inline constexpr Achievement only_members_stand = {
    "only_members_stand", "a node that is no member now stands for election"};
inline constexpr std::array achievements = {
    &steady_leader,      &cut_off_leader_resigns, &one_node_elects,       &no_busy_loop,
    &stop_frees_lease,   &stop_ends_threads,      &followers_name_leader, &only_members_stand,
    &survives_lost_call, &only_leaders_write};

/// A figure of a lease, which a sweep measures and a gate keeps.
struct Figure {
  enum class Kind : std::uint8_t { margin, time, count };

  std::string_view name;  // A suite has this key under `margins` or `measured`.
  Kind kind;
  std::string_view words;  // Only a margin has no {} here for the value.

  /// REQUIRES: it is no margin.
  [[nodiscard]] std::string text_with(double value) const;
};
/// Any lease has two leaders if one of these faults lasts long enough. Its margin is the longest
/// one that it survives. The first figures have the same order.
inline constexpr std::array faults_of_time = {kit::Fault::slow_call, kit::Fault::pause,
                                              kit::Fault::slow_clock};
inline constexpr auto figure_rows = std::to_array<Figure>({
    {"slow_calls", Figure::Kind::margin, "slow calls"},
    {"pauses", Figure::Kind::margin, "pauses"},
    {"clock_drift", Figure::Kind::margin, "clock drift"},
    {"failover", Figure::Kind::time, "a lost leader is replaced within {}"},
    {"failover_after_stop", Figure::Kind::time, "a leader that is stopped is replaced within {}"},
    {"stop", Figure::Kind::time, "a stop takes up to {}"},
    {"stop_in_outage", Figure::Kind::time, "while the store is silent, a stop takes up to {}"},
    {"overlap_after_loss", Figure::Kind::time,
     "if the store loses the lease, two nodes lead for up to {}"},
    {"overlap", Figure::Kind::time, "two nodes lead for up to {}"},
    {"calls_a_minute", Figure::Kind::count, "the nodes call the store {} times a minute"},
    {"leaked_threads", Figure::Kind::count, "each term of a leader leaves {} more threads behind"},
});
/// The key is the name of a figure. Times are in seconds.
using Figures = std::map<std::string_view, double>;

/// A suite takes this many runs by default.
inline constexpr std::uint64_t usual_runs = 500;
/// A sweep passes only after this many runs.
inline constexpr std::uint64_t runs_of_pass = 200;

/// The part of a check that only a simulation reads.
struct Request {
  std::uint64_t seed = usual_seed;
  std::uint64_t runs = usual_runs;
  std::uint64_t depth_max = 1000;  // The faults of a run end after this many steps.
  /// The user has set these keys. A simulation ignores the defaults of the bounds on faults, terms
  /// and entries, which only serve to keep a search small.
  std::set<std::string> given_keys = {};
  std::set<std::string_view> keeps = {};  // The code must have these achievements.
  /// The user has given these bounds on time in seconds, which need not be whole ticks.
  std::map<std::string, std::chrono::microseconds> given_times = {};
  /// A lease meets slow calls, pauses and slow clocks of any length that the user has not bounded.
  /// An overlap is then a violation only if none of them, and no lost session, explains it.
  bool allows_limits = false;
  bool seeks_margins = false;  // It measures the margins, and not just tests the kept ones.
  Figures kept = {};           // The code must not be much worse than this.
  std::set<std::string> accepted = {};  // The causes of these names are not reported.
};

/// Returns a text such as "0.42 s" or "3.1 h".
[[nodiscard]] std::string simulated_time_text(double seconds);

/// Measured times, in seconds.
class Durations {
 public:
  void add(double seconds);
  [[nodiscard]] std::uint64_t count() const { return count_; }
  /// Both REQUIRE a measurement. The median comes from the first thousand.
  [[nodiscard]] double median() const;
  [[nodiscard]] double worst() const { return worst_; }
  /// Returns the first thousand measurements, the shortest first.
  [[nodiscard]] const std::vector<double>& kept() const { return sorted_; }

 private:
  std::vector<double> sorted_;
  std::uint64_t count_ = 0;
  double worst_ = 0;
};

/// How often something has gone wrong, and why it did the first time.
struct Mishaps {
  std::uint64_t count = 0;
  std::string first_reason = {};

  void add(const std::string& reason) {
    if (count++ == 0) first_reason = reason;
  }
};

/// What the runs so far have tried and measured.
struct Tally {
  std::string obstacle;         // If set, this says why no run can be simulated.
  bool may_list_three = false;  // The adapter seems to know only the first three of the nodes.
  std::uint64_t runs = 0;
  std::uint64_t events = 0;  // Each request to a node or to the store is an event.
  std::uint64_t elections = 0;
  std::uint64_t leader_changes = 0;  // In these elections, another node has taken over.
  std::map<std::string_view, std::uint64_t> faults;
  double seconds = 0;  // This much simulated time has passed.
  std::uint64_t recovered = 0;
  Mishaps void_runs;    // The runtime could not imitate a step.
  Mishaps undecided;    // The cluster has not recovered, but that was not confirmed.
  Mishaps unconfirmed;  // A violation did not come again in a replay.
  /// The witnesses that no run has reached, and the properties that no run can evaluate.
  std::set<std::string> untested;
  std::uint64_t writes = 0, reads = 0;  // These operations of clients have succeeded.
  /// The runs have not put these properties of clients to the test. The value says why.
  std::map<std::string, std::string> vacuous;
  std::vector<std::string> relies_on;  // Even a short report has these assumptions of the program.

  Durations failover;     // A leader is lost, and another node leads this much later.
  Durations resignation;  // A leader is cut off, and leads this much longer.
  Durations vacancy;      // The faults have ended, and no node leads for this long.
  std::set<std::string_view> achieved;
  std::set<std::string> accepted;  // The runs have met these accepted causes.
  /// These faults could strike the code, but no run has had them.
  std::set<std::string_view> missing_faults;

  // ---- only a simulation that allows the limits of a lease has these members

  Figures figures;
  Figures overlaps_at;          // A fault of this length, just beyond its margin, breaks the lease.
  bool awaits_figures = false;  // They have not been measured yet.
  Durations session_overlaps;   // Two nodes lead this long after one has lost its session.
  bool accepts_outages = false;  // The user lets any failed call count as a lost session.

  std::vector<Remark> remarks;

  std::uint64_t blocks = 0;                // This many blocks of the user's code have run.
  std::uint64_t events_at_last_cause = 0;  // `events` had this value at the latest finding.

  /// Says why these runs are too weak to pass as *sampled*; empty if they are enough.
  [[nodiscard]] std::string shortcoming() const;
  /// A sweep asks for more than `shortcoming` does, since nobody has chosen its sample's size.
  [[nodiscard]] std::string shortcoming_for_sweep() const;
};

/// A violation with a new cause. It is shrunk, and the judge has replayed its trace.
struct Found {
  CheckedProperty property;
  Cause cause;
  std::vector<Need> needs = {};
  std::string advice = {};    // The advice, if any, says how to switch off the run's fault.
  bool loses_state = false;   // A node without a disk goes down.
  bool is_searchable = true;  // A search could find the same, and say as much about it.
  std::map<std::string_view, int> least_bounds = {};  // A search would need these settings.
};

struct Effort {
  std::uint64_t runs_max = UINT64_MAX;  // This limit includes the earlier runs.
  Deadline deadline = {};
  Deadline of_finding = deadline;  // Shrinking a finding may go on until this deadline.
  unsigned threads = 0;
  /// Called after each run. The runs end if it returns false.
  std::function<bool(const Tally&)> goes_on = [](const Tally&) { return true; };
};

/// The seed and the number of runs decide all results, for any number of threads. The class is not
/// thread-safe. Its functions throw kit::Refusal and WorkStopped.
class Simulator {
 public:
  virtual ~Simulator() = default;

  /// Takes further runs. Returns at the next new cause, or with nothing when the effort is spent.
  [[nodiscard]] virtual std::optional<Found> go_on(const Effort& effort) = 0;
  /// Takes the steps of a kept finding, as far as the code still has them. Returns nothing unless
  /// they still do harm. Throws NotATrace. Use another simulator for runs.
  [[nodiscard]] virtual std::optional<Found> follow(const std::string& script) = 0;
  [[nodiscard]] virtual const Tally& tally() const = 0;
  /// Returns null if the program reports no coverage.
  [[nodiscard]] virtual std::shared_ptr<const Coverage> coverage() const = 0;
};

}  // namespace scrutineer::simulation
