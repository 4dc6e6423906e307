#include "checks/sweep/proving.h"

#include <algorithm>
#include <map>
#include <utility>

#include "checks/sweep/proof_evidence.h"
#include "checks/sweep/violations.h"

namespace scrutineer::sweep {
namespace {

// Shares of the phase for one proof. Deep bugs need terms and entries. Hunts find the bugs that
// need more servers or a failure, so the proofs of such side rungs get less.
constexpr double usual_slice = 0.3;
constexpr double side_slice = 0.1;
constexpr double urgent_slice = 0.8;  // the verdict is waiting for it
// A proof that has outlasted its slice gets so many times as much; with less it is not tried again.
constexpr double retry_factor = 3;
constexpr double retry_factor_min = 1.5;
// The share of a slice that the exact search gets, if it may be smaller than the cover.
constexpr double share_of_exact_search = 1.0 / 3;

// A cover has no limit on messages, so it proves every length of the queues.
bool proves(const Climb& climb, const Row& row, const Rung& rung) {
  if (!row.proof) return false;
  const Axis* const queue = climb.ladder.axis_of("max_queue");
  const bool has_any_queue = queue != nullptr && row.proof->attempt.check.method == Method::cover;
  return row.rung.includes(has_any_queue ? rung.with(*queue, 0) : rung);
}

class Prover {
 public:
  Prover(Scheduler& scheduler, Climb& climb, const Deadline& end, Seconds& judging)
      : scheduler_(scheduler), climb_(climb), end_(end), judging_(judging) {}

  // A proof that outlasts its slice gets a longer one when all others have had theirs.
  void run() {
    for (Row& one : climb_.rows) {
      // The first rung takes a moment, so even a short sweep proves something.
      if (&one == &climb_.rows.front() || is_urgent(one.rung)) (void)try_row(one);
    }
    for (bool has_tried = true; has_tried; too_large_.clear()) {
      has_tried = !too_large_.empty();
      for (Row& one : climb_.rows) has_tried |= try_row(one);
    }
    for (auto waiting = waiting_proofs(); !waiting.empty(); waiting = waiting_proofs()) {
      if (scheduler_.time_left() == Seconds()) return;
      judge(*waiting.front());
    }
  }

 private:
  // To judge a proof may take as long as a small search, and a larger proof will make most small
  // ones needless. So a proof waits, unless the verdict does.
  [[nodiscard]] std::vector<Row*> waiting_proofs() const {
    std::vector<Row*> all;
    for (Row& one : climb_.rows) {
      const auto is_larger = [&](const Row& other) {
        return &other != &one && other.proof && other.rung.includes(one.rung);
      };
      const bool is_waiting = one.proof && !one.is_judged();
      if (is_waiting && std::ranges::none_of(climb_.rows, is_larger)) all.push_back(&one);
    }
    return all;
  }

  void judge(Row& row) {
    const Clock::time_point begin = scheduler_.searches.now();
    const bool is_judged = scheduler_.judge(row);
    judging_ = scheduler_.searches.now() - begin;
    if (!is_judged) return;
    for (Row& one : climb_.rows) {
      if (!proves(climb_, row, one.rung)) continue;
      one.status = std::max(one.status, Status::proved);
      if (one.rung.includes(row.rung)) one.states = row.proof->attempt.outcome.distinct;
    }
    if (is_earned(climb_)) scheduler_.earn(climb_);
  }

  // Returns whether the proof has come to its end.
  bool prove(Row& row, Seconds time_max) {
    // Where the exact search has had to prove a smaller rung, a larger cover will fail too.
    const auto was_exact = [&](const Row& one) {
      return one.proof && one.proof->attempt.check.method == Method::check &&
             row.rung.includes(one.rung);
    };
    const bool may_cover = climb_.ladder.has_covers && std::ranges::none_of(climb_.rows, was_exact);
    // Where the network delivers less, the exact search may have fewer states than a cover.
    const std::pair<std::string, std::string> duplicating("network", "duplicating");
    const bool tries_both = may_cover && std::ranges::count(climb_.ladder.fixed, duplicating) == 0;
    const Seconds for_exact = tries_both ? time_max * share_of_exact_search : Seconds();
    auto attempt = search_row(scheduler_, climb_, row, may_cover ? Method::cover : Method::check,
                              time_max - for_exact);
    if (attempt && !attempt->is_exhaustive() && tries_both) {
      attempt = search_row(scheduler_, climb_, row, Method::check, for_exact);
    }
    if (!attempt || !attempt->is_exhaustive()) return false;
    const auto& cover = attempt->outcome.cover;
    if (cover && !cover->suspected.empty()) attempt->check.method = Method::check;
    row.proof.emplace(*std::move(attempt));
    if (!scheduler_.has_finding() && would_help_verdict(climb_, row)) judge(row);
    return true;
  }

  // One of the first few rungs that may earn the verdict, while that is open.
  [[nodiscard]] bool is_urgent(const Rung& rung) const {
    if (scheduler_.has_finding() || is_earned(climb_)) return false;
    const std::vector<const Row*> first = earning_rows(climb_);
    return std::ranges::count(first, rung, &Row::rung) > 0;
  }

  [[nodiscard]] double share_of(const Rung& rung) const {
    if (is_urgent(rung)) return urgent_slice;
    const Ladder& ladder = climb_.ladder;
    const bool is_larger = ladder.servers_of(rung) > ladder.servers_of(climb_.rows.front().rung);
    return is_larger || ladder.has_failure(rung) ? side_slice : usual_slice;
  }

  // Returns whether it has searched.
  bool try_row(Row& row) {
    const auto is_inside = [&](const Rung& other) { return row.rung.includes(other); };
    if (!is_open_to_search(climb_, row) || has_proof(climb_, row.rung)) return false;
    if (std::ranges::any_of(too_large_, is_inside)) return false;
    const Seconds before = outlasted_[row.rung];
    const Seconds left =
        scheduler_.left_until(end_) - judging_ * static_cast<double>(waiting_proofs().size());
    const Seconds slice =
        std::min(std::max(phase_ * share_of(row.rung), retry_factor * before), left);
    const bool is_worth_it = slice > retry_factor_min * before && slice > Seconds();
    if (is_worth_it && prove(row, slice)) return true;
    too_large_.push_back(row.rung);
    if (is_worth_it) outlasted_[row.rung] = slice;
    return is_worth_it;
  }

  Scheduler& scheduler_;
  Climb& climb_;
  const Deadline end_;
  Seconds& judging_;
  const Seconds phase_ = scheduler_.left_until(end_);
  std::map<Rung, Seconds> outlasted_;  // with the slice that it had
  std::vector<Rung> too_large_;        // in this pass over the rungs
};

}  // namespace

bool has_proof(const Climb& climb, const Rung& rung) {
  return std::ranges::any_of(climb.rows, [&](const Row& one) { return proves(climb, one, rung); });
}

void prove_rungs(Scheduler& scheduler, Climb& climb, const Deadline& end, Seconds& judging) {
  Prover(scheduler, climb, end, judging).run();
}

}  // namespace scrutineer::sweep
