// Remarks that qualify the result for a node program, such as a mistake in its view or a setting
// that has tested nothing.
#pragma once

#include <memory>

#include "checks/subject/subject.h"
#include "programs/rules/rules.h"
#include "programs/spot_checks/spot_checks.h"

namespace scrutineer::node {

/// Returns the mistakes in the view that leave default properties out, unless the user allows them.
[[nodiscard]] std::vector<Remark> view_errors(const Vocabulary& words, const Check& check);

/// Returns a remark for each statement of SQL that has never succeeded so far, and a warning if the
/// nodes' writes are not checked for fencing.
[[nodiscard]] std::vector<Remark> remarks_on_store(const Program& program, const Check& check);

/// Appends to the remarks that every protocol gets (`checks/vacuity/`).
void add_remarks(const std::shared_ptr<const Rules>& rules, const Check& check,
                 const CheckOptions& options, const SpotCheckCounts& tests, CheckOutcome& outcome);

}  // namespace scrutineer::node
