// "Why not this action, here?": its conditions with their values, and what it would change.
//
// Defined in `why_not_definitions.h` for the files that instantiate them.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "model/kit/texts.h"
#include "model/kit/why.h"

namespace scrutineer {

/// The answer for one action in one state.
template <class Model>
struct WhyNotOf {
  typename Model::Action action;
  std::string text;         // of the action
  bool is_enabled = false;  // as the rules say
  kit::ActionConditions conditions;
  std::vector<kit::Change> changes;  // by the step; empty if it is not enabled, or changes nothing
};

/// Where the question was asked: in the state after a step of a trace.
template <class Model>
struct WhyNotPlaceOf {
  std::size_t step = 0;                         // 0: the initial state
  std::optional<typename Model::Action> taken;  // by the next step of the trace; none at its end
};

/// Looks at the action in `state`. Throws std::logic_error if the conditions disagree with the
/// rules, a fault of this program. Any thread.
template <class Model>
[[nodiscard]] WhyNotOf<Model> why_not(const typename Model::Settings& settings,
                                      const typename Model::State& state,
                                      const typename Model::Action& action);

/// The answer for a person; several lines, ends with a newline.
template <class Model>
[[nodiscard]] std::string why_not_text(const WhyNotOf<Model>& answer,
                                       const WhyNotPlaceOf<Model>& place,
                                       const typename Model::Settings& settings);

/// The same as one JSON object, indented, ending with a newline.
template <class Model>
[[nodiscard]] std::string why_not_json(const WhyNotOf<Model>& answer,
                                       const WhyNotPlaceOf<Model>& place,
                                       const typename Model::Settings& settings);

}  // namespace scrutineer
