// A protocol of the kit in the terms of `traces/replay/readable_terms.h`: what follows of its
// traces from the lists of its members.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checks/subject/outcome.h"
#include "model/kit/readable_model.h"
#include "model/kit/texts.h"
#include "model/kit/why.h"
#include "model/settings.h"
#include "properties/property.h"
#include "traces/explain/trial.h"
#include "traces/explanation.h"
#include "traces/replay/trace_file.h"
#include "traces/story/story.h"

namespace scrutineer {
class JsonPlace;
class ProtocolServices;
}  // namespace scrutineer

namespace scrutineer::served {

class Services;

/// One configuration of one protocol, with the machine that it makes. Cheap to copy.
struct Settings {
  const Services* services = nullptr;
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
using TraceFile = TraceFileOf<Model>;

[[nodiscard]] const ProtocolServices& services_of(const Settings& settings);
[[nodiscard]] inline const scrutineer::Settings& values_of(const Settings& settings) {
  return settings.values;
}
/// The same protocol with other values; its states have the same form.
[[nodiscard]] Settings with_values(const Settings& like, const scrutineer::Settings& values);
/// That of traces of this property.
[[nodiscard]] Settings with_values(const Settings& like, const scrutineer::Settings& values,
                                   std::string_view property);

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

[[nodiscard]] std::unique_ptr<const Model> model_for(const Settings& settings,
                                                     const Path<Model>& path,
                                                     std::string_view property);
[[nodiscard]] std::unique_ptr<const Model> model_for_questions(const Settings& settings);
/// Those whose standing is told at each step of a trace of this property, it first.
[[nodiscard]] std::vector<Property<State>> properties_told(const Model& model,
                                                           std::string_view property);
/// Throws UnknownProperty.
[[nodiscard]] Property<State> property_named(const Model& model, std::string_view name);

/// The path with these actions, which must be legal. Throws TraceRejected.
[[nodiscard]] Path<Model> path_after(const Model& model, const std::vector<std::string>& actions);

/// The same behaviours, as those of the model that knows its settings.
[[nodiscard]] std::vector<PropertyOutcome<Model>> of_model(
    std::vector<PropertyOutcome<kit::ReadableModel>> properties);

[[nodiscard]] Trial trial_of(const Settings& settings, std::string_view property);

/// REQUIRES of both: a sequel; of the second, that the first is true and the steps are legal.
[[nodiscard]] bool is_answerable(const TraceFile& trace);
[[nodiscard]] std::optional<std::string> fault_of_sequel(const TraceFile& trace);

/// Without a word on why it is so.
[[nodiscard]] Story tell(const TraceFile& trace);
/// With a proof, and what the guards that are off would have changed.
[[nodiscard]] Story tell_explained(const TraceFile& trace);
[[nodiscard]] std::vector<Outlook> outlook_on(const TraceFile& trace, std::uint64_t states_max);

}  // namespace scrutineer::served
