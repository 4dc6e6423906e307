// What a protocol has to say of its readable states and actions, so that its traces can be written
// and read, replayed, explored and asked.
//
// A readable model M is a TransitionSystem with a type `M::Settings` (S here). These functions are
// found by the types of their arguments (State T, Action A):
//
//   services_of(S)                        the protocol's ProtocolServices
//   values_of(S)                          its settings as the program has them
//   with_values(S, Settings, property)    and back, for traces of this property
//   describe(A, S)                        "Timeout(n1)"
//   state_json(T, S), action_json(A, S)   and read back: read_state(JsonPlace, S), read_action(...)
//   changes_between(T, T, S)              std::vector<kit::Change>
//   conditions_of(S, T, A)                kit::ActionConditions
//   action_of_words(words, S)             throws kit::UnreadableAction; names_action(words, S):
//                                         whether they begin as one; forms_of_actions(S): examples
//   lines_of(T, S)                        the state in lines, for a person
//   model_for(S, Path<M>, property)       std::unique_ptr<const M>: with the history that the path
//                                         has, and the property needs
//   model_for_questions(S)                the same with all history that there may be
//   properties_told(M, property)          what is told at each step of its traces
//   property_named(M, name)
//   tell_explained(TraceFileOf<M>)        Story
//   outlook_on(TraceFileOf<M>, states)    std::vector<Outlook>
//
// And where it has questions about progress, of traces with a sequel (`traces/story/sequel.h`):
//
//   is_answerable(TraceFileOf<M>)         whether the protocol has the goal of its question
//   fault_of_sequel(TraceFileOf<M>)       std::optional<std::string>: why it is not true
//
// Rejected: an abstract class, whose functions would have to be told each type that they take back.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string_view>

#include "explorer/path.h"
#include "model/kit/texts.h"
#include "model/kit/why.h"
#include "traces/replay/trace_file.h"

namespace scrutineer {

template <class Model>
concept HasSequels = requires(const TraceFileOf<Model>& trace) {
  fault_of_sequel(trace);
};

/// The state that `action` leads to; empty if it is not enabled.
template <class Model>
[[nodiscard]] std::optional<typename Model::State> successor(const Model& model,
                                                             const typename Model::State& state,
                                                             const typename Model::Action& action) {
  std::optional<typename Model::State> found;
  model.for_each_successor(
      state, [&](const typename Model::Action& enabled, const typename Model::State& next) {
        if (!found && enabled == action) found = next;
      });
  return found;
}

}  // namespace scrutineer
