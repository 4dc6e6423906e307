// Fault-free runs that proceed in rounds. In each round the leaders send their heartbeats, and then
// one node that has heard no leader times out.
//
// Users may give an input any name. So a name such as "timeout" only decides which input to try
// first, and the run then checks what the input has done.
#include "checks/recovery/fault_free_runs.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "traces/text/amounts.h"

namespace scrutineer::recovery {
namespace {

constexpr int steady_rounds = 2;
constexpr int ticks_max = 64;  // Some code times out only after many ticks of one timer.
constexpr int writes_max = 3;
// On average, a random run takes an arbitrary input once in this many rounds.
constexpr std::uint64_t rounds_per_random_input = 4;
// While a follower lags behind, a random run writes an entry about once in this many rounds.
constexpr std::uint64_t rounds_per_write = 3;
// A correct cluster may need eight elections. So a run is inconclusive if a bound stops it before
// this many.
constexpr int elections_min = 10;

class RoundRun {
 public:
  RoundRun(FaultFreeCluster cluster, const Demand& demand, const FaultFreePlan& plan)
      : cluster_(std::move(cluster)), demand_(demand), plan_(plan), owes_write_(plan.writes) {}

  RunOutcome run(const Deadline& deadline) && {
    cluster_.break_calls();
    while (round_ < plan_.rounds && !cluster_.outcome.meets(demand_) && cluster_.bound.empty()) {
      WorkClock::charge(WorkClock::round);
      deadline.heed();
      cluster_.outcome.last_round.clear();
      take_round();
      ++round_;
    }
    if (!cluster_.bound.empty() && elections_ < elections_min &&
        cluster_.outcome.inconclusive_reason.empty()) {
      cluster_.outcome.inconclusive_reason =
          fmt::format("{} ends the run too early", cluster_.bound);
    }
    for (std::size_t k = goals_.size() / 2; k < goals_.size(); ++k) {
      cluster_.outcome.late = std::max(cluster_.outcome.late, goals_[k]);
    }
    return std::move(cluster_).end(count_text(at(round_), "round", "rounds"));
  }

 private:
  void take_round() {
    for (const ServerId i : cluster_.live) cluster_.take_urgent_steps(i);
    cluster_.end_calls();
    if (cluster_.one_in(rounds_per_random_input)) take_any_input();
    cluster_.heard.clear();
    for (const ServerId i : cluster_.live) {
      if (cluster_.status(i).leads()) lead(i);
    }
    std::vector<ServerId> waiting = cluster_.live;
    std::erase_if(waiting, [&](ServerId i) {
      return cluster_.heard.contains(i) || cluster_.status(i).leads();
    });
    const bool has_full_following = note_goal() == Goal::all && waiting.empty();
    streak_ = has_full_following ? streak_ + 1 : 0;
    if (streak_ == steady_rounds) cluster_.outcome.best = Goal::steady;
    put_in_order(waiting);
    if (std::ranges::any_of(waiting, [&](ServerId i) { return times_out(i); })) ++elections_;
    (void)note_goal();
  }

  Goal note_goal() {
    const Goal met = cluster_.goal(demand_.has_commits);
    const Goal goal = owes_write_ ? std::min(met, Goal::majority) : met;
    cluster_.outcome.best = std::max(cluster_.outcome.best, goal);
    const bool has_two = cluster_.has_two_leaders();
    overlaps_ = has_two ? overlaps_ + 1 : 0;
    cluster_.outcome.has_two_leaders = 2 * overlaps_ > goals_.size();
    return goals_.emplace_back(goal);
  }

  void put_in_order(std::vector<ServerId>& waiting) {
    if (waiting.empty()) return;
    if (cluster_.rng) return std::swap(waiting[0], waiting[cluster_.rng->below(waiting.size())]);
    const auto rank = [&](ServerId i) {
      const NodeStatus one = cluster_.status(i);
      return std::tuple(i == plan_.number, one.last_term, one.entries, one.term);
    };
    std::ranges::stable_sort(waiting, std::greater(), rank);
  }

  // ---- inputs

  [[nodiscard]] std::vector<Action> helpful_inputs(ServerId i) const {
    std::vector<Action> all = cluster_.inputs(i, Purpose::other);
    const kit::ActionKinds& kinds = stage_.machine.kinds();
    std::erase_if(all, [&](const Action& input) { return kinds.is_no_help[input.kind]; });
    return all;
  }

