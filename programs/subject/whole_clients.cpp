// A search runs patched clients, whose dials take no time and never fail. The real client may need
// far longer for a call, or fail in other ways. So a proof counts only if some simulated runs of
// the whole client, within the same bounds, find nothing either.
#include <algorithm>

#include <fmt/format.h>

#include "checks/subject/evidence.h"
#include "programs/simulation/runs/run.h"
#include "programs/subject/program_subject.h"

namespace scrutineer::node {
namespace {

// The first runs have each form of a lasting outage, which is what tests a client's dials.
constexpr std::uint64_t runs_of_comparison = 40;

// The other faults, such as crashes, strike both kinds of client alike.
std::string key_of(const CheckedProgram& program, const Check& check) {
  std::string key = program.hello_for(check.settings);
  key.erase(0, key.find(R"("settings")"));
  for (const kit::FaultRow& row : kit::faults) {
    if (row.most == no_bound) key += fmt::format(" {}", check.settings[row.key]);
  }
  for (const std::string_view name : check.properties.names) key += name;
  return key;
}

}  // namespace

void ProgramSubject::compare_with_whole_clients(const Check& check, const CheckOptions& options,
                                                CheckOutcome& outcome) const {
  if (!program_->environment().has_sockets || !has_simulator() || check.properties.names.empty() ||
      earned_verdict(outcome) != Verdict::holds)
    return;
  const std::string key = key_of(*program_, check);
  const std::lock_guard lock(comparing_);
  if (agreed_.contains(key)) return;
  Check same = check;
  same.properties.liveness.clear();
  for (const Setting& one : check.settings.table()) same.simulation.given_keys.emplace(one.key);
  const auto runs = simulator(same, simulation::Measure::election);
  const simulation::Effort effort{.runs_max = runs_of_comparison,
                                  .deadline = options.search.deadline(),
                                  .threads = options.search.threads};
  const simulation::Tally& tally = runs->tally();
  if (std::optional<simulation::Found> found = runs->go_on(effort)) {
    std::erase_if(outcome.properties,
                  [](const CheckedProperty& one) { return one.kind == PropertyKind::reachable; });
    for (CheckedProperty& one : outcome.properties) {
      one.verdict = PropertyVerdict::undecided;
      if (one.name == found->property.name) one = found->property;
    }
    outcome.stop = StopReason::violation;
    outcome.remarks = {notice("adapter",
                              "the search has found nothing, but its client connects at once and "
                              "never in vain; this run is a simulation of the whole client")};
  } else if (tally.unconfirmed.count > 0) {
    outcome.remarks.push_back({"simulation", tally.unconfirmed.first_reason, true});
  } else if (!tally.obstacle.empty() || 2 * tally.void_runs.count > runs_of_comparison) {
    outcome.remarks.push_back(simulation::warning(
        "whole client", "this proof leaves out the client's dials, and " +
                            (tally.obstacle.empty()
                                 ? "its simulated runs end early: " + tally.void_runs.first_reason
                                 : tally.obstacle)));
    outcome.remarks.back().subject = "adapter";
  } else if (tally.runs < runs_of_comparison) {
    throw WorkStopped{effort.deadline.reason_to_stop().value_or(StopReason::time_limit),
                      "before the whole client had been simulated"};
  } else {
    agreed_.insert(key);
  }
}

}  // namespace scrutineer::node
