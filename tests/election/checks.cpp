#include "tests/election/checks.h"

#include "checks/liveness/futures.h"
#include "checks/protocols/kit_subject.h"
#include "checks/protocols/raft/subject.h"
#include "checks/safety/kit_check.h"
#include "model/raft/setting_table.h"
#include "traces/kit/proof.h"
#include "traces/replay/trace_file.h"

namespace scrutineer::raft {
namespace {

Path<ReadableModel> readable_path(const Translation& translation, const WorldPath& path) {
  Path<ReadableModel> told{{translation.state(path.initial), {}}};
  for (const auto& [action, world] : path.steps) {
    told.steps.emplace_back(translation.action(action), translation.state(world));
  }
  return told;
}

std::vector<PropertyOutcome<ReadableModel>> readable_properties(
    const Settings& settings, const PropertyChoice& choice,
    std::vector<PropertyOutcome<kit::ReadableModel>> properties) {
  const Translation translation(settings, history_for(choice.names));
  return with_paths<ReadableModel>(
      std::move(properties), [&](const auto& path) { return readable_path(translation, path); });
}

// With the history that is told.
Path<served::Model> told_path(const served::Settings& settings, const Settings& own,
                              const Path<ReadableModel>& path) {
  std::vector<std::string> actions;
  for (const auto& step : path.steps) actions.push_back(describe(step.first, own));
  return served::path_after(served::Model(settings), actions);
}

}  // namespace

RaftOutcome check(const Settings& settings, const PropertyChoice& properties,
                  const CheckOptions& options, const ReductionNames& reductions) {
  auto outcome = search(settings, properties, options, reductions);
  auto told = readable_properties(settings, properties, std::move(outcome.properties));
  return {std::move(outcome), std::move(told)};
}

RaftSimulation simulate(const Settings& settings, const PropertyChoice& properties,
                        const SimulationOptions& options) {
  require_available(properties, settings);
  const served::Settings walked =
      subject().rulebook()->configured(values_of(settings), properties.names);
  auto outcome =
      scrutineer::simulate(kit::ReadableModel(*walked.machine),
                           on_worlds(subject().rulebook()->chosen(properties, walked)), options);
  auto told = readable_properties(settings, properties, std::move(outcome.properties));
  return {std::move(outcome), std::move(told)};
}

served::Settings settings_to_tell(const Settings& settings, std::string_view property) {
  return subject().rulebook()->configured(values_of(settings), told_beside(settings, property));
}

ElectionTrial::ElectionTrial(const Settings& settings, std::string_view property)
    : Trial(served::trial_of(settings_to_tell(settings, property), property)),
      settings_(settings),
      translation_(settings, history_for(told_beside(settings, property))) {}

WorldPath ElectionTrial::worlds(const Path<ReadableModel>& path) const {
  return told_path(settings_to_tell(settings_, property().name), settings_, path);
}

Path<ReadableModel> ElectionTrial::readable(const WorldPath& path) const {
  return readable_path(translation_, path);
}

Explained explain_with_passing_run(const Settings& settings, std::string_view property,
                                   const Path<ReadableModel>& path) {
  const served::Settings told = settings_to_tell(settings, property);
  (void)served::trial_of(told, property);  // throws for what is no property
  served::Explained found = served::explain(told, property, told_path(told, settings, path));
  Explained explained{std::move(found.explanation), std::nullopt};
  if (!found.passing) return explained;
  const Settings there = settings_of(found.passing->settings.values);
  mitigations::History history = history_for(told_beside(settings, property));
  history.has_surroundings |=
      (found.passing->settings.rules->extent().parts & part::surrounded) != 0;
  const Translation translation(there, history);
  explained.passing = {there, readable_path(translation, found.passing->path)};
  return explained;
}

namespace {

std::function<std::string()> document_of(const served::KitTrace& trace) {
  return [trace] {
    return trace_file_text({trace.variant, trace.description,
                            subject().model(trace.settings.values, trace.property), trace.property,
                            served::trace_of(trace.settings, trace.path)});
  };
}

served::KitTrace trace_of(const StorySubject& subject, const Path<ReadableModel>& path) {
  const served::Settings told = settings_to_tell(subject.settings, subject.property);
  return {subject.variant, subject.description, told, subject.property,
          told_path(told, subject.settings, path)};
}

}  // namespace

Story tell(const StorySubject& subject, const Path<ReadableModel>& path, Explanation explanation) {
  Story story = served::tell(trace_of(subject, path));
  story.document = document_of(trace_of(subject, path));
  story.explanation = std::move(explanation);
  return story;
}

Story tell_explained(const StorySubject& subject, const Path<ReadableModel>& path) {
  Story story = served::tell_explained(trace_of(subject, path));
  story.document = document_of(trace_of(subject, path));
  return story;
}

}  // namespace scrutineer::raft
