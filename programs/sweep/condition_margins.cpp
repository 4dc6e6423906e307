#include "programs/sweep/condition_margins.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "checks/sweep/schedule.h"

namespace scrutineer::node {

using sweep::Axis;
using sweep::Bounds;
using sweep::PairHunts;
using sweep::Seconds;
namespace schedule = sweep::schedule;

ConditionMargins::ConditionMargins(LeaseSweep& lease, LeaseSearches& searches,
                                   MarginEstimator& estimator)
    : lease_(lease),
      searches_(searches),
      estimator_(estimator),
      pairs_(std::make_shared<PairHunts>(lease.table.plan.varied)) {
  lease.table.sections.push_back(pairs_);
}

// ---- one condition at a time

void ConditionMargins::look_for_bugs() {
  for (const Axis* axis : lease_.conditions()) {
    if (!axis->is_event() && !axis->is_switch()) continue;
    const Bounds bounds = lease_.base_with(*axis);
    if (searches_.search(bounds, schedule::little) == Result::violated)
      lease_.report(lease_.finding_at(bounds, axis));
  }
  report_known_bugs();
  try_together(schedule::little);
  report_known_bugs();
}

void ConditionMargins::prove_each() {
  const double share = lease_.has_users_bounds() ? schedule::some : schedule::half;
  for (const Axis* axis : lease_.conditions()) {
    const Bounds bounds = lease_.base_with(*axis);
    const Result result = searches_.search(bounds, share);
    if (result == Result::violated) lease_.report(lease_.finding_at(bounds, axis));
    if (result == Result::finished) (void)searches_.validate(bounds);
  }
  try_together(schedule::half);
  add_margins();
}

void ConditionMargins::report_known_bugs() {
  for (const Axis* axis : lease_.conditions()) {
    const Bounds bounds = lease_.base_with(*axis);
    if (lease_.is_violated(bounds))
      lease_.report(lease_.finding_at(bounds, lease_.holds(lease_.base) ? axis : nullptr));
  }
}

void ConditionMargins::add_margins() {
  std::vector<Margin>& margins = lease_.section->margins;
  const std::size_t first = margins.size();
  for (const Axis* axis : lease_.conditions()) {
    const Margin& margin = margins.emplace_back(margin_of(*axis));
    if (!margin.finding) continue;
    exclude(*axis);
    lease_.report(*margin.finding);
  }
  std::ranges::move(joint_margins_, std::back_inserter(margins));
  for (Margin& one : std::span(margins).subspan(first)) {
    if (one.finding && lease_.is_limit(*one.finding))
      one.text += "; that is a limit of the lease, and no bug";
  }
  const Bounds all = with_open_conditions();
  lacks_trace_ |= estimator_.lacks_trace(all);
  if (open_conditions().size() > 1) estimator_.keep_for_gate(all);
}

Margin ConditionMargins::margin_of(const Axis& axis) {
  const Bounds bounds = lease_.base_with(axis);
  if (lease_.is_violated(bounds)) {
    const bool is_needed = lease_.table.result_at(lease_.base).is_validated();
    return violated_margin(axis, lease_.finding_at(bounds, is_needed ? &axis : nullptr));
  }
  if (lease_.holds(bounds)) return proved_margin(axis, bounds);
  lacks_trace_ |= estimator_.lacks_trace(bounds);
  // The directed runs may have tried this condition only before the base was raised.
  const bool is_from_lowest = estimator_.clean_runs(bounds) == 0;
  const Bounds sampled =
      is_from_lowest ? lease_.table.plan.with_one_more(lease_.lowest, axis) : bounds;
  const int runs = estimator_.clean_runs(sampled);
  if (runs == 0 || lacks_trace_) return undecided_margin(axis);
  estimator_.keep_for_gate(sampled);
  return estimated_margin(axis, sampled, runs, is_from_lowest);
}

void ConditionMargins::exclude(const Axis& axis) {
  excluded_ = sweep::with_changes(std::move(excluded_), {{axis.key(), axis.text_at(0)}});
}

// ---- several conditions at once

// Returns the conditions that no known violation rules out.
LeaseSweep::Axes ConditionMargins::open_conditions() const {
  LeaseSweep::Axes all = lease_.conditions();
  std::erase_if(all, [&](const Axis* one) {
    return lease_.is_violated(lease_.base_with(*one)) || sweep::has_key(excluded_, one->key());
  });
  return all;
}

Bounds ConditionMargins::with_open_conditions() const {
  Bounds all = lease_.base;
  for (const Axis* axis : open_conditions()) all = lease_.table.plan.with_one_more(all, *axis);
  return all;
}

// Hunts find short runs of any kind, and directed runs find runs that outlast a lease. So each of
// the two gets half of the time.
void ConditionMargins::try_together(double share) {
  if (open_conditions().size() < 2) return;
  if (std::exchange(tried_together_from_, lease_.base) == lease_.base) return;
  const Seconds half = lease_.time_left() * share / 2;
  const Deadline end = Deadline(lease_.scheduler.searches.now()).later_by(half);
  pairs_->run(lease_.scheduler, lease_.table.plan, lease_.base, open_conditions(), end,
              [&](const Bounds& bounds, Seconds time_max, std::uint64_t states_max) {
                return hunt_pair(bounds, time_max, states_max);
              });
  if (open_conditions().size() < 2) return;
  const Bounds all = with_open_conditions();
  if (estimator_.finds_violation(all, std::min(half, lease_.time_left())))
    add_joint_margin(with_fewer_conditions(all));
}

// A run under all conditions contains many faults that its violation does not need. This drops
// each condition without which a violation is still found.
Bounds ConditionMargins::with_fewer_conditions(Bounds bounds) {
  const LeaseSweep::Axes all = open_conditions();
  for (auto axis = all.rbegin(); axis != all.rend(); ++axis) {
    const Bounds fewer = bounds.with(**axis, 0);
    const Seconds time_max = lease_.time_left() * schedule::little;
    if (lease_.is_violated(fewer) || estimator_.finds_violation(fewer, time_max)) bounds = fewer;
  }
  return bounds;
}

PairHunts::Result ConditionMargins::hunt_pair(const Bounds& bounds, Seconds time_max,
                                              std::uint64_t states_max) try {
  const Bounds all = with_open_conditions();
  const auto is_ruled_out = [&](const Axis* one) {
    return bounds.raises(*one) && !all.raises(*one);
  };
  if (std::ranges::any_of(lease_.conditions(), is_ruled_out)) return PairHunts::Result::needless;
  sweep::BoundsResult result{bounds};
  auto attempt = lease_.scheduler.search(lease_.table, result, Method::hunt, time_max, states_max);
  if (!attempt) return PairHunts::Result::missed;
  if (attempt->violated() == nullptr) return PairHunts::result_of(*attempt);
  lease_.violations.add(bounds, *std::move(attempt));
  add_joint_margin(bounds);
  return PairHunts::Result::needless;
} catch (const kit::RuleFault& fault) {
  lease_.table.result_at(bounds).refuse({"some bounds", fault.what()});
  return PairHunts::Result::missed;
}

// Adds nothing if one condition alone causes a violation, since its own margin reports that.
void ConditionMargins::add_joint_margin(const Bounds& bounds) {
  LeaseSweep::Axes needed = lease_.conditions();
  const Bounds& least = lease_.violations.within(bounds)->least;
  std::erase_if(needed, [&](const Axis* one) { return !least.raises(*one); });
  if (needed.empty()) return;
  for (const Axis* axis : needed) {
    if (searches_.search(lease_.base_with(*axis), schedule::little) == Result::violated) return;
  }
  const sweep::Finding finding = lease_.finding_at(bounds);
  joint_margins_.push_back(joint_margin(needed, finding));
  exclude(*needed[0]);
  lease_.report(finding);
}

}  // namespace scrutineer::node
