#include "programs/sweep/lease_sweep.h"

#include <algorithm>
#include <utility>

#include "programs/properties/property_list.h"

namespace scrutineer::node {

using sweep::Axis;
using sweep::Bounds;
using sweep::Finding;

bool KeptResults::fits(const sweep::BoundsPlan& plan) const {
  return violations && plan.guessed == violations->plan.guessed &&
         std::ranges::equal(plan.axes, violations->plan.axes, {}, &Axis::key, &Axis::key);
}

LeaseSweep::LeaseSweep(sweep::Scheduler& its_scheduler, sweep::ResultTable& its_table,
                       const Deadline& end, const Environment& its_environment, KeptResults& kept)
    : scheduler(its_scheduler),
      table(its_table),
      environment(its_environment),
      violations(kept.violations.value()),
      end_(end),
      kept_(kept) {
  for (const Axis& axis : table.plan.other_axes()) {
    (axis.counts_ticks() ? time_axes_ : conditions_).push_back(&axis);
  }
  if (table.plan.servers().values.size() > 1) conditions_.push_back(&table.plan.servers());
  section->varied = table.plan.varied;
  table.sections.push_back(section);
}

bool LeaseSweep::has_users_bounds() const {
  return std::ranges::any_of(time_axes_, [&](const Axis* axis) {
    return scheduler.searches.target.fixed.contains(axis->key());
  });
}

bool LeaseSweep::holds(const Bounds& bounds) const {
  const sweep::BoundsResult& result = table.result_at(bounds);
  return result.is_validated() && result.proof->attempt.outcome.verdict == Verdict::holds;
}

Finding LeaseSweep::finding_at(const Bounds& bounds, const Axis* raised) {
  const KnownViolation& found = *violations.within(bounds);
  table.result_at(found.searched).status = sweep::Status::violated;
  return found.finding(table, environment, raised);
}

bool LeaseSweep::is_limit(const Finding& finding) const {
  if (finding.property().name != without_terms) return false;
  const Cause cause = scheduler.searches.cause_of(finding.attempt).value();
  const bool loses_sessions = tally() != nullptr && tally()->session_overlaps.count() > 0;
  const bool is_late = cause.harm == Harm::lease_overlap && !has_users_bounds();
  const bool has_orphan =
      scheduler.searches.least_bounds_of(finding.attempt)[kit::Fault::orphan] > 0;
  const bool is_orphan_late =
      has_orphan && tally() != nullptr && !scheduler.searches.target.fixed.contains("max_orphans");
  return loses_sessions || is_late || is_orphan_late || cause.doubt == Cause::Doubt::about_harm;
}

void LeaseSweep::report(const Finding& finding) {
  if (is_limit(finding)) return;
  has_finding_ = true;
  if (!scheduler.keeps_results() || std::exchange(kept_.has_reported_finding, true)) return;
  scheduler.add_finding(finding);
}

}  // namespace scrutineer::node
