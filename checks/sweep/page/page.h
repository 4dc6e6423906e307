// The folder of `sweep --html`. Its index is one page for the whole sweep: the verdict, the
// findings, and the evidence in the order of its strength.
//
// The page knows no facts of its own. It takes them from the functions of the text report and of
// the JSON, and adds only the sentences that say how much each kind of evidence is worth.
#pragma once

#include "checks/suite/reports/suite_report.h"
#include "checks/sweep/report.h"

namespace scrutineer::sweep {

/// Returns the index, a page for each finding, and the pages of the runs. None of them needs
/// anything from elsewhere. REQUIRES: `runs` comes from `suite_report_of(result)`.
[[nodiscard]] Pages sweep_html(const SweepResult& result, const Invocation& invocation,
                               const SuiteReport& runs);

}  // namespace scrutineer::sweep
