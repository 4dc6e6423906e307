#include "checks/sweep/proving.h"

#include <algorithm>
#include <map>
#include <utility>

#include "checks/sweep/proof_evidence.h"
#include "checks/sweep/schedule.h"
#include "checks/sweep/violations.h"

namespace scrutineer::sweep {
namespace {

// Returns whether the result's proof includes `bounds`. A cover has no limit on messages, so it
// proves every length of the queues.
bool proves(const ResultTable& table, const BoundsResult& result, const Bounds& bounds) {
  if (!result.proof) return false;
  const Axis* const queue = table.plan.axis_of("max_queue");
  const bool has_any_queue =
      queue != nullptr && result.proof->attempt.check.method == Method::cover;
  return result.bounds.includes(has_any_queue ? bounds.with(*queue, 0) : bounds);
}

class Prover {
 public:
  Prover(Scheduler& scheduler, ResultTable& table, const Deadline& end, Seconds& validation_time)
      : scheduler_(scheduler), table_(table), end_(end), validation_time_(validation_time) {}

  // A proof that runs out of time is retried with a longer slice, after all others have had a turn.
  void run() {
    for (BoundsResult& one : table_.results) {
      // The first bounds are cheap, so even a short sweep proves something.
      if (&one == &table_.results.front() || is_urgent(one.bounds)) (void)try_to_prove(one);
    }
    // Validation often needs less time than was kept for it, and further proofs get the rest.
    do {
      for (bool has_tried = true; has_tried; too_large_.clear()) {
        has_tried = !too_large_.empty();
        for (BoundsResult& one : table_.results) has_tried |= try_to_prove(one);
      }
    } while (validate_waiting());
  }

 private:
  // Returns the proofs that still need validation. Validation may take as long as a small search,
  // and a larger proof often makes it needless. So it is deferred, unless the verdict depends on
  // it.
  [[nodiscard]] std::vector<BoundsResult*> waiting_proofs() const {
    std::vector<BoundsResult*> all;
    for (BoundsResult& one : table_.results) {
      const auto is_larger = [&](const BoundsResult& other) {
        return &other != &one && other.proof && other.bounds.includes(one.bounds);
      };
      const bool is_waiting = one.proof && !one.is_validated();
      if (is_waiting && std::ranges::none_of(table_.results, is_larger)) all.push_back(&one);
    }
    return all;
  }

  // Returns whether any proof was waiting, and all have had their turn.
  bool validate_waiting() {
    if (waiting_proofs().empty()) return false;
    for (auto waiting = waiting_proofs(); !waiting.empty(); waiting = waiting_proofs()) {
      if (scheduler_.time_left() == Seconds()) return false;
      validate(*waiting.front());
    }
    return true;
  }

  void validate(BoundsResult& result) {
    const Clock::time_point begin = scheduler_.searches.now();
    const bool is_validated = scheduler_.validate(result);
    validation_time_ = scheduler_.searches.now() - begin;
    if (!is_validated) return;
    for (BoundsResult& one : table_.results) {
      if (!proves(table_, result, one.bounds)) continue;
      one.status = std::max(one.status, Status::proved);
      if (one.bounds.includes(result.bounds)) one.states = result.proof->attempt.outcome.distinct;
    }
    if (has_enough_proofs(table_)) scheduler_.note_enough_proofs(table_);
  }

  // Returns whether the search has finished without a violation.
  bool prove(BoundsResult& result, Seconds time_max) {
    // If a cover could not prove smaller bounds, it will not prove these either.
    const auto was_exact = [&](const BoundsResult& one) {
      return one.proof && one.proof->attempt.check.method == Method::check &&
             result.bounds.includes(one.bounds);
    };
    const bool may_cover =
        table_.plan.has_covers && std::ranges::none_of(table_.results, was_exact);
    // In a network without duplicates, the exact search may have fewer states than a cover.
    const std::pair<std::string, std::string> duplicating("network", "duplicating");
    const bool tries_both = may_cover && std::ranges::count(table_.plan.fixed, duplicating) == 0;
    const Seconds for_exact = tries_both ? time_max * schedule::some : Seconds();
    auto attempt = search_bounds(scheduler_, table_, result,
                                 may_cover ? Method::cover : Method::check, time_max - for_exact);
    if (attempt && !attempt->is_exhaustive() && tries_both) {
      attempt = search_bounds(scheduler_, table_, result, Method::check, for_exact);
    }
    if (!attempt || !attempt->is_exhaustive()) return false;
    const auto& cover = attempt->outcome.cover;
    if (cover && !cover->suspected.empty()) attempt->check.method = Method::check;
    result.proof.emplace(*std::move(attempt));
    if (!scheduler_.has_finding() && would_help_verdict(table_, result)) validate(result);
    return true;
  }

