#include "checks/subject/schedule.h"

#include <algorithm>
#include <utility>

#include "checks/subject/subject.h"
#include "traces/judge.h"

namespace scrutineer {
namespace {

// Returns false if the rules have no such step any more.
bool extend(Trace& path, const TraceModel& model, const std::string& action) {
  for (TraceModel::Step& step : model.steps(state_after(path, path.steps.size()))) {
    if (!kit::is_same_action(step.first.text, action)) continue;
    path.steps.push_back(std::move(step));
    return true;
  }
  return false;
}

// After a change, the property may fall before the last step.
std::optional<CheckedProperty> fall_along(const TraceModel& model, std::string_view name,
                                          const Schedule& schedule) {
  const Property<TraceState> property = model.property(name);
  if (property.kind == PropertyKind::reachable) return std::nullopt;
  Trace path{{model.initial(), {}}};
  for (std::size_t k = 0; fault_of_claim(property, path); ++k) {
    if (k == schedule.actions.size() || !extend(path, model, schedule.actions[k]))
      return std::nullopt;
  }
  CheckedProperty fallen{summary_of(property), std::move(path)};
  fallen.verdict = PropertyVerdict::violated;
  fallen.stops_search = true;
  return fallen;
}

std::shared_ptr<const LivenessResult> setback_after(const std::shared_ptr<const TraceModel>& model,
                                                    const LivenessQuestion& question,
                                                    const Schedule& schedule) {
  TraceFile trace{
      "", "", model, std::string(no_property), {{model->initial(), {}}}, schedule.sequel};
  for (const std::string& action : schedule.actions) {
    if (!extend(trace.path, *model, action)) return nullptr;
  }
  if (model->fault_of_sequel(trace)) return nullptr;
  return std::make_shared<const LivenessResult>(LivenessResult{.question = question,
                                                               .verdict = Verdict::violated,
                                                               .settings = model->settings,
                                                               .situations = 1,
                                                               .failing = 1,
                                                               .trace = std::move(trace.path),
                                                               .sequel = *schedule.sequel});
}

}  // namespace

std::optional<CheckOutcome> Subject::follow(const Settings& values, const PropertyChoice& choice,
                                            const Schedule& schedule) const {
  CheckOutcome outcome;
  outcome.stop = StopReason::violation;
  for (const std::string_view one : choice.names) {
    if (auto fallen = fall_along(*model(values, one), one, schedule))
      outcome.properties.push_back(*std::move(fallen));
  }
  if (schedule.sequel && choice.recovery() != nullptr) {
    if (auto answer = setback_after(model(values), *choice.recovery(), schedule))
      add_answer(outcome, std::move(answer));
  }
  if (outcome.properties.empty()) return std::nullopt;
  outcome.verdict = Verdict::violated;
  outcome.depth = static_cast<std::uint32_t>(outcome.properties[0].length());
  outcome.generated = outcome.expanded = outcome.depth;
  outcome.distinct = outcome.depth + 1;
  outcome.levels.assign(outcome.distinct, 1);
  return outcome;
}

}  // namespace scrutineer
