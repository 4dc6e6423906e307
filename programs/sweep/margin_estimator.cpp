#include "programs/sweep/margin_estimator.h"

#include <algorithm>
#include <vector>

#include "checks/sweep/schedule.h"

namespace scrutineer::node {

using sweep::Axis;
using sweep::Bounds;
namespace schedule = sweep::schedule;

LeaseSweep::Axes MarginEstimator::without_margin(LeaseSweep::Axes axes) const {
  std::erase_if(axes, [&](const Axis* one) {
    return std::ranges::count(lease_.section->margins, one->key(), &Margin::key) > 0;
  });
  return axes;
}

void MarginEstimator::estimate(double share) {
  if (!estimates_) return;
  estimated_from_ = lease_.base;
  std::vector<Bounds> others;
  for (const Axis* axis : without_margin(lease_.conditions()))
    others.push_back(lease_.base_with(*axis));
  // Without bounds from the user every violation counts, so the first one is announced at once.
  const bool announces =
      lease_.violations.first() == nullptr && !lease_.has_finding() && !lease_.has_users_bounds();
  estimates_->seek(lease_.base, others, without_margin(lease_.time_axes()),
                   lease_.time_left() * share);
  if (announces && lease_.violations.first() != nullptr && !lease_.scheduler.looks_further())
    lease_.scheduler.options.on_violation(lease_.violations.first()->attempt);
}

// Only a proof of the user's bounds can make the sweep hold, so the margins wait for that proof.
void MarginEstimator::estimate_before_retry(const Bounds& bounds) {
  const bool decides_verdict =
      lease_.has_users_bounds() && !lease_.has_finding() && bounds == lease_.base;
  if (!decides_verdict) return estimate(schedule::some);
  if (estimates_) estimates_->seek(bounds, {}, {}, lease_.time_left() * schedule::glance);
}

bool MarginEstimator::finds_violation(const Bounds& bounds, sweep::Seconds time_max) {
  if (!estimates_) return false;
  estimates_->sample(bounds, time_max);
  return lease_.is_violated(bounds);
}

int MarginEstimator::clean_runs(const Bounds& bounds) const {
  return estimates_ ? estimates_->clean_runs(bounds) : 0;
}

bool MarginEstimator::lacks_trace(const Bounds& bounds) const {
  return estimates_ && estimates_->is_violated_within(bounds) && !lease_.is_violated(bounds);
}

void MarginEstimator::keep_for_gate(const Bounds& bounds) {
  if (clean_runs(bounds) > 0) lease_.table.clean_hunts.push_back(estimates_->clean_hunt(bounds));
}

}  // namespace scrutineer::node
