// The bounds on time that the sweep of a lease raises, and their words in a report.
#pragma once

#include <string>

#include "checks/sweep/plan_builder.h"
#include "programs/wire/wire.h"

namespace scrutineer::node {

/// Adds an axis for each bound on time that is not varied: every number of ticks, and then `any`.
void add_time_axes(sweep::PlanBuilder& builder, const Settings& usual);

struct TimeTexts {
  std::string amount;  // An amount reads like "2 s".
  std::string need;    // A need reads like "a call that takes 2 s".
  std::string limit;   // A limit reads like "up to 2 s".
  std::string topic;   // A topic reads like "slow calls".
};
/// REQUIRES: axis.counts_ticks().
[[nodiscard]] TimeTexts time_texts(const sweep::Axis& axis, std::size_t position,
                                   const Environment& environment);

}  // namespace scrutineer::node
