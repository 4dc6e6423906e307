#include "checks/sweep/rising_bounds.h"

#include <algorithm>

#include "checks/sweep/pairs.h"
#include "checks/sweep/proof_evidence.h"
#include "checks/sweep/proving.h"
#include "checks/sweep/violations.h"

namespace scrutineer::sweep {
namespace {

// Shares of the whole time.
constexpr double end_of_first_hunts = 0.07;
constexpr double end_of_short_hunts = 0.29;
constexpr double share_of_short_hunts = 0.1;
constexpr double end_of_likely_hunts = 0.4;
constexpr double share_of_likely_hunts = 0.12;
constexpr double end_of_proofs = 0.85;
constexpr double end_of_pairs = 0.96;
constexpr double end_of_hunts = 0.99;
constexpr double share_of_late_hunt = 0.03;

constexpr std::uint64_t states_of_short_hunt = 3000;
// Most short hunts end with their states, so each may take so many times its even share.
constexpr double shares_of_short_hunt = 4;
constexpr std::uint64_t growth_of_round = 4;
// A hunt that has kept fewer states has spent its time on starting the nodes.
constexpr std::uint64_t states_min = 10;
constexpr double slow_rate = 2000;  // states a second

// A larger cluster would get no further.
bool is_too_slow(const Climb& climb, const Row& row) {
  const Ladder& ladder = climb.ladder;
  const int usual = ladder.servers_of(climb.rows.front().rung);
  return std::ranges::any_of(climb.rows, [&](const Row& other) {
    const int servers = ladder.servers_of(other.rung);
    return &other != &row && other.status == Status::hunted && other.has_new_calls &&
           other.states < states_min && usual < servers && servers <= ladder.servers_of(row.rung);
  });
}

void hunt_each(Scheduler& scheduler, Climb& climb, const std::vector<Row*>& rows,
               const Deadline& end, std::optional<std::uint64_t> states_max) {
  for (std::size_t k = 0; k < rows.size() && scheduler.left_until(end) > Seconds(); ++k) {
    if (!scheduler.has_open_invariant || !is_open_to_search(climb, *rows[k])) continue;
    const bool is_short = states_max == states_of_short_hunt;
    if (is_short && is_too_slow(climb, *rows[k])) continue;
    const double share =
        (is_short ? shares_of_short_hunt : 1.0) / static_cast<double>(rows.size() - k);
    (void)search_row(scheduler, climb, *rows[k], Method::hunt,
                     scheduler.left_until(end) * std::min(share, 1.0), states_max);
  }
}

// The rows up to the last likely one.
std::vector<Row*> first_rows(Climb& climb) {
  std::vector<Row*> rows;
  std::size_t likely = 0;
  for (Row& one : climb.rows) {
    if (likely == climb.ladder.likely.size()) break;
    rows.push_back(&one);
    likely += static_cast<std::size_t>(std::ranges::count(climb.ladder.likely, one.rung));
  }
  return rows;
}

void hunt_first(Scheduler& scheduler, Climb& climb, const Deadline& end) {
  hunt_each(scheduler, climb, first_rows(climb), end, states_of_short_hunt);
}

void hunt_briefly(Scheduler& scheduler, Climb& climb, const Deadline& end) {
  std::vector<Row*> all, untried;
  for (Row& one : climb.rows) {
    all.push_back(&one);
    if (one.status == Status::not_tried) untried.push_back(&one);
  }
  hunt_each(scheduler, climb, untried, scheduler.within_share(end, share_of_short_hunts),
            states_of_short_hunt);
  // However slow the rules are, each kind of failure gets a try.
  for (const Axis& axis : climb.ladder.other_axes()) {
    const auto first = std::ranges::find_if(all, [&](Row* one) { return one->rung.raises(axis); });
    const bool is_left_out = first != all.end() && (*first)->status == Status::not_tried;
    if (!is_left_out || !axis.is_of_failures()) continue;
    hunt_each(scheduler, climb, {*first}, scheduler.within_share({}, share_of_late_hunt),
              states_of_short_hunt);
  }
}

// Where the rules are costly, a hunt quickly passes what an earlier one has asked. So these hunts
// go in rounds of ever more states, and a rung drops out when its round meets nothing new.
void hunt_in_rounds(Scheduler& scheduler, Climb& climb, std::vector<Row*> rows,
                    const Deadline& end) {
  for (std::uint64_t states = states_of_short_hunt; scheduler.left_until(end) > Seconds();) {
    std::erase_if(rows, [&](const Row* one) {
      return (!one->has_new_calls && one->status != Status::not_tried) ||
             !is_open_to_search(climb, *one);
    });
    if (rows.empty() || !scheduler.has_open_invariant) return;
    hunt_each(scheduler, climb, rows, end, states *= growth_of_round);
  }
}

std::vector<Row*> likely_rows(Climb& climb) {
  std::vector<Row*> rows;
  for (const Rung& rung : climb.ladder.likely) rows.push_back(&climb.row_at(rung));
  return rows;
}

// In slow code, heartbeats and writes bring so many local states that a hunt never gets to a second
// election. Without them it often takes a second.
void hunt_elections(Scheduler& scheduler, Climb& climb, const Deadline& end) {
  const auto is_slow = [](const Row& one) {
    return one.has_new_calls && static_cast<double>(one.states) < slow_rate * one.seconds;
  };
  if (climb.ladder.elections_only.empty() || std::ranges::none_of(climb.rows, is_slow)) return;
  const std::vector<Row*> rows = first_rows(climb);
  for (std::size_t k = 0; k < rows.size() && scheduler.left_until(end) > Seconds(); ++k) {
    if (!scheduler.has_open_invariant || !is_open_to_search(climb, *rows[k])) continue;
    Row narrowed{rows[k]->rung};
    const double share = std::min(2.0 / static_cast<double>(rows.size() - k), 1.0);
    (void)search_row(scheduler, climb, narrowed, Method::hunt, scheduler.left_until(end) * share,
                     states_of_short_hunt, climb.ladder.elections_only);
    if (narrowed.status == Status::violated) rows[k]->status = Status::violated;
  }
}

void hunt_likely(Scheduler& scheduler, Climb& climb, const Deadline& end) {
  const Deadline own_end = scheduler.within_share(end, share_of_likely_hunts);
  hunt_elections(scheduler, climb, scheduler.within_share(end, share_of_likely_hunts / 2));
  hunt_in_rounds(scheduler, climb, likely_rows(climb), own_end);
}

// Where a crash is the only fault, the table of rungs has it with each size of cluster.
void hunt_pairs(Scheduler& scheduler, Climb& climb, const Deadline& end) {
  const Ladder& ladder = climb.ladder;
  std::vector<const Axis*> axes;
  for (const Axis& axis : ladder.other_axes()) {
    if (axis.fault != nullptr) axes.push_back(&axis);
  }
  if (std::ranges::all_of(axes, [](const Axis* one) { return one->fault == &faults::crash; }))
    return;
  const Rung& base = ladder.likely.front();
  if (base.place_on(ladder.servers()) < ladder.servers().last_place())
    axes.push_back(&ladder.servers());
  const auto hunt = [&](const Rung& rung, Seconds time_max, std::uint64_t states_max) {
    Row row{rung};
    if (!scheduler.has_open_invariant || has_proof(climb, rung) || !is_open_to_search(climb, row))
      return PairHunts::Result::needless;
    const auto attempt = search_row(scheduler, climb, row, Method::hunt, time_max, states_max);
    if (row.status != Status::violated)
      return attempt ? PairHunts::result_of(*attempt) : PairHunts::Result::missed;
    climb.row_at(rung).status = Status::violated;
    return PairHunts::Result::needless;
  };
  const auto pairs = std::make_shared<PairHunts>(ladder.varied);
  climb.sections.push_back(pairs);
  pairs->run(scheduler, ladder, base, axes, end, hunt);
}

// The smallest rungs that have no proof.
void hunt_longer(Scheduler& scheduler, Climb& climb, const Deadline& end) {
  std::vector<Row*> open;
  for (Row& one : climb.rows) {
    const auto is_inside = [&](const Row* other) { return one.rung.includes(other->rung); };
    const bool is_open = !has_proof(climb, one.rung) && is_open_to_search(climb, one);
    if (is_open && std::ranges::none_of(open, is_inside)) open.push_back(&one);
  }
  hunt_in_rounds(scheduler, climb, open, end);
  hunt_each(scheduler, climb, open, end, std::nullopt);
}

class Climbing final : public Strategy {
 public:
  [[nodiscard]] std::vector<Phase> phases() override {
    const auto prove = [this](Scheduler& scheduler, Climb& climb, const Deadline& end) {
      prove_rungs(scheduler, climb, end, judging_);
    };
    return {{end_of_first_hunts, hunt_first},   {end_of_short_hunts, hunt_briefly},
            {end_of_likely_hunts, hunt_likely}, {end_of_proofs, prove},
            {end_of_pairs, hunt_pairs},         {end_of_hunts, hunt_longer}};
  }

  void look_further(Scheduler& scheduler, Climb& climb, const Deadline& end) override {
    std::vector<Row*> rows = first_rows(climb);
    for (Row& one : climb.rows) {
      if (one.status == Status::violated && std::ranges::count(rows, &one) == 0)
        rows.push_back(&one);
    }
    hunt_elections(scheduler, climb, end);
    hunt_each(scheduler, climb, rows, end, states_of_short_hunt);
  }

  void finish(Scheduler& scheduler, Climb& climb) override {
    take_postponed(scheduler, climb);
    weigh_proofs(climb);
  }

 private:
  Seconds judging_{};
};

}  // namespace

std::shared_ptr<Strategy> climbing() { return std::make_shared<Climbing>(); }

}  // namespace scrutineer::sweep
