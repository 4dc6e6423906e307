#include "traces/replay/exploration.h"

#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "traces/json/fields.h"
#include "traces/replay/replay.h"
#include "traces/replay/trace_file.h"
#include "traces/story/moments.h"

namespace scrutineer {

Exploration::Exploration(TraceFile trace, std::size_t steps)
    : trace_(std::move(trace)), properties_(trace_.model->properties()) {
  if (steps != length()) trace_.sequel.reset();
  trace_.path.steps.resize(steps);
  go_to(steps);
}

void Exploration::go_to(std::size_t k) {
  position_ = k;
  faults_.clear();
  enabled_ = model().sound_steps(state(), faults_);
  offers_.clear();
  for (const auto& [action, next] : enabled_) offers_.push_back({action.text, next == state()});
}

std::vector<kit::Change> Exploration::changes() const {
  if (position_ == 0) return {};
  return model().changes(state_after(trace_.path, position_ - 1), state());
}

void Exploration::take(std::size_t place) {
  const TraceModel::Step& step = enabled_.at(place);
  auto& steps = trace_.path.steps;
  if (position_ == steps.size() || steps[position_].first != step.first) {
    steps.resize(position_);
    steps.push_back(step);
    trace_.sequel.reset();
  }
  go_to(position_ + 1);
}

std::optional<std::string> Exploration::take(std::string_view words) {
  const TraceAction action = model().parse_action(words);
  for (std::size_t k = 0; k < enabled_.size(); ++k) {
    if (enabled_[k].first != action) continue;
    take(k);
    return std::nullopt;
  }
  return fmt::format("{} is not enabled: {}", action.text,
                     model().conditions(state(), action).refusal());
}

std::vector<PropertyStanding> Exploration::standings() const {
  std::vector<PropertyStanding> all;
  for (const Property<TraceState>& property : properties_) {
    PropertyStanding& one = all.emplace_back();
    one.name = property.name;
    for (std::size_t k = 0; k <= position_ && !one.decided_at; ++k) {
      const TraceState* const before = k == 0 ? nullptr : &state_after(trace_.path, k - 1);
      one.standing = standing_of(property, before, state_after(trace_.path, k));
      if (one.standing == Standing::witnessed || one.standing == Standing::violated) {
        one.decided_at = k;
      }
    }
  }
  return all;
}

Exploration::Saved Exploration::saved() const {
  TraceFile here = trace_;
  here.program.clear();
  here.path.steps.resize(position_);
  here.property = no_property;
  if (position_ < length()) here.sequel.reset();
  if (here.sequel) return {trace_file_text(here), here.sequel->name};
  for (const PropertyStanding& standing : standings()) {
    if (standing.decided_at != position_) continue;
    here.property = standing.name;
    break;
  }
  return {trace_file_text(here), here.property};
}

namespace {

struct WhyNot {
  TraceAction action;
  bool is_enabled = false;  // as the rules say
  kit::ActionConditions conditions;
  std::vector<kit::Change> changes;
  const TraceAction* taken = nullptr;  // by the next step of the trace; null at its end
};

WhyNot ask_why_not(const TraceFile& trace, std::size_t step, std::string_view words) {
  const TraceModel& model = *trace.model;
  const TraceState& state = state_after(trace.path, step);
  WhyNot answer;
  answer.action = model.parse_action(words);
  answer.conditions = model.conditions(state, answer.action);
  if (step < trace.length()) answer.taken = &trace.path.steps[step].first;
  if (const auto next = successor(model, state, answer.action)) {
    answer.is_enabled = true;
    answer.changes = model.changes(state, *next);
  }
  if (answer.is_enabled == answer.conditions.is_enabled()) return answer;
  throw std::logic_error(fmt::format("the rules and the conditions of {} disagree in the state: {}",
                                     answer.action.text, model.lines(state)));
}

// "n1 is up: yes", with the setting behind it where there is one.
std::string condition_line(const kit::Condition& condition, const Settings& settings) {
  std::string line = fmt::format("{}: {}", condition.text, condition.holds ? "yes" : "no");
  if (!condition.holds && condition.is_waived) line += ", but not required";
  if (!condition.setting.empty()) {
    const Setting& setting = setting_named(settings.table(), condition.setting);
    line += fmt::format("  [{} {}]", condition.setting, value_text(setting, settings));
  }
  return line + "\n";
}

}  // namespace

std::string why_not_text(const TraceFile& trace, std::size_t step, std::string_view words) {
  const WhyNot answer = ask_why_not(trace, step, words);
  const Settings& settings = trace.model->settings;
  std::string text =
      fmt::format("{} is {}enabled {}", answer.action.text, answer.is_enabled ? "" : "not ",
                  step == 0 ? "in the initial state" : fmt::format("after step {}", step));
  text += answer.is_enabled ? "\n" : ": " + answer.conditions.refusal() + "\n";
  for (const kit::Condition& condition : answer.conditions.enabling) {
    text += "  " + condition_line(condition, settings);
  }
  const auto& decisions = answer.conditions.decisions;
  if (!decisions.empty()) {
    text += answer.is_enabled ? "what it does\n" : "what it would do if it were enabled\n";
  }
  for (const kit::Decision& decision : decisions) {
    text += fmt::format("  {}: {}\n", decision.text, decision.is_taken() ? "yes" : "no");
    for (const kit::Condition& condition : decision.conditions) {
      text += "    " + condition_line(condition, settings);
    }
  }
  if (answer.is_enabled) {
    text += answer.changes.empty() ? "it changes nothing\n" : "what it changes\n";
    for (const kit::Change& change : answer.changes) {
      text += fmt::format("  {}: {} -> {}\n", change.what, change.before, change.after);
    }
  }
  if (answer.taken == nullptr) return text + "the trace ends here\n";
  return text + fmt::format("step {} of the trace is {}\n", step + 1,
                            *answer.taken == answer.action ? "this action"
                                                           : answer.taken->text + " instead");
}

std::string why_not_json(const TraceFile& trace, std::size_t step, std::string_view words) {
  const WhyNot answer = ask_why_not(trace, step, words);
  Json json = {{"schema", "scrutineer-why-not"}, {"version", 1}};
  json["step"] = step;
  json["action"] = trace.model->action_json(answer.action);
  json["is_enabled"] = answer.is_enabled;
  json["conditions"] = conditions_json(answer.conditions.enabling);
  json["decisions"] = Json::array();
  for (const kit::Decision& decision : answer.conditions.decisions) {
    json["decisions"].push_back({{"name", decision.name},
                                 {"text", decision.text},
                                 {"is_taken", decision.is_taken()},
                                 {"conditions", conditions_json(decision.conditions)}});
  }
  json["changes"] = changes_json(answer.changes, "before", "after");
  json["taken"] = answer.taken != nullptr ? trace.model->action_json(*answer.taken) : Json();
  json["is_taken"] = answer.taken != nullptr && *answer.taken == answer.action;
  return json.dump(2) + "\n";
}

}  // namespace scrutineer
