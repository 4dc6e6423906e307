// Samples the property `recovers` for a kit protocol, and returns the result as a CheckOutcome.
#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "checks/protocols/kit_subject.h"
#include "checks/recovery/finding.h"
#include "checks/recovery/sample_answer.h"
#include "checks/recovery/sampling.h"
#include "explorer/work_clock.h"
#include "properties/cluster_view.h"

namespace scrutineer::served {

std::unique_ptr<const recovery::Nodes> KitSubject::nodes_in(const served::Settings& here) const {
  return std::make_unique<const recovery::Nodes>(here);
}

std::string KitSubject::obstacle_to_recovery(const Values& values) const {
  return recovery::obstacle_to_recovery(rulebook_.configured(values));
}

CheckOutcome KitSubject::sample_recovery(const Values& values, const PropertyChoice& choice,
                                         const SearchOptions& options,
                                         recovery::Tally& tally) const {
  const auto begin = WorkClock::now();
  const served::Settings here = rulebook_.configured(values, choice.names);
  const Path<Model> prefix = path_after(Model(here), start_);
  std::vector<Property<State>> watched = on_worlds(rulebook_.chosen(choice, here));
  std::erase_if(watched, [](const auto& one) { return one.kind == PropertyKind::reachable; });
  recovery::Sample sample =
      recovery::take_sample(*nodes_in(here), prefix, *choice.recovery(), watched, options, tally);
  LivenessResult answer = recovery::answer_of(sample, tally, *choice.recovery(), here.values);
  if (sample.finding) {
    // The walks record history for the watched properties. A trace of `recovers` has no history, so
    // its steps are replayed under rules without it.
    const Model own(rulebook_.for_traces(values, no_property));
    Trace trace = trace_of(here, sample.finding->path);
    if (own.settings().rules != here.rules)
      trace = trace_of(own.settings(), path_after(own, actions_of(trace)));
    confirm(own.settings(), trace);
    answer.trace = std::move(trace);
  }
  CheckOutcome outcome;
  outcome.properties = with_traces(here, prefix, std::move(sample.watched));
  outcome.distinct = answer.situations;
  outcome.remarks = answer.remarks;
  outcome.stop = sample.finding ? StopReason::violation : answer.stop;
  add_answer(outcome, std::make_shared<const LivenessResult>(std::move(answer)));
  outcome.seconds = std::chrono::duration<double>(WorkClock::now() - begin).count();
  return outcome;
}

std::optional<std::string> KitSubject::objection_to_setback(const Values& values,
                                                            const std::vector<std::string>& actions,
                                                            const Setback& setback) const {
  if (std::string why = obstacle_to_recovery(values); !why.empty()) return why;
  const Model model(rulebook_.for_traces(values, no_property));
  const Path<Model> path = path_after(model, actions);
  return recovery::objection_to_setback(*nodes_in(model.settings()), path, setback);
}

}  // namespace scrutineer::served
