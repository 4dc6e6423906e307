// Calm runs in which time is a step. Every call is served at once, every timer fires when it is
// due, and then one tick passes. Without dice such a run is deterministic, so it shows a loop.
#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "checks/recovery/fault_free_runs.h"

namespace scrutineer::recovery {
namespace {

// Who leads so late is taken to be no leftover of the faults.
constexpr int late_tick = 64;
constexpr int horizon_with_dice = 128;
constexpr int horizon = 512;

class TickRun {
 public:
  TickRun(Calm calm, const CalmPlan& plan) : calm_(std::move(calm)) {
    const auto first = static_cast<std::ptrdiff_t>(at(plan.number) % calm_.live.size());
    std::rotate(calm_.live.begin(), calm_.live.begin() + first, calm_.live.end());
  }

  Ending run(const Deadline& deadline) && {
    calm_.break_calls();
    std::map<std::pair<decltype(World::node), decltype(World::service)>, int> seen;
    int loop = 0;  // its length
    for (; tick_ < (calm_.dice ? horizon_with_dice : horizon) && led_at_ < late_tick; ++tick_) {
      deadline.heed();
      const auto [place, is_new] =
          seen.try_emplace({calm_.world().node, calm_.world().service}, tick_);
      if (!is_new && !calm_.dice) {
        loop = tick_ - place->second;
        break;
      }
      calm_.ending.last_round.clear();
      take_round();
    }
    Ending& ending = calm_.ending;
    if (led_at_ >= (loop > 0 ? tick_ - loop : late_tick))
      ending.best = ending.late = Goal::somebody;
    const std::string_view unit = calm_.nodes.calm.inputs[no_server].empty() ? "round" : "tick";
    if (!calm_.bound.empty() && ending.doubt.empty()) {
      ending.doubt = fmt::format("{} cuts the run short", calm_.bound);
    } else if (loop == 0 && !calm_.dice && ending.doubt.empty()) {
      ending.doubt = fmt::format("{} {}s have shown no leader, but no loop either", tick_, unit);
    }
    return std::move(calm_).end(fmt::format("a loop of {} {}{}", loop, unit, loop == 1 ? "" : "s"));
  }

 private:
  void take_round() {
    for (const ServerId i : calm_.live) {
      calm_.attend(i);
      note_goal();
      try_inputs(i);
    }
    const std::vector<Action>& ticks = calm_.nodes.calm.inputs[no_server];
    const auto takes = [&](const Action& tick) {
      return calm_.nodes.calm.machine.kinds().is_calm(tick.kind) && calm_.take(tick);
    };
    if (!ticks.empty() && std::ranges::none_of(ticks, takes)) calm_.note_bound(ticks.front());
  }

  void note_goal() {
    if (calm_.goal(false) > Goal::nothing) led_at_ = tick_;
  }

  // A leader could also resign, but nothing obliges it to.
  void try_inputs(ServerId i) {
    for (const Action& input : calm_.inputs(i, Purpose::other)) {
      if (!calm_.nodes.calm.machine.kinds().is_calm(input.kind) || calm_.is_lucky(2)) continue;
      if (!calm_.nodes.offers(calm_.world().node[at(i)], input)) continue;
      const std::optional<World> next = calm_.peek(input);
      if (!next) calm_.note_bound(input);
      const bool resigns =
          next && calm_.standing(i).leads() && !calm_.standing_in(*next, i).leads();
      if (!next || (resigns && !calm_.dice)) continue;
      (void)calm_.take(input);
      calm_.attend(i);
      note_goal();
    }
  }

  Calm calm_;
  int tick_ = 0;
  int led_at_ = -1;  // the last tick in which somebody has led
};

}  // namespace

Ending run_by_ticks(Calm calm, const CalmPlan& plan, const Deadline& deadline) {
  return TickRun(std::move(calm), plan).run(deadline);
}

}  // namespace scrutineer::recovery
