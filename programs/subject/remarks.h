// What makes the result of a node program worth less than it seems: a slip in its view, or a
// setting that has tested nothing.
#pragma once

#include <memory>

#include "checks/subject/subject.h"
#include "programs/rules/rules.h"
#include "programs/spot_checks/spot_checks.h"

namespace scrutineer::node {

/// Adds them after the remarks that any protocol gets (`checks/vacuity/`).
void add_remarks(const std::shared_ptr<const Rules>& rules, const Check& check,
                 const CheckOptions& options, const SpotCheckCounts& tests, CheckOutcome& outcome);

}  // namespace scrutineer::node