  // Repeats the input until the node sends a message or changes its role or term, and returns
  // whether that happened. Gives up if `fits` rejects the status that the next step would give the
  // node.
  template <class Fits>
  bool repeat_until_effect(const Action& input, const Fits& fits) {
    const ServerId i = input.server;
    const NodeStatus before = cluster_.status(i);
    for (int k = 0; k < ticks_max; ++k) {
      const std::optional<World> next = cluster_.peek(input);
      if (!next || !fits(cluster_.status_in(*next, i))) return false;
      const bool is_idle = next->node == cluster_.world().node;
      (void)cluster_.take(input);
      if (!next->messages.empty() || !cluster_.status(i).has_role_and_term_of(before)) return true;
      if (is_idle) break;
    }
    return false;
  }
  bool repeat_until_effect(const Action& input) {
    return repeat_until_effect(input, [](const NodeStatus&) { return true; });
  }

  void lead(ServerId i) {
    const NodeStatus leader = cluster_.status(i);
    const Goal goal = cluster_.goal(demand_.has_commits);
    const bool is_behind = goal == Goal::majority && round_ > 1;
    if (std::exchange(owes_write_, false) || (is_behind && cluster_.one_in(rounds_per_write)))
      write(i);
    std::vector<Action> all = helpful_inputs(i);
    const auto named = std::ranges::find_if(
        all, [&](const Action& one) { return stage_.name_contains(one, "heartbeat"); });
    bool has_sent = named != all.end() && repeat_until_effect(*named);
    // Another input may do the work of a heartbeat, or bring a follower its entries.
    const bool tries_all = is_behind && round_ % 2 == 0;
    const auto stays = [&](const NodeStatus& after) {
      return after.has_role_and_term_of(leader) && after.entries <= cluster_.status(i).entries;
    };
    for (const Action& input : all) {
      if (has_sent && !tries_all) break;
      cluster_.drain();
      if (cluster_.status(i).leads() && offers(input))
        has_sent = repeat_until_effect(input, stays) || has_sent;
    }
    cluster_.outcome.has_heartbeats |= has_sent;
    cluster_.drain();
  }

  [[nodiscard]] bool offers(const Action& input) const {
    return cluster_.nodes.offers(cluster_.world().node[at(input.server)], input);
  }

  void write(ServerId i) {
    if (writes_ == writes_max) return;
    for (const Action& input : cluster_.inputs(i, Purpose::other)) {
      const std::optional<World> next = cluster_.peek(input);
      if (!next || cluster_.status_in(*next, i).entries <= cluster_.status(i).entries) continue;
      (void)cluster_.take(input);
      ++writes_;
      return cluster_.drain();
    }
  }

  // Tries the inputs of node `i`, timeouts first. Returns whether one of them had an effect.
  bool times_out(ServerId i) {
    std::vector<Action> all = helpful_inputs(i);
    std::stable_partition(all.begin(), all.end(),
                          [&](const Action& one) { return stage_.is_timeout(one); });
    const bool has_effect =
        std::ranges::any_of(all, [&](const Action& one) { return repeat_until_effect(one); });
    for (const Action& input : all) {
      if (!has_effect) cluster_.note_bound(input);
    }
    cluster_.drain();
    return has_effect;
  }

  // Takes a random input. A node that hears its leader must not time out here: the new election
  // would hide a leader that never brings this node up to date.
  void take_any_input() {
    const ServerId i = cluster_.live[cluster_.rng->below(cluster_.live.size())];
    std::vector<Action> all = helpful_inputs(i);
    std::erase_if(all, [&](const Action& one) {
      return cluster_.heard.contains(i) && stage_.is_timeout(one);
    });
    if (all.empty()) return;
    const Action input = all[cluster_.rng->below(all.size())];
    const NodeStatus before = cluster_.status(i);
    const bool is_led = cluster_.goal(false) == Goal::all;
    (void)repeat_until_effect(input, [&](const NodeStatus& after) {
      return after.entries <= before.entries && (!is_led || after.has_role_and_term_of(before));
    });
    cluster_.drain();
  }

  FaultFreeCluster cluster_;
  const Stage& stage_ = cluster_.nodes.fault_free;
  const Demand& demand_;
  const FaultFreePlan& plan_;
  bool owes_write_;
  int round_ = 0;
  int streak_ = 0;
  int elections_ = 0;
  int writes_ = 0;
  std::size_t overlaps_ = 0;  // This many measurements in a row have seen several leaders.
  std::vector<Goal> goals_;   // Each measurement appends the goal that the cluster has met.
};

}  // namespace

RunOutcome run_fault_free(const Nodes& nodes, const World& begin, const Scenario& scenario,
                          const Demand& demand, const FaultFreePlan& plan,
                          const Deadline& deadline) {
  std::optional<RandomSource> rng;
  if (plan.number >= nodes.fault_free.servers()) rng.emplace(at(plan.number), 0);
  FaultFreeCluster cluster(nodes, begin, scenario, rng, plan.explains);
  if (nodes.goes_by_ticks()) return run_by_ticks(std::move(cluster), plan, deadline);
  return RoundRun(std::move(cluster), demand, plan).run(deadline);
}

}  // namespace scrutineer::recovery
