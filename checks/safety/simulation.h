// A whole simulation: walk, walk again to what was found, shorten it, have it judged.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checks/subject/outcome.h"
#include "explorer/paths/shortening.h"
#include "explorer/verdict.h"
#include "explorer/walks/simulation.h"
#include "explorer/work_clock.h"
#include "traces/judge.h"

namespace scrutineer {

/// Walks through `walked`, which may keep answers, and has the judge replay each trace on `told`,
/// which has the same states and actions. Both property lists are the same properties in the same
/// order. Throws as `simulate_walks` does, and TraceRejected if the judge does not accept a trace.
template <TransitionSystem Walked, TransitionSystem Told>
SimulationOutcome<Told> simulate_judged(
    const Walked& walked, const std::vector<Property<typename Walked::State>>& walked_properties,
    const Told& told, const std::vector<Property<typename Told::State>>& properties,
    const SimulationOptions& options) {
  const auto begin = WorkClock::now();
  const ShorteningLimits limits{options.deadline().with_grace()};
  const SimulationResult result = simulate_walks(walked, walked_properties, options);
  SimulationOutcome<Told> outcome;
  outcome.stop = result.stop;
  outcome.statistics = result.statistics;
  for (const auto kind : walked.action_kinds()) outcome.action_kinds.emplace_back(kind);
  for (std::size_t p = 0; p < properties.size(); ++p) {
    PropertyOutcome<Told> one{summary_of(properties[p])};
    std::optional<WalkEvidence> evidence;
    if (const auto& found = result.findings[p]) {
      const auto shortened =
          shorten(walked, walked_properties[p], walked_path(walked, options.seed, *found), limits);
      one.trace = Path<Told>{shortened.path};
      judge(told, properties[p], *one.trace);
      evidence = {*found, shortened.is_single_minimal, shortened.is_pair_minimal};
      const bool is_witness = one.kind == PropertyKind::reachable;
      one.verdict = is_witness ? PropertyVerdict::holds : PropertyVerdict::violated;
      if (!is_witness) outcome.verdict = Verdict::violated;
    }
    outcome.properties.push_back(std::move(one));
    outcome.evidence.push_back(evidence);
  }
  const std::chrono::duration<double> elapsed = WorkClock::now() - begin;
  outcome.seconds = elapsed.count();
  return outcome;
}

/// The same for a model that is walked as it is: a user's own, for example.
template <TransitionSystem Model>
SimulationOutcome<Model> simulate(const Model& model,
                                  const std::vector<Property<typename Model::State>>& properties,
                                  const SimulationOptions& options = {}) {
  return simulate_judged(model, properties, model, properties, options);
}

}  // namespace scrutineer
