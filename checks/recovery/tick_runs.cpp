// Fault-free runs for nodes whose time passes in ticks. Every call is served at once, every due
// timer fires, and then one tick passes. A deterministic run that repeats a state has found a loop.
#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "checks/recovery/fault_free_runs.h"

namespace scrutineer::recovery {
namespace {

// We assume that a node which leads at this tick or later was elected after the faults.
constexpr int late_tick = 64;
constexpr int horizon_of_random_run = 128;
constexpr int horizon = 512;

class TickRun {
 public:
  TickRun(FaultFreeCluster cluster, const FaultFreePlan& plan) : cluster_(std::move(cluster)) {
    const auto first = static_cast<std::ptrdiff_t>(at(plan.number) % cluster_.live.size());
    std::rotate(cluster_.live.begin(), cluster_.live.begin() + first, cluster_.live.end());
  }

  RunOutcome run(const Deadline& deadline) && {
    cluster_.break_calls();
    std::map<std::pair<decltype(World::node), decltype(World::service)>, int> seen;
    int loop = 0;  // The run repeats after this many ticks; 0 means that no loop was found.
    for (; tick_ < (cluster_.rng ? horizon_of_random_run : horizon) && alone_at_ < late_tick;
         ++tick_) {
      WorkClock::charge(WorkClock::round);
      deadline.heed();
      const auto [place, is_new] =
          seen.try_emplace({cluster_.world().node, cluster_.world().service}, tick_);
      if (!is_new && !cluster_.rng) {
        loop = tick_ - place->second;
        break;
      }
      cluster_.outcome.last_round.clear();
      take_round();
    }
    RunOutcome& outcome = cluster_.outcome;
    const int late = loop > 0 ? tick_ - loop : late_tick;
    if (led_at_ >= late) outcome.best = outcome.late = Goal::somebody;
    outcome.has_two_leaders = led_at_ >= late && alone_at_ < late;
    const std::string_view unit =
        cluster_.nodes.fault_free.inputs[no_server].empty() ? "round" : "tick";
    if (!cluster_.bound.empty() && outcome.inconclusive_reason.empty()) {
      outcome.inconclusive_reason = fmt::format("{} cuts the run short", cluster_.bound);
    } else if (loop == 0 && !cluster_.rng && outcome.inconclusive_reason.empty()) {
      outcome.inconclusive_reason =
          fmt::format("{} {}s have shown no {}leader, but no loop either", tick_, unit,
                      outcome.has_two_leaders ? "single " : "");
    }
    return std::move(cluster_).end(
        fmt::format("a loop of {} {}{}", loop, unit, loop == 1 ? "" : "s"));
  }

 private:
  void take_round() {
    for (const ServerId i : cluster_.live) {
      cluster_.take_urgent_steps(i);
      note_goal();
      try_inputs(i);
    }
    const std::vector<Action>& ticks = cluster_.nodes.fault_free.inputs[no_server];
    const auto takes = [&](const Action& tick) {
      return cluster_.nodes.fault_free.machine.kinds().is_calm(tick.kind) && cluster_.take(tick);
    };
    if (!ticks.empty() && std::ranges::none_of(ticks, takes)) cluster_.note_bound(ticks.front());
  }

  void note_goal() {
    if (cluster_.goal(false) == Goal::nothing) return;
    led_at_ = tick_;
    if (!cluster_.has_two_leaders()) alone_at_ = tick_;
  }

  // A deterministic run skips inputs that make a leader resign, since nothing forces a leader to.
  void try_inputs(ServerId i) {
    for (const Action& input : cluster_.inputs(i, Purpose::other)) {
      if (!cluster_.nodes.fault_free.machine.kinds().is_calm(input.kind) || cluster_.one_in(2))
        continue;
      if (!cluster_.nodes.offers(cluster_.world().node[at(i)], input)) continue;
      const std::optional<World> next = cluster_.peek(input);
      if (!next) cluster_.note_bound(input);
      const bool resigns =
          next && cluster_.status(i).leads() && !cluster_.status_in(*next, i).leads();
      if (!next || (resigns && !cluster_.rng)) continue;
      (void)cluster_.take(input);
      cluster_.take_urgent_steps(i);
      note_goal();
    }
  }

  FaultFreeCluster cluster_;
  int tick_ = 0;
  int led_at_ = -1;    // A node last led in this tick.
  int alone_at_ = -1;  // Exactly one node last led in this tick.
};

}  // namespace

RunOutcome run_by_ticks(FaultFreeCluster cluster, const FaultFreePlan& plan,
                        const Deadline& deadline) {
  return TickRun(std::move(cluster), plan).run(deadline);
}

}  // namespace scrutineer::recovery
