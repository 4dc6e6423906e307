#include "traces/replay/replay.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "traces/json/fields.h"
#include "traces/judge.h"
#include "traces/replay/trace_file.h"
#include "traces/text/amounts.h"

namespace scrutineer {
namespace {

std::optional<ReplayFault> fault_of_initial(const TraceFile& trace) {
  const TraceState initial = trace.model->initial();
  if (trace.path.initial == initial) return std::nullopt;
  ReplayFault fault{ReplayFaultKind::initial_state, 0, {}, {}, {}};
  fault.differences = trace.model->changes(initial, trace.path.initial);
  fault.text = "the initial state is different: " + differences_text(fault.differences);
  return fault;
}

// REQUIRES: step `k` begins in a state of the model.
std::optional<ReplayFault> fault_of_legality(const TraceFile& trace, std::size_t k) {
  const TraceModel& model = *trace.model;
  const TraceState& before = state_after(trace.path, k - 1);
  const auto& [action, after] = trace.path.steps[k - 1];
  const auto next = successor(model, before, action);
  if (!next) {
    ReplayFault fault{ReplayFaultKind::not_enabled, k, {}, {}, {}};
    const kit::ActionConditions conditions = model.conditions(before, action);
    for (const kit::Condition& condition : conditions.enabling) {
      if (!condition.is_met()) fault.unmet.push_back(condition);
    }
    fault.text =
        fmt::format("step {}: {} is not enabled: {}", k, action.text, conditions.refusal());
    return fault;
  }
  if (*next == after) return std::nullopt;
  ReplayFault fault{ReplayFaultKind::other_state, k, {}, {}, {}};
  fault.differences = model.changes(*next, after);
  fault.text = fmt::format("step {}: {} leads to another state: {}", k, action.text,
                           differences_text(fault.differences));
  return fault;
}

std::optional<ReplayFault> contradiction_at(std::span<const Contradiction> all,
                                            std::optional<std::size_t> step) {
  const auto found = std::ranges::find(all, step, &Contradiction::step);
  if (found == all.end()) return std::nullopt;
  const std::string prefix = step ? fmt::format("step {}: ", *step) : "";
  return ReplayFault{ReplayFaultKind::contradiction, step, prefix + found->text, {}, {}};
}

std::optional<ReplayFault> fault_of_end(const TraceFile& trace) {
  std::optional<std::string> fault;
  if (trace.sequel) fault = trace.model->fault_of_sequel(trace);
  if (trace.property != no_property) {
    const Property<TraceState> property = trace.model->property(trace.property);
    // A simulated run may go on after its violation, to show the harm.
    fault = fault_of_claim(
        property, trace.model->is_simulated() ? until_decided(property, trace.path) : trace.path);
  }
  if (!fault) return std::nullopt;
  return ReplayFault{
      ReplayFaultKind::claim, std::nullopt, "every step is legal, but " + *fault, {}, {}};
}

std::optional<ReplayFault> first_fault(const TraceFile& trace,
                                       std::span<const Contradiction> contradictions) {
  if (auto fault = fault_of_initial(trace)) return fault;
  for (std::size_t k = 1; k <= trace.length(); ++k) {
    if (auto fault = fault_of_legality(trace, k)) return fault;
    if (auto fault = contradiction_at(contradictions, k)) return fault;
  }
  if (auto fault = fault_of_end(trace)) return fault;
  return contradiction_at(contradictions, std::nullopt);
}

}  // namespace

std::optional<TraceState> successor(const TraceModel& model, const TraceState& state,
                                    const TraceAction& action) {
  std::vector<std::string> faults;
  for (auto& [enabled, next] : model.sound_steps(state, faults)) {
    if (enabled == action) return std::move(next);
  }
  return std::nullopt;
}

Trace replayed(const TraceModel& model, std::string_view property,
               const std::vector<std::string>& actions) {
  Trace trace = path_with<AnyModel>(model, actions);
  if (property == no_property) return trace;
  const auto fault = fault_of_claim(model.property(property), trace);
  if (fault) throw TraceRejected(property, actions.size(), *fault);
  return trace;
}

Replay replay(const TraceFile& trace, bool heeds_contradictions) {
  Replay result;
  result.steps = trace.length();
  result.property = trace.property;
  result.sequel = trace.sequel;
  for (const PropertyText& text : trace.model->protocol.properties) {
    if (text.name == result.property) result.kind = text.kind;
  }
  const std::span all(trace.contradictions);
  if (trace.property != no_property && trace.model->is_simulated())
    result.later_steps =
        result.steps -
        until_decided(trace.model->property(trace.property), trace.path).steps.size();
  result.fault = first_fault(trace, heeds_contradictions ? all : all.first(0));
  return result;
}

std::string_view replay_fault_kind_name(ReplayFaultKind kind) {
  switch (kind) {
    case ReplayFaultKind::initial_state: return "initial state";
    case ReplayFaultKind::not_enabled: return "not enabled";
    case ReplayFaultKind::other_state: return "other state";
    case ReplayFaultKind::claim: return "claim";
    case ReplayFaultKind::contradiction: break;
  }
  return "contradiction";
}

std::string replay_text(const Replay& replay) {
  if (replay.fault) return replay.fault->text;
  const std::string steps = steps_text(replay.steps);
  if (replay.sequel) {
    return fmt::format("replays: {}; {}", steps, claim_text(*replay.sequel, replay.steps));
  }
  if (replay.property == no_property) {
    return fmt::format("replays: {}, and claims nothing of a property", steps);
  }
  const bool is_witness = replay.kind == PropertyKind::reachable;
  return fmt::format(
      "replays: {}, {} is {} {}", steps, replay.property, is_witness ? "witnessed" : "violated",
      replay.steps == 0         ? "in the initial state"
      : replay.later_steps == 0 ? "at the last one"
                                : fmt::format("at step {}", replay.steps - replay.later_steps));
}

std::string replay_json(const std::string& name, const Replay& replay) {
  Json json = {{"schema", "scrutineer-replay"}, {"version", 1}, {"file", name}};
  json["replays"] = !replay.fault.has_value();
  json["steps"] = replay.steps;
  json["property"] = replay.property;
  if (replay.sequel) json["sequel"] = sequel_json(*replay.sequel, replay.steps);
  json["fault"] = Json();
  if (const auto& fault = replay.fault) {
    json["fault"] = {{"kind", replay_fault_kind_name(fault->kind)},
                     {"step", fault->step ? Json(*fault->step) : Json()},
                     {"text", fault->text},
                     {"unmet", conditions_json(fault->unmet)},
                     {"differences", changes_json(fault->differences, "model", "file")}};
  }
  // A file's name may have any bytes; JSON has UTF-8 only.
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

// The first few; a whole state that is another one is not worth a page.
std::string differences_text(const std::vector<kit::Change>& differences) {
  constexpr std::size_t shown_max = 3;
  if (differences.empty())
    return "the difference is not visible in the text, for example a value past the end of a list";
  std::vector<std::string> parts;
  for (const kit::Change& change : differences) {
    if (parts.size() == shown_max) break;
    parts.push_back(fmt::format("{} is {} in the model, {} in the file", change.what, change.before,
                                change.after));
  }
  std::string text = fmt::format("{}", fmt::join(parts, "; "));
  if (differences.size() > shown_max) {
    text += fmt::format("; and {} more", differences.size() - shown_max);
  }
  return text;
}

Json conditions_json(const std::vector<kit::Condition>& conditions) {
  Json json = Json::array();
  for (const kit::Condition& one : conditions) {
    json.push_back({{"text", one.text},
                    {"denial", one.denial},
                    {"holds", one.holds},
                    {"is_waived", one.is_waived},
                    {"setting", one.setting.empty() ? Json() : Json(one.setting)}});
  }
  return json;
}

Json changes_json(const std::vector<kit::Change>& changes, const char* before, const char* after) {
  Json json = Json::array();
  for (const kit::Change& one : changes) {
    json.push_back({{"what", one.what}, {before, one.before}, {after, one.after}});
  }
  return json;
}

}  // namespace scrutineer
