// Lists the findings on the page of a sweep, the worst harm first.
#pragma once

#include <string>

#include "checks/suite/reports/suite_report.h"
#include "checks/sweep/report.h"

namespace scrutineer::sweep {

/// Returns the section, or "" without a finding. Adds "finding-1.html" and so on to `pages`; these
/// link back to the index by its `title`.
[[nodiscard]] std::string findings_section(const SweepResult& result, const Invocation& invocation,
                                           const std::string& title, Pages& pages);

}  // namespace scrutineer::sweep
