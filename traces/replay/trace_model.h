// One configuration of a protocol, as its traces need it: to write and read them, to replay them,
// to step through them, and to render them.
//
// Commands reach a protocol's traces through this interface; `traces/kit/` does the work for
// protocols of the kit. A search does not use it: it runs on packed states, and hands over its
// paths when it has ended.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "model/kit/texts.h"
#include "model/kit/why.h"
#include "properties/catalogue.h"
#include "properties/lua/question_text.h"
#include "traces/story/sequel.h"
#include "traces/story/story.h"
#include "traces/trace.h"

namespace scrutineer {

class JsonPlace;
struct TraceFile;

/// Immutable; any thread.
class TraceModel {
 public:
  using State = TraceState;
  using Action = TraceAction;
  using Step = std::pair<Action, State>;

  /// The catalogue must outlive the model.
  TraceModel(const Catalogue& of, Settings values) : protocol(of), settings(std::move(values)) {}
  TraceModel(const TraceModel&) = delete;
  TraceModel& operator=(const TraceModel&) = delete;
  virtual ~TraceModel() = default;

  const Catalogue& protocol;
  const Settings settings;

  // ---- behaviour

  [[nodiscard]] virtual State initial() const = 0;
  [[nodiscard]] virtual std::vector<Step> steps(const State& state) const = 0;
  /// Returns the steps whose handlers work. `faults` gets each other action, with the cause.
  [[nodiscard]] virtual std::vector<Step> sound_steps(const State& state,
                                                      std::vector<std::string>& /*faults*/) const {
    return steps(state);
  }
  [[nodiscard]] virtual kit::ActionConditions conditions(const State& state,
                                                         const Action& action) const = 0;
  /// The properties that a trace shows at each step. The trace's own property comes first.
  [[nodiscard]] virtual std::vector<Property<State>> properties() const = 0;
  /// Returns any property or premise. Throws UnknownProperty.
  [[nodiscard]] virtual Property<State> property(std::string_view name) const = 0;

  // ---- states and actions as text and as JSON

  [[nodiscard]] virtual std::string lines(const State& state) const = 0;
  [[nodiscard]] virtual std::vector<kit::Change> changes(const State& before,
                                                         const State& after) const = 0;
  /// Reads an action as a user types it. Throws kit::UnreadableAction.
  [[nodiscard]] virtual Action parse_action(std::string_view words) const = 0;
  [[nodiscard]] virtual bool begins_with_action(std::string_view words) const = 0;
  [[nodiscard]] virtual std::string example_action() const = 0;
  [[nodiscard]] virtual nlohmann::ordered_json state_json(const State& state) const = 0;
  [[nodiscard]] virtual nlohmann::ordered_json action_json(const Action& action) const = 0;
  /// Both throw NotATrace.
  [[nodiscard]] virtual State read_state(const JsonPlace& place) const = 0;
  [[nodiscard]] virtual Action read_action(const JsonPlace& place) const = 0;

  // ---- whole traces; their steps must be legal

  /// Returns what a node program answered along the path, if the catalogue has a member for that.
  [[nodiscard]] virtual nlohmann::ordered_json recording(const Trace& path) const;
  /// Returns whether the model has only one run, which a simulation has recorded.
  [[nodiscard]] virtual bool is_simulated() const { return false; }
  /// Returns the trace with its explanation, ready for any format.
  [[nodiscard]] virtual Story story(const TraceFile& trace) const = 0;
  /// Returns the needed steps, one a line, in a form that no renaming of servers changes.
  /// `is_needed` has one element a step; if it is empty, every step is needed.
  [[nodiscard]] virtual std::string canonical_slice(const Trace& path,
                                                    const std::vector<bool>& is_needed) const = 0;
  /// Says for each moment how near the violation was.
  [[nodiscard]] virtual std::vector<Outlook> outlook(const TraceFile& trace,
                                                     std::uint64_t states_max) const = 0;
  /// Evaluates expressions (`properties/lua/questions.h`) in the initial state and after each
  /// action. Throws kit::RuleFault.
  [[nodiscard]] virtual std::vector<std::vector<Reading>> evaluate(
      std::span<const std::string> expressions, const std::vector<std::string>& actions) const = 0;
  /// Throws NotATrace, for `place`, unless the protocol has the question of the trace's sequel.
  virtual void require_question(const TraceFile& trace, const JsonPlace& place) const = 0;
  /// Returns why the trace's sequel is not true, or nothing if it is.
  [[nodiscard]] virtual std::optional<std::string> fault_of_sequel(
      const TraceFile& trace) const = 0;

  // ---- as the judge (`traces/judge.h`) takes a model

  [[nodiscard]] std::vector<State> initial_states() const { return {initial()}; }
  void for_each_successor(const State& state, const auto& sink) const {
    for (const auto& [action, next] : steps(state)) sink(action, next);
  }
  [[nodiscard]] static const std::string& describe(const Action& action) { return action.text; }
};

/// A place where a file that can be read does not agree with itself.
struct Contradiction {
  std::optional<std::size_t> step;  // counted from 1; empty for the whole file
  std::string text;                 // with the JSON pointer, as in NotATrace
};

/// A trace with all that its file says about it.
struct TraceFile {
  std::string variant;      // a variant's name or a settings file's
  std::string description;  // may be empty
  std::shared_ptr<const TraceModel> model;
  std::string property;  // the end of the path decides it; or `no_property`
  Trace path;
  std::optional<Sequel> sequel = {};  // a trace with a sequel has no property
  // Only a trace that was read has these three.
  std::string program = {};    // that wrote it: "scrutineer 0.1.0"
  std::string reference = {};  // where the protocol file was then
  std::vector<Contradiction> contradictions = {};

  [[nodiscard]] std::size_t length() const { return path.steps.size(); }
};

/// Returns the state that `action` leads to; nothing if it is not enabled, or its handler fails.
[[nodiscard]] std::optional<TraceState> successor(const TraceModel& model, const TraceState& state,
                                                  const TraceAction& action);

/// Returns the trace with these actions. Throws TraceRejected unless they are legal and the last
/// one decides `property`, which may be `no_property`.
[[nodiscard]] Trace replayed(const TraceModel& model, std::string_view property,
                             const std::vector<std::string>& actions);

}  // namespace scrutineer
