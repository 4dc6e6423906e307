#include "programs/sweep/margins.h"

#include <algorithm>
#include <map>
#include <utility>

#include "checks/sweep/schedule.h"
#include "programs/sweep/condition_margins.h"
#include "programs/sweep/lease_searches.h"
#include "programs/sweep/linger_margin.h"
#include "programs/sweep/time_axes.h"

namespace scrutineer::node {
namespace {

using sweep::Assignments;
using sweep::Axis;
using sweep::Bounds;
using sweep::BoundsResult;
using sweep::ResultTable;
using sweep::Scheduler;
using sweep::Seconds;
namespace schedule = sweep::schedule;

// An estimate needs this many runs. Fewer often miss a violation that lies far below their bound.
constexpr int runs_of_estimate = 100;

class MarginSearch {
 public:
  MarginSearch(Scheduler& scheduler, ResultTable& table, const Deadline& end,
               const Environment& environment, KeptResults& kept)
      : lease_(scheduler, table, end, environment, kept), estimator_(lease_, kept.estimates) {}

  void run() {
    const Bounds asked = users_bounds();
    lease_.base = asked;
    if (lease_.tally() != nullptr && !lease_.scheduler.options.wants_proof) return add_proofs();
    if (lease_.environment.has_connections && !lease_.has_users_bounds()) look_without_failures();
    if (searches_.search(asked, schedule::most) == Result::violated) {
      lease_.report(lease_.finding_at(asked));
      lease_.base = lease_.lowest;
    }
    const bool has_proof = searches_.prove_base();
    if (has_proof || lease_.is_violated(lease_.base)) {
      if (auto margin = linger_margin(lease_, lease_.base))
        lease_.section->margins.push_back(*std::move(margin));
    }
    if (!has_proof) return only_estimate();
    if (lease_.has_users_bounds() && lease_.base == asked) {
      continue_from_users_bounds();
    } else {
      continue_from_lowest_bounds();
    }
    conclude();
  }

 private:
  using Result = LeaseSearches::Result;

  // The simulation has given the verdict and the margins. A short lease also gets the proofs that
  // fit into its time.
  void add_proofs() {
    constexpr double ticks_of_short_lease = 10;
    const simulation::Tally& tally = *lease_.tally();
    const bool has_overlap = tally.session_overlaps.count() > 0;
    if (has_overlap ||
        (tally.failover.count() > 0 &&
         tally.failover.median() > ticks_of_short_lease * lease_.environment.tick_seconds()))
      return;
    if (searches_.search(lease_.base, schedule::most) == Result::violated ||
        !searches_.validate(lease_.base)) {
      if (lease_.is_violated(lease_.base)) lease_.report(lease_.finding_at(lease_.base));
      return;
    }
    if (!lease_.holds(lease_.base)) return;
    lease_.scheduler.note_enough_proofs(lease_.table);
    conditions_.prove_each();
    lease_.section->margins.clear();
    record_evidence(lease_.table.result_at(lease_.base).proof->attempt.outcome);
  }

  // Returns the user's bounds on time. The others are 0.
  [[nodiscard]] Bounds users_bounds() const {
    Bounds bounds = lease_.lowest;
    if (!lease_.has_users_bounds()) return bounds;
    const Check check = lease_.scheduler.searches.target.check_with(lease_.table.plan.varied);
    for (const Axis* axis : lease_.time_axes()) {
      if (!lease_.scheduler.searches.target.fixed.contains(axis->key())) continue;
      const auto value = std::ranges::find(axis->values, check.settings[axis->key()]);
      bounds = bounds.with(*axis, static_cast<std::size_t>(value - axis->values.begin()));
    }
    return bounds;
  }

  // A pool repeats a failed call, which multiplies the states and the work of the server. So a slow
  // call is first tried without any failure.
  void look_without_failures() try {
    const Axis* const delay = lease_.table.plan.axis_of(kit::Fault::slow_call);
    if (delay == nullptr || lease_.violations.first() != nullptr) return;
    BoundsResult result{lease_.base_with(*delay)};
    auto attempt = lease_.scheduler.search(
        lease_.table, result,
        {{{"max_failures", "0"}}, Method::check, lease_.time_left() * schedule::some});
    if (!attempt || attempt->violated() == nullptr) return;
    if (!lease_.scheduler.looks_further()) lease_.scheduler.options.on_violation(*attempt);
    lease_.violations.add(result.bounds, *std::move(attempt));
  } catch (const kit::RuleFault&) {
    // The regular search of these bounds reports the fault.
  }

