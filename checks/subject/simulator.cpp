#include "checks/subject/simulator.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/contract.h"
#include "traces/text/amounts.h"

namespace scrutineer::simulation {

std::string simulated_time_text(double seconds) {
  constexpr double hour = 3600;
  if (seconds >= hour) return fmt::format("{:.1f} h", seconds / hour);
  return seconds < 10 ? fmt::format("{:.2g} s", seconds) : fmt::format("{:.0f} s", seconds);
}

std::string Figure::text_with(double value) const {
  SCRUTINEER_REQUIRES(kind != Kind::margin);
  return fmt::format(fmt::runtime(words), kind == Kind::time ? simulated_time_text(value)
                                                             : fmt::format("{:.0f}", value));
}

void Durations::add(double seconds) {
  constexpr std::size_t kept_max = 1000;
  if (count_++ < kept_max) sorted_.insert(std::ranges::upper_bound(sorted_, seconds), seconds);
  worst_ = std::max(worst_, seconds);
}

double Durations::median() const {
  SCRUTINEER_REQUIRES(count_ > 0);
  return sorted_[sorted_.size() / 2];
}

std::string Tally::shortcoming() const {
  if (!obstacle.empty()) return obstacle;
  if (unconfirmed.count > 0) return unconfirmed.first_reason;
  if (2 * void_runs.count > runs) return "most runs ended early: " + void_runs.first_reason;
  if (leader_changes == 0)
    return fmt::format("{} saw no change of leader", count_text(runs, "run", "runs"));
  if (undecided.count > recovered) return "recovery is undecided: " + undecided.first_reason;
  if (!vacuous.empty()) return vacuous.begin()->second;
  return untested.empty() ? "" : fmt::format("no run has tested {}", fmt::join(untested, ", "));
}

std::string Tally::shortcoming_for_sweep() const {
  constexpr std::uint64_t changes_min = 20;
  if (!obstacle.empty()) return obstacle;
  if (runs < runs_of_pass)
    return fmt::format("the time has allowed {} of the {} runs that a pass needs", runs,
                       runs_of_pass);
  if (std::string why = shortcoming(); !why.empty()) return why;
  if (leader_changes < changes_min)
    return fmt::format("the leader has changed only {}",
                       count_text(leader_changes, "time", "times"));
  if (awaits_figures) return "the margins were not measured in time";
  return missing_faults.empty() ? ""
                                : fmt::format("no run has had {}", fmt::join(missing_faults, ", "));
}

}  // namespace scrutineer::simulation
