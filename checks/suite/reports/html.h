// The parts of a suite's pages that the page of a sweep uses too.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checks/suite/reports/suite_report.h"

namespace scrutineer {

/// Returns a whole page with this markup as its body. `own_style` follows the common style sheets.
[[nodiscard]] std::string report_page(const std::string& title, const std::string& body,
                                      std::string_view own_style = "");

/// Returns the name of each run's page, in the order of the runs.
[[nodiscard]] std::vector<std::string> run_page_names(const Suite& suite);

/// Returns the pages of the runs and of their counterexamples. They link back to "index.html".
[[nodiscard]] Pages run_pages(const SuiteReport& report);

}  // namespace scrutineer