  // The conditions come first, because longer times can no longer change the verdict.
  void continue_from_users_bounds() {
    if (lease_.holds(lease_.base)) lease_.scheduler.note_enough_proofs(lease_.table);
    conditions_.prove_each();
    (void)raise_times();
  }

  // Enough pause or drift breaks every lease. A violation that needs neither is a better finding,
  // so the sweep looks for one first.
  void continue_from_lowest_bounds() {
    if (!lease_.has_users_bounds()) conditions_.look_for_bugs();
    lease_.base = combined(raise_times());
    if (are_margins_exact_ && lease_.holds(lease_.base))
      lease_.scheduler.note_enough_proofs(lease_.table);
    conditions_.prove_each();
  }

  // The base has no proof, so larger bounds would not get one either.
  void only_estimate() {
    const auto is_violated = [&] { return lease_.is_violated(lease_.base); };
    if (is_violated()) {
      lease_.table.reason =
          "a search cannot prove single_leader, since this lease has an overlap by design";
      return lease_.report(lease_.finding_at(lease_.base));
    }
    if (!estimator_.is_available()) return;
    if (lease_.time_left() > Seconds()) estimator_.estimate(schedule::half);
    if (!is_violated()) conditions_.try_together(schedule::half);
    if (is_violated()) return lease_.report(lease_.finding_at(lease_.base));
    conditions_.report_known_bugs();
    for (const Axis* axis : lease_.time_axes()) add_margin(*axis, {});
    conditions_.add_margins();
  }

  // ---- the bounds on time

  // Raises each bound on time alone, and returns the highest value that each one has reached.
  Bounds raise_times() {
    Bounds reached = lease_.base;
    std::size_t left = lease_.time_axes().size();
    for (const Axis* axis : lease_.time_axes()) {
      TimeResults known =
          raise_time(*axis, std::min(schedule::share_among(left--), schedule::most));
      reached = reached.with(*axis, *known.finished);
      add_margin(*axis, std::move(known));
    }
    return reached;
  }

  // Tries one more tick, then `any`, and then goes tick by tick. Sets `finished` and `violated`.
  TimeResults raise_time(const Axis& axis, double share) {
    const Seconds reserved = lease_.time_left() * (1 - share);
    std::size_t finished = lease_.base.position_on(axis);
    std::optional<std::size_t> violated;
    const auto finishes = [&](std::size_t position, double part) {
      const double spare = 1 - reserved / std::max(lease_.time_left(), Seconds(1e-9));
      if (spare <= 0) return false;
      const Bounds bounds = lease_.base.with(axis, position);
      Result result = searches_.search(bounds, spare * part);
      // Only the validation counts the time of a client's dials, so it may move this margin.
      if (result == Result::finished && lease_.environment.has_sockets &&
          axis.fault == kit::Fault::slow_call && !searches_.validate(bounds))
        result = lease_.is_violated(bounds) ? Result::violated : Result::undecided;
      if (result == Result::violated) violated = position;
      if (result == Result::finished) finished = position;
      return result == Result::finished;
    };
    const std::size_t any = axis.last_position();
    if (finished < any && finishes(finished + 1, 1) && finished < any &&
        !finishes(any, schedule::half)) {
      while (finished + 1 < any && finishes(finished + 1, 1)) {
      }
    }
    if (!searches_.validate(lease_.base.with(axis, finished)))
      finished = lease_.base.position_on(axis);
    return {.finished = finished, .violated = violated};
  }

  // Completes the searches' results with estimates and other known violations, and adds the margin.
  void add_margin(const Axis& axis, TimeResults known) {
    const auto bounds_at = [&](std::size_t position) { return lease_.base.with(axis, position); };
    known.first_open = known.finished ? *known.finished + 1 : lease_.base.position_on(axis);
    known.holds = known.finished && lease_.holds(bounds_at(*known.finished));
    for (std::size_t k = known.first_open; k < known.violated.value_or(axis.values.size()); ++k) {
      if (lease_.is_violated(bounds_at(k))) known.violated = k;
      if (const int runs = estimator_.clean_runs(bounds_at(k)); runs >= runs_of_estimate) {
        known.clean = k;
        known.clean_runs = runs;
      }
    }
    const bool is_exact = known.finished && (known.finished == axis.last_position() ||
                                             known.violated == known.first_open);
    are_margins_exact_ &= is_exact;
    if (known.clean) estimator_.keep_for_gate(bounds_at(*known.clean));
    if (known.violated)
      known.finding = lease_.finding_at(bounds_at(*known.violated), is_exact ? &axis : nullptr);
    const Margin& margin = lease_.section->margins.emplace_back(
        time_margin(axis, std::move(known), lease_.environment));
    if (margin.finding && !lease_.has_users_bounds()) lease_.report(*margin.finding);
  }

