// The result of a sweep for people and for programs.
#pragma once

#include <string>
#include <vector>

#include "checks/report/coverage.h"
#include "checks/sweep/results.h"

namespace scrutineer::sweep {

/// What only the command line knows of a sweep.
struct Invocation {
  std::string program;              // the name of this one
  std::vector<std::string> target;  // the words that name the target and its settings
  Assignments not_varied;           // the settings that the rules have declared
  std::vector<std::string> assumptions;
  SettingTable settings;  // of the target

  [[nodiscard]] nlohmann::ordered_json json_of(const Assignments& values) const;
};

/// The words of the command that finds it again.
[[nodiscard]] std::vector<std::string> command_for(const Finding& finding,
                                                   const Invocation& invocation);
/// Returns that command as one line for a shell.
[[nodiscard]] std::string command_line_for(const Finding& finding, const Invocation& invocation);
/// The line that says what the finding needs.
[[nodiscard]] std::string needs_text(const Finding& finding);
/// The table of rungs, and what the sweep has left out.
[[nodiscard]] std::string table_text(const SweepResult& result, const Invocation& invocation);
/// What the user needs of that table on one screen. Beside a finding, only the margins are left.
[[nodiscard]] std::string summary_text(const SweepResult& result, const Invocation& invocation);
[[nodiscard]] std::vector<std::string> margin_texts(const SweepResult& result);
/// The verdict. Unless a property is violated, the largest proved bounds follow, and the faults
/// that no proof had.
[[nodiscard]] std::string verdict_text(const SweepResult& result);
/// The code that has run in any search up to the last proof; null if the target does not tell.
[[nodiscard]] SharedCoverage coverage_of(const SweepResult& result);
/// `docs/json.md` has the members.
[[nodiscard]] std::string json_text(const SweepResult& result, const Invocation& invocation);

}  // namespace scrutineer::sweep
