// Replaying a trace that was read, and what else can be asked of it, for the files that instantiate
// it.
#pragma once

#include <utility>

#include "traces/replay/exploration_definitions.h"
#include "traces/replay/replay.h"

namespace scrutineer {

namespace detail {

template <class Model>
std::optional<ReplayFault> fault_of_initial(const Model& model, const TraceFileOf<Model>& trace) {
  const auto initial = model.initial_states().front();
  if (trace.path.initial == initial) return std::nullopt;
  ReplayFault fault{ReplayFaultKind::initial_state, 0, {}, {}, {}};
  fault.differences = changes_between(initial, trace.path.initial, trace.settings);
  fault.text = "the initial state is another one: " + differences_text(fault.differences);
  return fault;
}

// Of step `k`, which begins in a state of the model.
template <class Model>
std::optional<ReplayFault> fault_of_legality(const Model& model, const TraceFileOf<Model>& trace,
                                             std::size_t k) {
  const auto& before = state_after(trace.path, k - 1);
  const auto& [action, after] = trace.path.steps[k - 1];
  const std::string name = describe(action, trace.settings);
  const auto next = successor(model, before, action);
  if (!next) {
    ReplayFault fault{ReplayFaultKind::not_enabled, k, {}, {}, {}};
    const kit::ActionConditions conditions = conditions_of(trace.settings, before, action);
    for (const kit::Condition& condition : conditions.enabling) {
      if (!condition.is_met()) fault.unmet.push_back(condition);
    }
    fault.text = fmt::format("step {}: {} is not enabled: {}", k, name, conditions.refusal());
    return fault;
  }
  if (*next == after) return std::nullopt;
  ReplayFault fault{ReplayFaultKind::other_state, k, {}, {}, {}};
  fault.differences = changes_between(*next, after, trace.settings);
  fault.text = fmt::format("step {}: {} leads to another state: {}", k, name,
                           differences_text(fault.differences));
  return fault;
}

inline std::optional<ReplayFault> contradiction_at(const std::vector<Contradiction>& all,
                                                   std::optional<std::size_t> step) {
  for (const Contradiction& one : all) {
    if (one.step != step) continue;
    const std::string prefix = step ? fmt::format("step {}: ", *step) : "";
    return ReplayFault{ReplayFaultKind::contradiction, step, prefix + one.text, {}, {}};
  }
  return std::nullopt;
}

template <class Model>
std::optional<ReplayFault> fault_of_end(const Model& model, const TraceFileOf<Model>& trace) {
  std::optional<std::string> fault;
  if constexpr (HasSequels<Model>) {
    if (trace.sequel) fault = fault_of_sequel(trace);
  }
  if (trace.property != no_property) {
    fault = fault_of_claim(property_named(model, trace.property), trace.path);
  }
  if (!fault) return std::nullopt;
  return ReplayFault{
      ReplayFaultKind::claim, std::nullopt, "every step is legal, but " + *fault, {}, {}};
}

template <class Model>
std::optional<ReplayFault> first_fault(const TraceReadingOf<Model>& reading) {
  const TraceFileOf<Model>& trace = reading.trace;
  const auto model = model_for(trace.settings, trace.path, trace.property);
  if (auto fault = fault_of_initial(*model, trace)) return fault;
  for (std::size_t k = 1; k <= trace.path.steps.size(); ++k) {
    if (auto fault = fault_of_legality(*model, trace, k)) return fault;
    if (auto fault = contradiction_at(reading.contradictions, k)) return fault;
  }
  if (auto fault = fault_of_end(*model, trace)) return fault;
  return contradiction_at(reading.contradictions, std::nullopt);
}

}  // namespace detail

template <class Model>
Replay replay(const TraceReadingOf<Model>& reading) {
  const TraceFileOf<Model>& trace = reading.trace;
  Replay result;
  result.steps = trace.path.steps.size();
  result.property = trace.property;
  result.sequel = trace.sequel;
  for (const PropertyText& text : services_of(trace.settings).properties()) {
    if (text.name == result.property) result.kind = text.kind;
  }
  result.fault = detail::first_fault(reading);
  return result;
}

/// The behaviour with these actions, judged: it decides `property` by its last step. Throws
/// TraceRejected.
template <class Model>
TracePointer replayed_trace(const Model& model,
                            const std::vector<Property<typename Model::State>>& properties,
                            std::string_view property, const std::vector<std::string>& actions) {
  Path<Model> path{model.initial_states().front(), {}};
  for (const std::string& text : actions) {
    std::optional<std::pair<typename Model::Action, typename Model::State>> step;
    model.for_each_successor(
        state_after(path, path.steps.size()),
        [&](const typename Model::Action& enabled, const typename Model::State& next) {
          if (!step && model.describe(enabled) == text) step.emplace(enabled, next);
        });
    if (!step) {
      throw TraceRejected(fmt::format("no action {} at step {}", text, path.steps.size() + 1));
    }
    path.steps.push_back(*std::move(step));
  }
  for (const Property<typename Model::State>& one : properties) {
    if (one.name == property) judge(model, one, path);
  }
  return std::make_shared<TraceOf<Model>>(model, std::move(path));
}

template <class Model>
class OpenedTraceOf final : public OpenedTrace {
 public:
  explicit OpenedTraceOf(TraceReadingOf<Model> reading)
      : reading_(std::move(reading)),
        subject_{trace().variant, trace().description, values_of(trace().settings),
                 trace().property, trace().sequel} {}

  [[nodiscard]] const TraceSubject& subject() const override { return subject_; }
  [[nodiscard]] std::size_t length() const override { return trace().path.steps.size(); }
  [[nodiscard]] std::vector<std::string> contradictions() const override {
    std::vector<std::string> texts;
    for (const Contradiction& one : reading_.contradictions) texts.push_back(one.text);
    return texts;
  }
  [[nodiscard]] Replay replay(bool heeds_contradictions) const override {
    if (heeds_contradictions) return scrutineer::replay(reading_);
    return scrutineer::replay(TraceReadingOf<Model>{trace(), {}});
  }
  [[nodiscard]] Story tell() const override { return tell_explained(trace()); }
  [[nodiscard]] std::vector<Outlook> outlook(std::uint64_t states_max) const override {
    return outlook_on(trace(), states_max);
  }
  [[nodiscard]] std::string why_not(std::size_t step, std::string_view words,
                                    bool is_json) const override {
    const auto& settings = trace().settings;
    const auto& state = state_after(trace().path, step);
    WhyNotPlaceOf<Model> place{step, {}};
    if (step < length()) place.taken = trace().path.steps[step].first;
    const WhyNotOf<Model> answer =
        scrutineer::why_not<Model>(settings, state, action_of_words(words, settings));
    return is_json ? why_not_json(answer, place, settings) : why_not_text(answer, place, settings);
  }
  [[nodiscard]] std::unique_ptr<Exploration> explore(std::size_t steps) const override {
    TraceFileOf<Model> part = trace();
    part.path.steps.resize(steps);
    if (steps != length()) part.sequel.reset();
    return std::make_unique<ExplorationOf<Model>>(std::move(part));
  }

 private:
  [[nodiscard]] const TraceFileOf<Model>& trace() const { return reading_.trace; }

  TraceReadingOf<Model> reading_;
  TraceSubject subject_;
};

}  // namespace scrutineer
