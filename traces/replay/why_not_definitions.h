// The definitions of `why_not.h`, for the files that instantiate them.
#pragma once

#include <stdexcept>

#include <fmt/format.h>

#include "model/settings.h"
#include "traces/replay/readable_terms.h"
#include "traces/replay/replay.h"
#include "traces/replay/why_not.h"

namespace scrutineer {

namespace detail {

// "n1 is up: yes", with the setting behind it where there is one.
inline std::string condition_line(const kit::Condition& condition, const Settings& settings) {
  std::string line = fmt::format("{}: {}", condition.text, condition.holds ? "yes" : "no");
  if (!condition.holds && condition.is_waived) line += ", and need not be so";
  if (!condition.setting.empty()) {
    const Setting& setting = setting_named(settings.table(), condition.setting);
    line += fmt::format("  [{} {}]", condition.setting, value_text(setting, settings));
  }
  return line + "\n";
}

inline std::string place_text(std::size_t step) {
  return step == 0 ? "in the initial state" : fmt::format("after step {}", step);
}

}  // namespace detail

template <class Model>
WhyNotOf<Model> why_not(const typename Model::Settings& settings,
                        const typename Model::State& state, const typename Model::Action& action) {
  WhyNotOf<Model> answer{
      action, describe(action, settings), false, conditions_of(settings, state, action), {}};
  const auto model = model_for_questions(settings);
  if (const auto next = successor(*model, state, action)) {
    answer.is_enabled = true;
    answer.changes = changes_between(state, *next, settings);
  }
  if (answer.is_enabled == answer.conditions.is_enabled()) return answer;
  throw std::logic_error(fmt::format("the rules and the conditions of {} disagree in the state: {}",
                                     answer.text, model->describe(state)));
}

template <class Model>
std::string why_not_text(const WhyNotOf<Model>& answer, const WhyNotPlaceOf<Model>& place,
                         const typename Model::Settings& settings) {
  const Settings values = values_of(settings);
  std::string text = fmt::format("{} is {}enabled {}", answer.text, answer.is_enabled ? "" : "not ",
                                 detail::place_text(place.step));
  text += answer.is_enabled ? "\n" : ": " + answer.conditions.refusal() + "\n";
  for (const kit::Condition& condition : answer.conditions.enabling) {
    text += "  " + detail::condition_line(condition, values);
  }
  const auto& decisions = answer.conditions.decisions;
  if (!decisions.empty()) {
    text += answer.is_enabled ? "what it does\n" : "what it would do if it were enabled\n";
  }
  for (const kit::Decision& decision : decisions) {
    text += fmt::format("  {}: {}\n", decision.text, decision.is_taken() ? "yes" : "no");
    for (const kit::Condition& condition : decision.conditions) {
      text += "    " + detail::condition_line(condition, values);
    }
  }
  if (answer.is_enabled) {
    text += answer.changes.empty() ? "it changes nothing\n" : "what it changes\n";
    for (const kit::Change& change : answer.changes) {
      text += fmt::format("  {}: {} -> {}\n", change.what, change.before, change.after);
    }
  }
  if (!place.taken) return text + "the trace ends here\n";
  if (*place.taken == answer.action) {
    return text + fmt::format("step {} of the trace is this action\n", place.step + 1);
  }
  return text + fmt::format("step {} of the trace is {} instead\n", place.step + 1,
                            describe(*place.taken, settings));
}

template <class Model>
std::string why_not_json(const WhyNotOf<Model>& answer, const WhyNotPlaceOf<Model>& place,
                         const typename Model::Settings& settings) {
  Json json = {{"schema", "scrutineer-why-not"}, {"version", 1}};
  json["step"] = place.step;
  json["action"] = action_json(answer.action, settings);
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
  json["taken"] = place.taken ? action_json(*place.taken, settings) : Json();
  json["is_taken"] = place.taken == answer.action;
  return json.dump(2) + "\n";
}

}  // namespace scrutineer
