// Formats the result of a sweep as text and as JSON.
#pragma once

#include <string>
#include <vector>

#include "checks/report/coverage.h"
#include "checks/sweep/results.h"

namespace scrutineer::sweep {

/// The facts from the command line that a report needs.
struct Invocation {
  std::string program;              // Scrutineer was started under this name.
  std::vector<std::string> target;  // These words name the target and its settings.
  Assignments not_varied;           // The sweep has kept these settings of the rules at one value.
  std::vector<std::string> assumptions, relies_on, warnings;
  SettingTable settings;             // The table has all settings that the target accepts.
  bool has_usual_properties = true;  // The sweep asks what `simulate` would by default.

  [[nodiscard]] nlohmann::ordered_json json_of(const Assignments& values) const;
  /// Returns `target` with these changes, as the command of this check's method accepts them.
  [[nodiscard]] std::vector<std::string> target_for(const Check& check, Assignments changes) const;
};

/// Returns the words of a command that reproduces the finding.
[[nodiscard]] std::vector<std::string> command_for(const Finding& finding,
                                                   const Invocation& invocation);
/// Returns that command as one line for a shell.
[[nodiscard]] std::string command_line_for(const Finding& finding, const Invocation& invocation);
/// Returns the line that lists what the finding needs, such as a crash.
[[nodiscard]] std::string needs_text(const Finding& finding);
/// Returns the full report: the table of bounds, the notes, and what the sweep has left out.
[[nodiscard]] std::string table_text(const SweepResult& result, const Invocation& invocation);
/// Returns a summary that fits on one screen. After a finding, it has only the margins.
[[nodiscard]] std::string summary_text(const SweepResult& result, const Invocation& invocation);
[[nodiscard]] std::vector<std::string> margin_texts(const SweepResult& result);
/// Lists the causes by harm, if real code has several.
[[nodiscard]] std::string causes_text(const SweepResult& result);
/// Returns the verdict. Unless a property is violated, the text also lists the largest proved
/// bounds, and the faults that no proof had.
[[nodiscard]] std::string verdict_text(const SweepResult& result);
/// Returns the code that has run in any proof or simulation; null if the target reports none.
[[nodiscard]] SharedCoverage coverage_of(const SweepResult& result, bool counts_simulation = true);
/// `docs/schemas/sweep.json` describes the members.
[[nodiscard]] std::string json_text(const SweepResult& result, const Invocation& invocation);

}  // namespace scrutineer::sweep
