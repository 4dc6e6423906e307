// A protocol of the kit under any settings: its rules, its properties, and its states and actions
// as text and as JSON. Stories, proofs and the checks above them all begin here.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/kit/texts.h"
#include "model/kit/why.h"
#include "model/settings.h"
#include "properties/property.h"
#include "properties/served_protocol.h"
#include "traces/explain/trial.h"
#include "traces/explanation.h"
#include "traces/replay/trace_model.h"
#include "traces/story/story.h"

namespace scrutineer::served {

class Phrases;
class Rulebook;

/// One configuration of one protocol, with the machine that it makes. Cheap to copy.
struct Settings {
  const Rulebook* rulebook = nullptr;
  scrutineer::Settings values;
  /// The properties that are asked of its states: some history may be there for them only.
  std::vector<std::string_view> asked;
  std::shared_ptr<const kit::Protocol> rules;
  std::shared_ptr<const kit::Machine> machine;  // with these rules
};

class Model : public kit::ReadableModel {
 public:
  using Settings = served::Settings;

  explicit Model(const Settings& settings)
      : ReadableModel(settings.rules, settings.machine->bounds()), settings_(settings) {}
  [[nodiscard]] const Settings& settings() const { return settings_; }

 private:
  Settings settings_;
};

using State = kit::World;
using Action = kit::Action;

/// Immutable; any thread.
class Rulebook {
 public:
  /// `listed` is the protocol's catalogue. It must outlive the rulebook, and so must `words`; null
  /// gives the words that follow from the protocol's lists.
  Rulebook(const Catalogue& listed, ServedProtocol protocol, const Phrases* words);
  Rulebook(const Rulebook&) = delete;
  Rulebook& operator=(const Rulebook&) = delete;

  const Catalogue& catalogue;
  const ServedProtocol described;
  const Phrases& phrases;

  /// `asked` names the properties that will be asked of its states, and `parts` what these states
  /// must have. Throws kit::RuleFault if a protocol file fails under these settings.
  [[nodiscard]] Settings configured(const scrutineer::Settings& values,
                                    std::vector<std::string_view> asked = {},
                                    unsigned parts = 0) const;
  /// Keeps the history of each property that a trace of `property` shows.
  [[nodiscard]] Settings for_traces(const scrutineer::Settings& values,
                                    std::string_view property) const;
  /// Returns the rules under the guards and own settings among `values`, within any bounds.
  /// REQUIRES: the protocol has no table of all its settings.
  [[nodiscard]] std::shared_ptr<const kit::Protocol> rules_within(
      const kit::Extent& extent, const scrutineer::Settings& values) const;

  /// Returns all properties, in the order of their list.
  [[nodiscard]] std::vector<Property<kit::Cluster>> properties(const Settings& settings) const;
  /// Returns a property or a premise. Throws UnknownProperty.
  [[nodiscard]] Property<kit::Cluster> property(const Settings& settings,
                                                std::string_view name) const;
  /// Returns the chosen properties, then the chosen witnesses.
  [[nodiscard]] std::vector<Property<kit::Cluster>> chosen(const PropertyChoice& choice,
                                                           const Settings& settings) const;
  /// A search does not expand a state of which one of these is false.
  [[nodiscard]] std::vector<Property<kit::Cluster>> constraints(const Settings& settings) const;

 private:
  std::vector<std::string_view> guard_keys_;  // "guards.KEY"
};

/// A trace in the kit's own states and actions; see TraceFile.
struct KitTrace {
  std::string variant;
  std::string description;
  Settings settings;
  std::string property;
  Path<Model> path;
  std::optional<Sequel> sequel = {};
};

[[nodiscard]] Trace trace_of(const Settings& settings, const Behaviour<State, Action>& path);
[[nodiscard]] Path<Model> kit_path(const Trace& trace);

/// The same protocol with other values; its states have the same form.
[[nodiscard]] Settings with_values(const Settings& like, const scrutineer::Settings& values);
[[nodiscard]] kit::Extent extent_of(const Settings& settings);

/// Whether nodes and messages are the same numbers under both: a rule of a file can decide how
/// large a member is. Else neither runs beside the other.
[[nodiscard]] bool have_same_layout(const Settings& one, const Settings& other);
[[nodiscard]] std::string describe(const Action& action, const Settings& settings);
[[nodiscard]] std::string lines_of(const State& state, const Settings& settings);

[[nodiscard]] nlohmann::ordered_json state_json(const State& state, const Settings& settings);
[[nodiscard]] nlohmann::ordered_json action_json(const Action& action, const Settings& settings);
/// Both throw NotATrace.
[[nodiscard]] State read_state(const JsonPlace& place, const Settings& settings);
[[nodiscard]] Action read_action(const JsonPlace& place, const Settings& settings);

[[nodiscard]] std::vector<kit::Change> changes_between(const State& before, const State& after,
                                                       const Settings& settings);
[[nodiscard]] kit::ActionConditions conditions_of(const Settings& settings, const State& state,
                                                  const Action& action);

/// Those of whom the k-th thing is recorded that can be: see kit::Protocol::records.
[[nodiscard]] ServerSet recorded(const State& state, unsigned k);
/// A node without what only broken rules look at.
[[nodiscard]] kit::Value without_aside(const kit::Protocol& rules, kit::Value node);

/// The action of these words, as traces print it. Letter case, parentheses, commas, the `n` before
/// a server's number and how groups are set apart do not matter, and a message's name stands for
/// its delivery. Throws kit::UnreadableAction.
[[nodiscard]] Action action_of_words(std::string_view words, const Settings& settings);
[[nodiscard]] bool names_action(std::string_view words, const Settings& settings);
[[nodiscard]] std::vector<std::string> forms_of_actions(const Settings& settings);

/// Returns the properties that a trace of `property` shows at each step, that one first.
[[nodiscard]] std::vector<Property<kit::Cluster>> shown_properties(const Settings& settings,
                                                                   std::string_view property);
/// The path with these actions, which must be legal. Throws TraceRejected.
[[nodiscard]] Path<Model> path_after(const Model& model, const std::vector<std::string>& actions);

[[nodiscard]] Trial trial_of(const Settings& settings, std::string_view property);

/// Returns the link that carries a message; nothing if the message goes to a service.
[[nodiscard]] std::optional<std::pair<int, int>> link_of(const kit::Protocol& rules,
                                                         kit::Value message);
/// The state after each loss of a sequel, with the words for it: "Lose(n1>n2)".
[[nodiscard]] std::vector<std::pair<std::string, State>> losses_after(const kit::Machine& machine,
                                                                      State state,
                                                                      const Sequel& sequel);
/// The question of a trace file, with the name that its goal has here. REQUIRES: a sequel.
[[nodiscard]] LivenessQuestion question_of(const KitTrace& trace);

[[nodiscard]] std::vector<Lane> lanes_of(const Settings& settings);
/// Without a word on why it is so.
[[nodiscard]] Story tell(const KitTrace& trace);
/// With a proof, and what the guards that are off would have changed.
[[nodiscard]] Story tell_explained(const KitTrace& trace);
/// See TraceModel::canonical_slice.
[[nodiscard]] std::string canonical_slice(const kit::Machine& machine, const Path<Model>& path,
                                          const std::vector<bool>& is_needed);

}  // namespace scrutineer::served
