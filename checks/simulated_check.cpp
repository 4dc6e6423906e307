#include "checks/simulated_check.h"

#include <algorithm>

#include <fmt/format.h>

#include "checks/subject/evidence.h"
#include "explorer/search/progress.h"

namespace scrutineer {
namespace {

using simulation::Found;
using simulation::Tally;

std::vector<CheckedProperty> sampled_properties(const Check& check,
                                                const std::vector<Found>& findings, bool is_whole) {
  std::vector<CheckedProperty> all;
  for (const std::string& name : check.properties.asked()) {
    const auto found =
        std::ranges::find(findings, name, [](const Found& one) { return one.property.name; });
    CheckedProperty& one =
        all.emplace_back(found == findings.end() ? CheckedProperty() : found->property);
    if (one.trace) continue;
    const auto text = std::ranges::find(check.protocol->properties, name, &PropertyText::name);
    const bool is_listed = text != check.protocol->properties.end();
    one.name = name;
    one.sentence =
        is_listed ? std::string(text->sentence) : check.properties.recovery()->sentence();
    if (is_listed) one.kind = text->kind;
    if (is_whole) one.verdict = PropertyVerdict::sampled;
  }
  return all;
}

// Samples differ a little after any edit, so a figure has to be nearly twice as bad.
bool is_much_worse(double now, double before) { return now >= std::max(before * 1.8, before + 1); }

bool floods_store(const simulation::Figures& kept, const Tally& tally) {
  constexpr std::string_view calls = "calls_a_minute";
  return kept.contains(calls) && tally.figures.contains(calls) &&
         is_much_worse(tally.figures.at(calls), kept.at(calls));
}

void keep_figures(const simulation::Figures& kept, const Tally& tally,
                  std::vector<Remark>& remarks) {
  for (const simulation::Figure& row : simulation::figure_rows) {
    if (row.kind == simulation::Figure::Kind::margin || !kept.contains(row.name)) continue;
    // A node that no longer listens for a signal stops as if it had crashed.
    const auto found = tally.figures.find(
        row.name == "failover_after_stop" && !tally.figures.contains(row.name) ? "failover"
                                                                               : row.name);
    const double before = kept.at(row.name);
    if (found == tally.figures.end()) {
      // A fix may end all overlaps, and a node that nobody can stop has no time for that.
      if (tally.runs == 0 || row.name.starts_with("overlap") || row.name.starts_with("stop"))
        continue;
      remarks.push_back(
          {std::string(row.name), fmt::format("no run could measure {}", row.name), true});
    } else if (is_much_worse(found->second, before)) {
      remarks.push_back({std::string(row.name),
                         fmt::format("{}; the gate has {} = {:g}", row.text_with(found->second),
                                     row.name, before),
                         true});
    }
  }
}

// No `allow` accepts these remarks, since the run would then pass without evidence.
void demand_evidence(const Check& check, const Tally& tally, std::vector<Remark>& remarks) {
  if (const std::string why = tally.shortcoming(); !why.empty())
    remarks.push_back({"simulation", why, true});
  if (tally.obstacle.empty()) keep_figures(check.simulation.kept, tally, remarks);
  for (const simulation::Achievement* one : simulation::achievements) {
    if (check.simulation.keeps.contains(one->name) && !tally.achieved.contains(one->name) &&
        tally.obstacle.empty())
      remarks.push_back({std::string(one->name), std::string(one->loss), true});
  }
}

}  // namespace

void add_simulated_defaults(Check& check) {
  std::vector<std::string_view>& names = check.properties.names;
  if (check.properties.companions_stop) return;
  for (const std::string_view one : check.protocol->simulated_defaults(check.settings)) {
    if (std::ranges::count(names, one) == 0) names.push_back(one);
  }
}

void ask_for_simulation(Check& check) {
  check.method = Method::simulate;
  add_simulated_defaults(check);
  if (!check.properties.companions_stop &&
      check.protocol->obstacle_to_recovery(check.settings).empty())
    check.properties.liveness = {{LivenessKind::recovers, ""}};
}

Simulated run_simulation(const Check& check, const SearchOptions& options) {
  const auto begin = WorkClock::now();
  auto last_progress = begin;
  const auto simulator = check.protocol->simulator(check);
  simulation::Effort effort{.runs_max = check.simulation.runs,
                            .deadline = options.deadline(),
                            .threads = options.threads};
  effort.goes_on = [&](const Tally& tally) {
    report_runs(tally, options, begin, last_progress);
    return !floods_store(check.simulation.kept, tally);
  };
  Simulated result;
  const Tally& tally = simulator->tally();
  while (std::optional<Found> found = simulator->go_on(effort)) {
    // The last run may have further findings.
    if (found->property.stops_search && !options.continue_after_violation)
      effort.runs_max = tally.runs;
    result.findings.push_back(*std::move(found));
  }
  std::ranges::stable_sort(result.findings, {}, [](const Found& one) { return one.cause.harm; });

  CheckOutcome& outcome = result.outcome;
  outcome.simulated = std::make_shared<const Tally>(tally);
  outcome.remarks = tally.remarks;
  outcome.coverage = simulator->coverage();
  if (!result.findings.empty()) {
    outcome.stop = StopReason::violation;
    const Found& worst = result.findings[0];
    if (check.simulation.allows_limits) {
      outcome.remarks.push_back(
          notice("accept", worst.advice.empty()
                               ? "the name of this cause, for accept, is " + worst.cause.name()
                               : worst.advice));
    }
  } else if (floods_store(check.simulation.kept, tally)) {
    keep_figures(check.simulation.kept, tally, outcome.remarks);
  } else if ((tally.runs < check.simulation.runs || tally.awaits_figures) &&
             tally.obstacle.empty()) {
    outcome.stop = effort.deadline.reason_to_stop().value_or(StopReason::time_limit);
  } else {
    demand_evidence(check, tally, outcome.remarks);
  }
  outcome.properties =
      sampled_properties(check, result.findings, outcome.stop == StopReason::exhausted);
  outcome.verdict = earned_verdict(outcome);
  outcome.seconds = Deadline::Seconds(WorkClock::now() - begin).count();
  return result;
}

void report_runs(const Tally& tally, const SearchOptions& options, WorkClock::time_point begin,
                 WorkClock::time_point& last) {
  std::optional<Progress> progress = due_progress(options, begin, last);
  if (!progress) return;
  progress->runs = tally.runs;
  options.on_progress(*progress);
}

CheckOutcome outcome_with(const Found& found, const Tally& tally) {
  CheckOutcome outcome;
  outcome.verdict = Verdict::violated;
  outcome.stop = StopReason::violation;
  outcome.properties = {found.property};
  outcome.simulated = std::make_shared<const Tally>(tally);
  return outcome;
}

}  // namespace scrutineer