  // Margins that hold alone need not hold together. So this adds them to the base one by one, and
  // keeps each only if the combination is proved.
  Bounds combined(const Bounds& reached) {
    Bounds passing = lease_.base;
    for (const Axis* axis : lease_.time_axes()) {
      Bounds more = passing.with(*axis, reached.position_on(*axis));
      const Result result = searches_.search(more, schedule::half);
      if (result == Result::finished && searches_.validate(more)) passing = more;
      if (lease_.is_violated(more)) lease_.report(lease_.finding_at(more));
      if (result == Result::undecided) are_margins_exact_ = false;
    }
    return passing;
  }

  // ---- the verdict

  void conclude() {
    const BoundsResult& result = lease_.table.result_at(lease_.base);
    if (!result.is_validated()) return;
    if ((lease_.has_users_bounds() || are_margins_exact_) && !conditions_.lacks_trace()) {
      record_evidence(result.proof->attempt.outcome);
    } else {
      lease_.table.reason = "some margins were not found in time";
    }
    // No bound on time makes the sweep pass if the cluster does not recover.
    const bool is_stuck = lease_.scheduler.searches.closed.contains(std::string(recovers_name));
    if (!lease_.has_finding() || !lease_.holds(lease_.base) || is_stuck) return;
    lease_.section->settings = result.proof->attempt.check.settings.table();
    Assignments& passing = lease_.section->passing;
    for (const Axis* axis : lease_.time_axes()) {
      passing.emplace_back(axis->key(), axis->text_at(lease_.base.position_on(*axis)));
    }
    passing.insert(passing.end(), conditions_.excluded().begin(), conditions_.excluded().end());
  }

  void record_evidence(const CheckOutcome& proof) {
    ResultTable& table = lease_.table;
    table.evidence = {.has_proof = true,
                      .is_inconclusive = proof.verdict != Verdict::holds,
                      .has_work_left = proof.verdict == Verdict::incomplete};
    table.reason.clear();
    for (const Remark& one : proof.remarks) {
      const bool is_reason = one.is_decisive || one.kind == Remark::Kind::never_reached;
      if (!is_reason || one.is_allowed || !table.evidence.is_inconclusive) continue;
      table.inconclusive.insert(one.subject);
      table.reason += (table.reason.empty() ? "" : "; ") + one.text;
    }
  }

  LeaseSweep lease_;
  MarginEstimator estimator_;
  LeaseSearches searches_{lease_, estimator_};
  ConditionMargins conditions_{lease_, searches_, estimator_};
  bool are_margins_exact_ = true;  // No margin of time has undecided values.
};

class Margins final : public sweep::Strategy {
 public:
  Margins(Environment environment, const sweep::Offer* offer)
      : environment_(std::move(environment)), offer_(offer) {}

  [[nodiscard]] std::vector<sweep::Phase> phases() override {
    const auto seek = [this](Scheduler& scheduler, ResultTable& table, const Deadline& end) {
      has_sought_ = true;
      run(scheduler, table, end);
    };
    return {{schedule::proofs, seek}};
  }

  // Recovery may end the phases with a finding before the margins have had their turn.
  void look_further(Scheduler& scheduler, ResultTable& table, const Deadline& /*end*/) override {
    if (!has_sought_ && (table.simulations.empty() || scheduler.options.wants_proof))
      run(scheduler, table, scheduler.within_share({}, schedule::some));
  }

 private:
  void run(Scheduler& scheduler, ResultTable& table, const Deadline& end) {
    KeptResults& kept = kept_[table.plan.varied];
    const bool is_brief = !table.simulations.empty() && !scheduler.options.wants_proof;
    if (!kept.fits(table.plan)) {
      kept.violations.emplace(table.plan, scheduler.searches);
      if (offer_ != nullptr && !is_brief)
        kept.estimates.emplace(*offer_, scheduler, *kept.violations);
    }
    const Deadline last = is_brief ? scheduler.within_time_of_lease(1).not_after(end.end()) : end;
    MarginSearch(scheduler, table, last, environment_, kept).run();
  }

  Environment environment_;
  const sweep::Offer* offer_;
  std::map<Assignments, KeptResults> kept_;  // The key holds the varied settings.
  bool has_sought_ = false;
};

}  // namespace

std::shared_ptr<sweep::Strategy> margins(Environment environment, const sweep::Offer* offer) {
  return std::make_shared<Margins>(std::move(environment), offer);
}

}  // namespace scrutineer::node
