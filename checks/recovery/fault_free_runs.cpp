// Calm runs in rounds. In each one the leaders send their heartbeats, and then one node that has
// heard no leader times out.
//
// An input may have any name. So a name only says which input to try first, and the run looks at
// what the input does.
#include "checks/recovery/fault_free_runs.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "traces/text/amounts.h"

namespace scrutineer::recovery {
namespace {

constexpr int steady_rounds = 2;
constexpr int ticks_max = 64;  // code may count ticks to a timeout
constexpr int writes_max = 3;
// A correct cluster may need eight elections. A bound that allows fewer leaves the question open.
constexpr int elections_min = 10;

class RoundRun {
 public:
  RoundRun(Calm calm, const Demand& demand, const CalmPlan& plan)
      : calm_(std::move(calm)), demand_(demand), plan_(plan), owes_write_(plan.writes) {}

  Ending run(const Deadline& deadline) && {
    calm_.break_calls();
    while (round_ < plan_.rounds && !calm_.ending.meets(demand_) && calm_.bound.empty()) {
      deadline.heed();
      calm_.ending.last_round.clear();
      take_round();
      ++round_;
    }
    if (!calm_.bound.empty() && elections_ < elections_min && calm_.ending.doubt.empty()) {
      calm_.ending.doubt = fmt::format("{} ends the run too early", calm_.bound);
    }
    for (std::size_t k = goals_.size() / 2; k < goals_.size(); ++k) {
      calm_.ending.late = std::max(calm_.ending.late, goals_[k]);
    }
    return std::move(calm_).end(count_text(at(round_), "round", "rounds"));
  }

 private:
  void take_round() {
    for (const ServerId i : calm_.live) calm_.attend(i);
    calm_.end_calls();
    if (calm_.is_lucky(4)) take_any_input();
    calm_.heard.clear();
    for (const ServerId i : calm_.live) {
      if (calm_.standing(i).leads()) lead(i);
    }
    std::vector<ServerId> waiting = calm_.live;
    std::erase_if(waiting,
                  [&](ServerId i) { return calm_.heard.contains(i) || calm_.standing(i).leads(); });
    const bool is_whole = note_goal() == Goal::all && waiting.empty();
    streak_ = is_whole ? streak_ + 1 : 0;
    if (streak_ == steady_rounds) calm_.ending.best = Goal::steady;
    put_in_order(waiting);
    if (std::ranges::any_of(waiting, [&](ServerId i) { return times_out(i); })) ++elections_;
    (void)note_goal();
  }

  Goal note_goal() {
    const Goal met = calm_.goal(demand_.has_commits);
    const Goal goal = owes_write_ ? std::min(met, Goal::majority) : met;
    calm_.ending.best = std::max(calm_.ending.best, goal);
    return goals_.emplace_back(goal);
  }

  void put_in_order(std::vector<ServerId>& waiting) {
    if (waiting.empty()) return;
    if (calm_.dice) return std::swap(waiting[0], waiting[calm_.dice->below(waiting.size())]);
    const auto rank = [&](ServerId i) {
      const Standing one = calm_.standing(i);
      return std::tuple(i == plan_.number, one.last_term, one.entries, one.term);
    };
    std::ranges::stable_sort(waiting, std::greater(), rank);
  }

  // ---- inputs

  [[nodiscard]] std::vector<Action> helpful_inputs(ServerId i) const {
    std::vector<Action> all = calm_.inputs(i, Purpose::other);
    const kit::ActionKinds& kinds = stage_.machine.kinds();
    std::erase_if(all, [&](const Action& input) { return kinds.is_no_help[input.kind]; });
    return all;
  }

  // Repeats the input until the node sends something or takes another office. Returns whether it
  // has. `fits` may refuse each step.
  template <class Fits>
  bool shows(const Action& input, const Fits& fits) {
    const ServerId i = input.server;
    const Standing before = calm_.standing(i);
    for (int k = 0; k < ticks_max; ++k) {
      const std::optional<World> next = calm_.peek(input);
      if (!next || !fits(calm_.standing_in(*next, i))) return false;
      const bool is_idle = next->node == calm_.world().node;
      (void)calm_.take(input);
      if (!next->messages.empty() || !calm_.standing(i).has_office_of(before)) return true;
      if (is_idle) break;
    }
    return false;
  }
  bool shows(const Action& input) {
    return shows(input, [](const Standing&) { return true; });
  }

