#include "cli/commands/adapter_report.h"

#include <algorithm>

#include "checks/report/summary_lines.h"
#include "cli/files/node_programs.h"
#include "programs/wire/plain_text.h"

namespace scrutineer::cli {

using Stage = node::AdapterTrial::Stage;

std::string guesses_text(std::string_view label, const node::Guesses& guesses,
                         std::size_t lines_max) {
  std::string text;
  for (std::size_t k = 0; k < std::min(guesses.size(), lines_max); ++k)
    text += labelled(std::exchange(label, ""), guesses[k].line());
  if (guesses.size() > lines_max)
    text += labelled("", fmt::format("and {} more", guesses.size() - lines_max));
  return text;
}

std::string trial_text(const node::AdapterTrial& trial, const node::Guesses& guesses) {
  constexpr std::size_t suspects_max = 5;
  const char* const opening = trial.has_run() ? "without faults, " : "";
  std::string text;
  for (const std::string& line : node::obstacle_lines(opening + trial.summary))
    text += labelled(text.empty() ? "trial" : "", line);
  for (const std::string& line : trial.nodes) text += labelled("", line);
  for (const std::string& line : trial.log) text += labelled("", line);
  return text + labelled("warning", trial.warning) +
         guesses_text("check first", guesses_about(guesses, trial.suspects), suspects_max);
}

AdapterReport::AdapterReport(const Check& check, const Deadline& deadline) {
  if (!check.protocol->has_simulator()) return;
  node::CheckedProgram& program = latest_program().program();
  guesses_ = node::guesses_of(program.command());
  // With properties of the user's own, the program need not be an election.
  if (!check.properties.companions_stop)
    trial_ = node::try_election(program, check.settings, deadline);
}

bool AdapterReport::has_failed() const {
  return trial_.has_run() && trial_.stage != Stage::elected;
}

// A panic and a second leader get a finding at once, which says more.
std::string AdapterReport::opening_text() const {
  if (trial_.stage == Stage::elected) return labelled("warning", trial_.warning);
  if (trial_.nodes.empty() || trial_.stage == Stage::several_leaders) return "";
  return trial_text(trial_, guesses_);
}

std::string AdapterReport::closing_text(const sweep::SweepResult& result) const {
  constexpr std::size_t guesses_max = 3;
  if (has_failed()) {
    const std::string failure = trial_.summary.substr(0, trial_.summary.find(": "));
    return labelled("adapter", fmt::format("even without faults, {}; make sure that the adapter "
                                           "runs and shows the nodes as your service does",
                                           failure)) +
           guesses_text("check first", guesses_about(guesses_, trial_.suspects), guesses_max);
  }
  // The view decides what is checked at all, so its guesses must not be cut off.
  node::Guesses open = guesses_;
  std::ranges::stable_partition(open, [](const node::Guess& one) { return one.topic == "view"; });
  if (!result.findings.empty()) {
    const bool has_restart = std::ranges::any_of(result.findings[0].needs, [](const Need& one) {
      return one.text.find("crash") != std::string::npos;
    });
    std::ranges::stable_partition(
        open, [&](const node::Guess& one) { return (one.topic == "disk") == has_restart; });
  }
  return guesses_text("guessed", open, guesses_max);
}

}  // namespace scrutineer::cli
