// Checks and explanations of an election in readable terms (`readable_model.h`): what the program
// finds, told as states that a test can look into.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checks/protocols/raft/search.h"
#include "checks/safety/simulation.h"
#include "checks/subject/outcome.h"
#include "properties/raft/property_list.h"
#include "tests/election/readable_model.h"
#include "traces/explain/trial.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::raft {

using RaftOutcome = Outcome<ReadableModel>;
using RaftSimulation = SimulationOutcome<ReadableModel>;

/// A search, and random walks.
[[nodiscard]] RaftOutcome check(const Settings& settings, const PropertyChoice& properties,
                                const CheckOptions& options, const ReductionNames& reductions = {});
[[nodiscard]] RaftSimulation simulate(const Settings& settings, const PropertyChoice& properties,
                                      const SimulationOptions& options);

/// The configuration of traces of this property.
[[nodiscard]] served::Settings settings_to_tell(const Settings& settings,
                                                std::string_view property);

/// One configuration and one property, as the analyses of traces have them, and the way between
/// readable behaviours and theirs. Throws UnknownProperty.
class ElectionTrial : public Trial {
 public:
  ElectionTrial(const Settings& settings, std::string_view property);

  [[nodiscard]] const Settings& settings() const { return settings_; }
  /// By their actions: a behaviour may have been found without the history that is told.
  [[nodiscard]] WorldPath worlds(const Path<ReadableModel>& path) const;
  [[nodiscard]] Path<ReadableModel> readable(const WorldPath& path) const;

 private:
  Settings settings_;
  Translation translation_;
};

/// The explanation of a behaviour whose end decides `property`, and the run beside its contrast.
struct Explained {
  Explanation explanation;
  struct PassingRun {
    Settings settings;
    Path<ReadableModel> path;
  };
  std::optional<PassingRun> passing;
};
[[nodiscard]] Explained explain_with_passing_run(const Settings& settings,
                                                 std::string_view property,
                                                 const Path<ReadableModel>& path);
[[nodiscard]] inline Explanation explain(const Settings& settings, std::string_view property,
                                         const Path<ReadableModel>& path) {
  return explain_with_passing_run(settings, property, path).explanation;
}

/// What a story is about, with the property that is told first.
struct StorySubject {
  std::string variant;
  std::string description;
  Settings settings;
  std::string property;
};
/// The story of a behaviour, with this explanation.
[[nodiscard]] Story tell(const StorySubject& subject, const Path<ReadableModel>& path,
                         Explanation explanation = {});
[[nodiscard]] Story tell_explained(const StorySubject& subject, const Path<ReadableModel>& path);

}  // namespace scrutineer::raft
