#include "programs/simulation/runs/figures.h"

#include <algorithm>
#include <cmath>

#include "explorer/walks/numbered_runs.h"
#include "programs/simulation/runs/rare_events.h"
#include "programs/simulation/runs/stops.h"
#include "programs/simulation/runs/worst_case.h"

namespace scrutineer::simulation {
namespace {

// Margins are multiples of a round time, which is at most a tenth of the lease.
Time step_of_margins(const Setup& setup, Time election) {
  if (setup.has_ticks()) return tick_time;
  const Time most = std::min(setup.terms->length, election * 3 / 2) / 10;
  for (Time power = std::chrono::seconds(100);; power /= 10) {
    for (const int factor : {5, 2, 1}) {
      if (power * factor <= most || power * factor <= std::chrono::milliseconds(10))
        return power * factor;
    }
  }
}

class MarginMeasurer {
 public:
  MarginMeasurer(const Setup& setup, Time election, const Request& request, std::size_t k,
                 Workers& workers, const Deadline& deadline)
      : setup_(setup),
        election_(election),
        request_(request),
        fault_(faults_of_time.at(k)),
        name_(figure_rows.at(k).name),
        workers_(workers),
        deadline_(deadline) {}

  /// The lease may break at the `suspect` length, even if it survives longer ones.
  Measurement run(std::optional<Time> suspect) && {
    if (request_.kept.contains(name_))
      (void)first_overlap(up_to(setup_.time_of(request_.kept.at(name_)), 0));
    if (request_.seeks_margins) seek(suspect);
    return std::move(result_);
  }

 private:
  // Each run has the length of its fault, and its number among the runs with that length.
  using Runs = std::vector<std::pair<Time, int>>;

  static Runs runs_at(Time length, int count, Runs earlier = {}) {
    for (int k = 0; k < count && length > Time(); ++k) earlier.emplace_back(length, k);
    return earlier;
  }

  // A bisection with few runs gives an upper bound. Many runs then confirm it, or lower it.
  void seek(std::optional<Time> suspect) {
    const Time longest = std::min(2 * election_, drift_max * setup_.tick());
    const auto top = longest / step_;
    constexpr int runs_at_suspect = 32;
    auto low = Time::rep{0}, high = top + 1;
    while (high - low > 1) {
      const auto middle = (low + high) / 2;
      (first_overlap(runs_at(middle * step_, 2)) ? high : low) = middle;
    }
    if (suspect && *suspect / step_ < high && first_overlap(runs_at(*suspect, runs_at_suspect)))
      high = *suspect / step_;
    // A gate takes fewer runs, so that it seldom finds what the sweep has missed.
    constexpr int spare_runs = 8;
    while (high > 1) {
      const auto failing = first_overlap(up_to((high - 1) * step_, high > top ? 0 : spare_runs));
      if (!failing) break;
      high = *failing / step_;
    }
    result_.figures[name_] = setup_.seconds((high - 1) * step_);
    if (high <= top) result_.overlaps_at[name_] = setup_.seconds(high * step_);
    result_.overlaps.clear();
    if (void_runs_ * 2 > runs_) result_ = {};  // A run that ends early survives nothing.
  }

  // A call that is slower than its timeout merely fails, so a shorter one may do more harm.
  [[nodiscard]] Runs up_to(Time margin, int spare_runs) const {
    constexpr int runs_at_margin = 16, runs_below = 3;
    Runs runs;
    for (Time less = step_; less < margin && fault_ == Fault::slow_call;
         less += std::max(less / step_ / 2, Time::rep{1}) * step_)
      runs = runs_at(less, runs_below, std::move(runs));
    return runs_at(margin, runs_at_margin + spare_runs, std::move(runs));
  }

  // Returns the length in the first run that breaks the lease.
  std::optional<Time> first_overlap(const Runs& runs) {
    std::vector<Outcome> outcomes(runs.size());
    outcomes.resize(take_until(workers_, runs.size(), [&](std::size_t k) {
      outcomes[k] = take_run(runs[k].first, runs[k].second);
      return outcomes[k].overlap.has_value();
    }));
    runs_ += std::ssize(outcomes);
    void_runs_ += std::ranges::count_if(outcomes, &Outcome::is_void);
    if (outcomes.empty() || !outcomes.back().overlap) return std::nullopt;
    result_.overlaps = {*std::move(outcomes.back().overlap)};
    return runs[outcomes.size() - 1].first;
  }

  struct Outcome {
    bool is_void = false;
    std::optional<Measurement::Overlap> overlap = {};
  };

  // Other bugs are left to the usual runs, and may have been accepted.
  [[nodiscard]] Outcome take_run(Time length, int number) const {
    Lengths lengths;
    lengths[fault_] = length;
    const auto setup = std::make_shared<const Setup>(setup_.demanding(lengths));
    Cluster cluster(*setup, deadline_);
    const bool is_whole = cause_worst_case(
        cluster, election_, hash_of(request_.seed, fault_, length.count(), number), lengths);
    Outcome outcome{!cluster.void_reason.empty() || (!is_whole && cluster.violations.empty())};
    const auto found = std::ranges::find(cluster.violations, setup->overlap_property.value(),
                                         &Violation::property);
    if (found != cluster.violations.end() &&
        cluster.overlaps->bug->symptom == OverlapWatch::outlasts_lease)
      outcome.overlap = {setup, std::move(cluster.steps), *found, name_};
    return outcome;
  }

