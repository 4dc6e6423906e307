#include "programs/sweep/known_violations.h"

#include <tuple>

#include "checks/sweep/proving.h"
#include "programs/sweep/time_axes.h"

namespace scrutineer::node {

using sweep::Axis;
using sweep::Finding;

std::string_view condition_text(const Axis& axis) {
  return axis.fault ? kit::row_of(*axis.fault).name : "three servers";
}

Finding KnownViolation::finding(const sweep::ResultTable& table, const Environment& environment,
                                const Axis* raised) const {
  Finding made = Finding::of(attempt, is_shortest());
  for (const Axis& axis : table.plan.axes) {
    if (!least.raises(axis)) continue;
    const bool is_sure =
        &axis == raised || sweep::has_proof(table, least.with(axis, least.position_on(axis) - 1));
    if (axis.counts_ticks()) {
      made.add_need(time_texts(axis, least.position_on(axis), environment).need, is_sure);
    } else if (axis.fault) {
      made.add_need(*axis.fault, is_sure);
    } else {
      made.add_need(std::string(condition_text(axis)), is_sure);
    }
  }
  return made;
}

void KnownViolations::add(const sweep::Bounds& searched, sweep::Attempt attempt) {
  sweep::Bounds least = plan.lowered(searched, searches_.least_bounds_of(attempt));
  all_.push_back({searched, std::move(least), std::move(attempt)});
}

const KnownViolation* KnownViolations::within(const sweep::Bounds& bounds) const {
  const auto rank = [&](const KnownViolation& one) {
    return std::tuple(bounds.includes(one.searched), one.is_shortest());
  };
  const KnownViolation* best = nullptr;
  for (const KnownViolation& one : all_) {
    if (bounds.includes(one.least) && (best == nullptr || rank(one) > rank(*best))) best = &one;
  }
  return best;
}

}  // namespace scrutineer::node