  // Returns whether the verdict is still open, and a proof of these bounds may decide it.
  [[nodiscard]] bool is_urgent(const Bounds& bounds) const {
    if (scheduler_.has_finding() || has_enough_proofs(table_)) return false;
    const std::vector<const BoundsResult*> first = deciding_results(table_);
    return std::ranges::count(first, bounds, &BoundsResult::bounds) > 0;
  }

  [[nodiscard]] double share_of(const Bounds& bounds) const {
    if (is_urgent(bounds)) return schedule::most;
    const BoundsPlan& plan = table_.plan;
    const bool is_larger = plan.servers_of(bounds) > plan.servers_of(table_.results.front().bounds);
    return is_larger || plan.has_failure(bounds) ? schedule::little : schedule::some;
  }

  // Returns whether no proof that decides the verdict can end in time, so that a simulation makes
  // better use of the rest. The first bounds have one election, and lie inside all of these.
  [[nodiscard]] bool is_hopeless() const {
    const BoundsResult& first = table_.results.front();
    if (table_.simulations.empty() || has_enough_proofs(table_) || is_urgent(first.bounds))
      return false;
    const auto timed_out = timed_out_slices_.find(first.bounds);
    if (timed_out == timed_out_slices_.end() || scheduler_.has_finding()) return false;
    const Seconds least(first.proof ? first.proof->attempt.outcome.seconds
                                    : timed_out->second.count());
    return least * schedule::growth > scheduler_.left_until(end_);
  }

  // Returns whether a search has run.
  bool try_to_prove(BoundsResult& result) {
    const auto is_inside = [&](const Bounds& other) { return result.bounds.includes(other); };
    if (!is_open_to_search(table_, result) || has_proof(table_, result.bounds)) return false;
    if (std::ranges::any_of(too_large_, is_inside) || is_hopeless()) return false;
    const Seconds before = timed_out_slices_[result.bounds];
    // Once the verdict has its proofs, more runs find more bugs than ever larger proofs do.
    const bool has_runs_to_come = !table_.simulations.empty() && has_enough_proofs(table_);
    const Seconds left = scheduler_.left_until(end_) -
                         phase_ * (has_runs_to_come ? schedule::some : 0) -
                         validation_time_ * static_cast<double>(waiting_proofs().size());
    const Seconds slice =
        std::min(std::max(phase_ * share_of(result.bounds), schedule::growth * before), left);
    const bool is_worth_it =
        slice > schedule::half * schedule::growth * before && slice > Seconds();
    if (is_worth_it && prove(result, slice)) return true;
    too_large_.push_back(result.bounds);
    if (is_worth_it) timed_out_slices_[result.bounds] = slice;
    return is_worth_it;
  }

  Scheduler& scheduler_;
  ResultTable& table_;
  const Deadline end_;
  Seconds& validation_time_;
  const Seconds phase_ = scheduler_.left_until(end_);
  // Bounds map to the longest time slice that was too short for them.
  std::map<Bounds, Seconds> timed_out_slices_;
  std::vector<Bounds> too_large_;  // This pass over the table could not prove these bounds.
};

}  // namespace

bool has_proof(const ResultTable& table, const Bounds& bounds) {
  return std::ranges::any_of(table.results,
                             [&](const BoundsResult& one) { return proves(table, one, bounds); });
}

void prove_bounds(Scheduler& scheduler, ResultTable& table, const Deadline& end,
                  Seconds& validation_time) {
  Prover(scheduler, table, end, validation_time).run();
}

}  // namespace scrutineer::sweep