  void lead(ServerId i) {
    const Standing leader = calm_.standing(i);
    const Goal goal = calm_.goal(demand_.has_commits);
    const bool is_behind = goal == Goal::majority && round_ > 1;
    if (std::exchange(owes_write_, false) || (is_behind && calm_.is_lucky(3))) write(i);
    std::vector<Action> all = helpful_inputs(i);
    const auto named = std::ranges::find_if(
        all, [&](const Action& one) { return stage_.is_called(one, "heartbeat"); });
    bool has_sent = named != all.end() && shows(*named);
    // Another input may do the work of a heartbeat, or bring a follower its entries.
    const bool tries_all = is_behind && round_ % 2 == 0;
    const auto stays = [&](const Standing& after) {
      return after.has_office_of(leader) && after.entries <= calm_.standing(i).entries;
    };
    for (const Action& input : all) {
      if (has_sent && !tries_all) break;
      calm_.drain();
      if (calm_.standing(i).leads() && offers(input)) has_sent = shows(input, stays) || has_sent;
    }
    calm_.ending.has_heartbeats |= has_sent;
    calm_.drain();
  }

  [[nodiscard]] bool offers(const Action& input) const {
    return calm_.nodes.offers(calm_.world().node[at(input.server)], input);
  }

  void write(ServerId i) {
    if (writes_ == writes_max) return;
    for (const Action& input : calm_.inputs(i, Purpose::other)) {
      const std::optional<World> next = calm_.peek(input);
      if (!next || calm_.standing_in(*next, i).entries <= calm_.standing(i).entries) continue;
      (void)calm_.take(input);
      ++writes_;
      return calm_.drain();
    }
  }

  // Returns whether anything has come of it.
  bool times_out(ServerId i) {
    std::vector<Action> all = helpful_inputs(i);
    std::stable_partition(all.begin(), all.end(),
                          [&](const Action& one) { return stage_.is_timeout(one); });
    const bool has_shown = std::ranges::any_of(all, [&](const Action& one) { return shows(one); });
    for (const Action& input : all) {
      if (!has_shown) calm_.note_bound(input);
    }
    calm_.drain();
    return has_shown;
  }

  // The timeout of a node that hears its leader would hide that the leader neglects it.
  void take_any_input() {
    const ServerId i = calm_.live[calm_.dice->below(calm_.live.size())];
    std::vector<Action> all = helpful_inputs(i);
    std::erase_if(
        all, [&](const Action& one) { return calm_.heard.contains(i) && stage_.is_timeout(one); });
    if (all.empty()) return;
    const Action input = all[calm_.dice->below(all.size())];
    const Standing before = calm_.standing(i);
    const bool is_led = calm_.goal(false) == Goal::all;
    (void)shows(input, [&](const Standing& after) {
      return after.entries <= before.entries && (!is_led || after.has_office_of(before));
    });
    calm_.drain();
  }

  Calm calm_;
  const Stage& stage_ = calm_.nodes.calm;
  const Demand& demand_;
  const CalmPlan& plan_;
  bool owes_write_;
  int round_ = 0;
  int streak_ = 0;
  int elections_ = 0;
  int writes_ = 0;
  std::vector<Goal> goals_;  // as the run has met them
};

}  // namespace

Ending run_calmly(const Nodes& nodes, const World& begin, const Scenario& scenario,
                  const Demand& demand, const CalmPlan& plan, const Deadline& deadline) {
  std::optional<RandomSource> dice;
  if (plan.number >= nodes.calm.servers()) dice.emplace(at(plan.number), 0);
  Calm calm(nodes, begin, scenario, dice, plan.tells);
  if (nodes.goes_by_ticks()) return run_by_ticks(std::move(calm), plan, deadline);
  return RoundRun(std::move(calm), demand, plan).run(deadline);
}

}  // namespace scrutineer::recovery
