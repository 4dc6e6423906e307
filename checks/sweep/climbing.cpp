#include "checks/sweep/climbing.h"

#include <algorithm>

#include "checks/sweep/proofs_worth.h"
#include "checks/sweep/proving.h"
#include "checks/sweep/violations.h"

namespace scrutineer::sweep {
namespace {

// Shares of the whole time.
constexpr double end_of_short_hunts = 0.15;
constexpr double end_of_proofs = 0.8;
constexpr double end_of_hunts = 0.99;
constexpr double share_of_late_hunt = 0.03;

constexpr std::uint64_t states_of_short_hunt = 3000;
// Most short hunts end with their states, so each may take so many times its even share.
constexpr double shares_of_short_hunt = 4;

void hunt_each(Scheduler& scheduler, Climb& climb, const std::vector<Row*>& rows,
               const Deadline& end, std::optional<std::uint64_t> states_max) {
  for (std::size_t k = 0; k < rows.size() && scheduler.left_until(end) > Seconds(); ++k) {
    if (!is_open_to_search(climb, *rows[k])) continue;
    const double share =
        (states_max ? shares_of_short_hunt : 1.0) / static_cast<double>(rows.size() - k);
    (void)search_row(scheduler, climb, *rows[k], Method::hunt,
                     scheduler.left_until(end) * std::min(share, 1.0), states_max);
  }
}

void hunt_briefly(Scheduler& scheduler, Climb& climb, const Deadline& end) {
  std::vector<Row*> all;
  for (Row& one : climb.rows) all.push_back(&one);
  hunt_each(scheduler, climb, all, end, states_of_short_hunt);
  // However slow the rules are, each kind of failure gets a try.
  for (const Axis& axis : climb.ladder.other_axes()) {
    const auto first = std::ranges::find_if(all, [&](Row* one) { return one->rung.raises(axis); });
    const bool is_left_out = first != all.end() && (*first)->status == Status::not_tried;
    if (!is_left_out || !axis.is_of_failures()) continue;
    const Deadline now(scheduler.searches.now());
    hunt_each(scheduler, climb, {*first},
              now.later_by(scheduler.share_of_whole(share_of_late_hunt)), states_of_short_hunt);
  }
}

// The smallest rungs that have no proof.
void hunt_longer(Scheduler& scheduler, Climb& climb, const Deadline& end) {
  std::vector<Row*> open;
  for (Row& one : climb.rows) {
    const auto is_inside = [&](const Row* other) { return one.rung.includes(other->rung); };
    const bool is_open = !has_proof(climb, one.rung) && is_open_to_search(climb, one);
    if (is_open && std::ranges::none_of(open, is_inside)) open.push_back(&one);
  }
  hunt_each(scheduler, climb, open, end, std::nullopt);
}

class Climbing final : public Strategy {
 public:
  [[nodiscard]] std::vector<Phase> phases() override {
    const auto prove = [this](Scheduler& scheduler, Climb& climb, const Deadline& end) {
      prove_rungs(scheduler, climb, end, judging_);
    };
    return {
        {end_of_short_hunts, hunt_briefly}, {end_of_proofs, prove}, {end_of_hunts, hunt_longer}};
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
