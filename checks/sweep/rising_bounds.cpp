#include "checks/sweep/rising_bounds.h"

#include <algorithm>

#include "checks/sweep/pairs.h"
#include "checks/sweep/proof_evidence.h"
#include "checks/sweep/proving.h"
#include "checks/sweep/schedule.h"
#include "checks/sweep/violations.h"

namespace scrutineer::sweep {
namespace {

constexpr std::uint64_t states_of_short_hunt = 3000;
constexpr std::uint64_t growth_of_round = 4;
// A hunt that has kept fewer states has spent its time on starting the nodes.
constexpr std::uint64_t states_min = 10;
constexpr double slow_rate = 2000;  // The rate counts states per second.

// Returns whether a hunt has hardly got past the start in an enlarged cluster of at most this size.
bool is_too_slow(const ResultTable& table, const BoundsResult& result) {
  const BoundsPlan& plan = table.plan;
  const int usual = plan.servers_of(table.results.front().bounds);
  return std::ranges::any_of(table.results, [&](const BoundsResult& other) {
    const int servers = plan.servers_of(other.bounds);
    return &other != &result && other.status == Status::hunted && other.has_new_calls &&
           other.states < states_min && usual < servers &&
           servers <= plan.servers_of(result.bounds);
  });
}

void hunt_each(Scheduler& scheduler, ResultTable& table, const std::vector<BoundsResult*>& results,
               const Deadline& end, std::optional<std::uint64_t> states_max) {
  for (std::size_t k = 0; k < results.size() && scheduler.left_until(end) > Seconds(); ++k) {
    if (!scheduler.has_open_invariant || !is_open_to_search(table, *results[k])) continue;
    if (states_max == states_of_short_hunt && is_too_slow(table, *results[k])) continue;
    (void)search_bounds(scheduler, table, *results[k], Method::hunt,
                        scheduler.left_until(end) * schedule::share_among(results.size() - k),
                        states_max);
  }
}

// Returns the table's results up to and including the last likely bounds.
std::vector<BoundsResult*> first_results(ResultTable& table) {
  std::vector<BoundsResult*> results;
  std::size_t likely = 0;
  for (BoundsResult& one : table.results) {
    if (likely == table.plan.likely.size()) break;
    results.push_back(&one);
    likely += static_cast<std::size_t>(std::ranges::count(table.plan.likely, one.bounds));
  }
  return results;
}

void hunt_briefly(Scheduler& scheduler, ResultTable& table, const Deadline& end) {
  hunt_each(scheduler, table, first_results(table), scheduler.within_part(end, schedule::half),
            states_of_short_hunt);
  std::vector<BoundsResult*> untried;
  for (BoundsResult& one : table.results) {
    if (one.status == Status::not_tried) untried.push_back(&one);
  }
  hunt_each(scheduler, table, untried, end, states_of_short_hunt);
}

// A node program's transitions are cached, so a hunt quickly repeats the work of an earlier one.
// Each round therefore raises the state limit. Bounds drop out once their hunt makes no new calls.
void hunt_in_rounds(Scheduler& scheduler, ResultTable& table, std::vector<BoundsResult*> results,
                    const Deadline& end) {
  for (std::uint64_t states = states_of_short_hunt; scheduler.left_until(end) > Seconds();) {
    std::erase_if(results, [&](const BoundsResult* one) {
      return (!one->has_new_calls && one->status != Status::not_tried) ||
             !is_open_to_search(table, *one);
    });
    if (results.empty() || !scheduler.has_open_invariant) return;
    hunt_each(scheduler, table, results, end, states *= growth_of_round);
  }
}

std::vector<BoundsResult*> likely_results(ResultTable& table) {
  std::vector<BoundsResult*> results;
  for (const Bounds& bounds : table.plan.likely) results.push_back(&table.result_at(bounds));
  return results;
}

// Hunts without the inputs of leaders. In slow code, heartbeats and writes make so many local
// states that a hunt never reaches a second election. Without them, that often takes a second.
void hunt_elections(Scheduler& scheduler, ResultTable& table, const Deadline& end) {
  const auto is_slow = [](const BoundsResult& one) {
    return one.has_new_calls && static_cast<double>(one.states) < slow_rate * one.seconds;
  };
  if (table.plan.elections_only.empty() || std::ranges::none_of(table.results, is_slow)) return;
  const std::vector<BoundsResult*> results = first_results(table);
  for (std::size_t k = 0; k < results.size() && scheduler.left_until(end) > Seconds(); ++k) {
    if (!scheduler.has_open_invariant || !is_open_to_search(table, *results[k])) continue;
    BoundsResult narrowed{results[k]->bounds};
    const double share = schedule::share_among(results.size() - k);
    (void)search_bounds(scheduler, table, narrowed, Method::hunt, scheduler.left_until(end) * share,
                        states_of_short_hunt, table.plan.elections_only);
    if (narrowed.status == Status::violated) results[k]->status = Status::violated;
  }
}

void hunt_likely(Scheduler& scheduler, ResultTable& table, const Deadline& end) {
  hunt_elections(scheduler, table, scheduler.within_part(end, schedule::half));
  hunt_in_rounds(scheduler, table, likely_results(table), end);
}

// Does nothing if a crash is the only fault, since the presets pair it with each size of cluster.
void hunt_pairs(Scheduler& scheduler, ResultTable& table, const Deadline& end) {
  const BoundsPlan& plan = table.plan;
  std::vector<const Axis*> axes;
  for (const Axis& axis : plan.other_axes()) {
    if (axis.fault) axes.push_back(&axis);
  }
  if (std::ranges::all_of(axes, [](const Axis* one) { return one->fault == Fault::crash; })) return;
  const Bounds& base = plan.likely.front();
  if (base.position_on(plan.servers()) < plan.servers().last_position())
    axes.push_back(&plan.servers());
  const auto hunt = [&](const Bounds& bounds, Seconds time_max, std::uint64_t states_max) {
    BoundsResult result{bounds};
    if (!scheduler.has_open_invariant || has_proof(table, bounds) ||
        !is_open_to_search(table, result))
      return PairHunts::Result::needless;
    const auto attempt =
        search_bounds(scheduler, table, result, Method::hunt, time_max, states_max);
    if (result.status != Status::violated)
      return attempt ? PairHunts::result_of(*attempt) : PairHunts::Result::missed;
    table.result_at(bounds).status = Status::violated;
    return PairHunts::Result::needless;
  };
  const auto pairs = std::make_shared<PairHunts>(plan.varied);
  table.sections.push_back(pairs);
  pairs->run(scheduler, plan, base, axes, end, hunt);
}

// After the pairs, hunts in the smallest bounds that have no proof.
void hunt_last(Scheduler& scheduler, ResultTable& table, const Deadline& end) {
  hunt_pairs(scheduler, table, scheduler.within_part(end, schedule::half));
  std::vector<BoundsResult*> open;
  for (BoundsResult& one : table.results) {
    const auto is_inside = [&](const BoundsResult* other) {
      return one.bounds.includes(other->bounds);
    };
    const bool is_open = !has_proof(table, one.bounds) && is_open_to_search(table, one);
    if (is_open && std::ranges::none_of(open, is_inside)) open.push_back(&one);
  }
  hunt_in_rounds(scheduler, table, open, end);
  hunt_each(scheduler, table, open, end, std::nullopt);
}

class RisingBounds final : public Strategy {
 public:
  [[nodiscard]] std::vector<Phase> phases() override {
    const auto prove = [this](Scheduler& scheduler, ResultTable& table, const Deadline& end) {
      prove_bounds(scheduler, table, end, validation_time_);
    };
    return {{schedule::short_hunts, hunt_briefly},
            {schedule::likely_hunts, hunt_likely},
            {schedule::proofs, prove},
            {schedule::last_hunts, hunt_last}};
  }

  void look_further(Scheduler& scheduler, ResultTable& table, const Deadline& end) override {
    std::vector<BoundsResult*> results = first_results(table);
    for (BoundsResult& one : table.results) {
      if (one.status == Status::violated && std::ranges::count(results, &one) == 0)
        results.push_back(&one);
    }
    hunt_elections(scheduler, table, end);
    hunt_each(scheduler, table, results, end, states_of_short_hunt);
  }

  void finish(Scheduler& scheduler, ResultTable& table) override {
    take_postponed(scheduler, table);
    record_evidence(table);
  }

 private:
  Seconds validation_time_{};
};

}  // namespace

std::shared_ptr<Strategy> rising_bounds() { return std::make_shared<RisingBounds>(); }

}  // namespace scrutineer::sweep