  const Setup& setup_;
  const Time election_;
  const Request& request_;
  const Fault fault_;
  const std::string_view name_;
  Workers& workers_;
  const Deadline& deadline_;
  const Time step_ = step_of_margins(setup_, election_);
  std::ptrdiff_t runs_ = 0, void_runs_ = 0;
  Measurement result_;
};

double calls_a_minute(Driver& driver) {
  const Cluster& cluster = driver.cluster;
  driver.start_all();
  (void)await_single_leader(driver);
  const auto [calls, begin] = std::pair(cluster.sent(), cluster.now);
  driver.run_for(4 * driver.election);
  const double minutes = cluster.setup.seconds(std::max(cluster.now - begin, Time(1))) / 60;
  return std::ceil(static_cast<double>(cluster.sent() - calls) / minutes);
}

// One node loses and regains the lease. Its first terms may start threads that later ones share.
double leaked_threads(Driver& driver) {
  constexpr int first_terms = 2, counted_terms = 4;
  Cluster& cluster = driver.cluster;
  driver.start_all();
  for (ServerId i = 2; i <= cluster.setup.servers; ++i) driver.impose({{ServerSet::only(i)}});
  std::int64_t first = 0;
  for (int term = 0; term < first_terms + counted_terms; ++term) {
    (void)driver.cause(1, {Trouble::Form::refused, 2 * driver.election});
    driver.run_for(3 * driver.election);
    (void)driver.run_until(3 * driver.election, [&] { return cluster.leads(1); });
    if (term + 1 == first_terms) first = cluster.threads(1);
  }
  if (!cluster[1].last_exit.empty()) return 0;  // No thread outlives its process.
  const std::int64_t each = std::max<std::int64_t>(cluster.threads(1) - first, 0) / counted_terms;
  return static_cast<double>(each);
}

}  // namespace

Figures measure_costs(const Setup& setup, Time election, Workers& workers,
                      const Deadline& deadline) {
  constexpr int runs = 8;
  const Setup unbounded = setup.demanding({});
  std::uint64_t seed = 0;
  const auto with_cluster = [&](std::size_t k, const auto& work) {
    Cluster cluster(unbounded, deadline);
    cluster.leave_bounds();
    return work(*fault_free_driver(cluster, election, seed + k + 1));
  };
  std::array<double, 2> costs{};
  seed += take_until(workers, costs.size(), [&](std::size_t k) {
    costs.at(k) = with_cluster(k, k == 0 ? calls_a_minute : leaked_threads);
    return false;
  });
  Figures all = {{"calls_a_minute", costs[0]}, {"leaked_threads", costs[1]}};
  // The times depend on the moment between two polls, so each figure is the worst of several runs.
  const auto add_worst = [&](std::string_view name,
                             FunctionRef<std::optional<Time>(Driver&, int)> time_of) {
    std::vector<std::optional<Time>> times(setup.servers > 1 ? runs : 0);
    times.resize(take_until(workers, times.size(), [&](std::size_t k) {
      times[k] =
          with_cluster(k, [&](Driver& driver) { return time_of(driver, static_cast<int>(k)); });
      return !times[k];
    }));
    seed += times.size();
    for (const std::optional<Time> time : times) {
      if (time) all[name] = std::max(all[name], setup.seconds(*time));
    }
  };
  add_worst("failover_after_stop", [](Driver& driver, int) { return failover_after_stop(driver); });
  if (!setup.habits.stops.empty()) {
    add_worst("stop",
              [](Driver& driver, int k) { return time_to_stop(driver, k % 2 == 0, false); });
    add_worst("stop_in_outage", [](Driver& driver, int k) {
      return k < 2 ? time_to_stop(driver, k == 0, true) : std::nullopt;
    });
  }
  if (setup.has_sockets && setup.terms->names_holder) {
    add_worst("overlap_after_loss",
              [](Driver& driver, int) { return change_store(driver, Trouble::Form::deletion); });
  }
  return all;
}

Measurement measure_margins(const Setup& setup, const Baseline& baseline, const Request& request,
                            Workers& workers, const Deadline& deadline) {
  SCRUTINEER_REQUIRES(setup.terms.has_value());
  std::array<Measurement, faults_of_time.size()> parts;
  const auto measure = [&](std::size_t k, std::optional<Time> suspect) {
    if (setup.overlap_property && setup.servers > 1)
      parts.at(k) =
          MarginMeasurer(setup, baseline.election, request, k, workers, deadline).run(suspect);
  };
  // A late reply delays a leader's deadline as a slow clock does. But a still later one only fails,
  // so a bisection may miss the few lengths that do harm.
  static_assert(faults_of_time[0] == Fault::slow_call && faults_of_time[2] == Fault::slow_clock);
  measure(1, {});
  measure(2, {});
  const Figures& drift = parts[2].overlaps_at;
  measure(0, drift.empty() ? std::nullopt : std::optional(setup.time_of(drift.begin()->second)));
  Measurement all;
  for (std::size_t k = 0; k < parts.size(); ++k) {
    all.figures.merge(parts.at(k).figures);
    all.overlaps_at.merge(parts.at(k).overlaps_at);
    std::ranges::move(parts.at(k).overlaps, std::back_inserter(all.overlaps));
  }
  return all;
}

}  // namespace scrutineer::simulation
