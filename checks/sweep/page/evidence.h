// The sections of a sweep's page that say what the sweep has tried, and how much that is worth.
//
// A reader must never take a sample for a proof. So each kind of evidence has its own heading and
// its own words, and the section stays on the page when it has nothing to list.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checks/sweep/results.h"

namespace scrutineer::sweep {

/// Returns "" unless the target is a lease.
[[nodiscard]] std::string margins_section(const SweepResult& result);
/// `faults_left_out` names the faults that no proof had.
[[nodiscard]] std::string proved_section(const SweepResult& result,
                                         const std::vector<std::string>& faults_left_out);
[[nodiscard]] std::string partly_searched_section(const SweepResult& result);
[[nodiscard]] std::string sampled_section(const SweepResult& result);
[[nodiscard]] std::string failover_section(const SweepResult& result);

/// Converts lines of the text report, each with its label in the first column, to a list.
[[nodiscard]] std::string labelled_list(const std::string& lines);
/// Returns a list that the reader can fold; "" if there are no texts.
[[nodiscard]] std::string text_list(std::string_view heading, const std::vector<std::string>& texts,
                                    bool is_open);

}  // namespace scrutineer::sweep
