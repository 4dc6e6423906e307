#include "programs/traces/phrases.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "programs/properties/view_properties.h"
#include "programs/traces/recording.h"
#include "programs/traces/story.h"
#include "programs/wire/plain_text.h"
#include "traces/proofs/timeline.h"

namespace scrutineer::node {

Story ProgramPhrases::story(const served::KitTrace& trace) const {
  Story story = story_of(*program_, trace);
  story.details = [program = program_, settings = trace.settings, path = trace.path] {
    return details_of_steps(*program, settings, path);
  };
  return story;
}

nlohmann::ordered_json ProgramPhrases::recording(const served::Settings& settings,
                                                 const Path<served::Model>& path) const {
  return recording_json(*program_, settings, path);
}

// A long message is shortened as in the table of the trace, so that it keeps its reply.
std::string ProgramPhrases::message_after(const served::KitTrace& trace, const kit::Protocol& rules,
                                          kit::Value message) const {
  const auto body_of = [](const kit::Protocol& sender, kit::Value one) {
    return sender.message_fields().back().number_in(one);
  };
  const std::uint64_t body = body_of(rules, message);
  std::set<std::uint64_t> bodies = {body};
  for (const auto& [action, after] : trace.path.steps) {
    for (const kit::Value one : after.messages) bodies.insert(body_of(*trace.settings.rules, one));
  }
  std::string text = kit::describe(rules, message);
  text.resize(text.size() - rules.abilities().opaque_values->body_text(body).size());
  text += body_texts(bodies, program_->hidden()).at(body);
  return text.erase(text.find_last_not_of(' ') + 1);
}

// For a panic this names only the step. `story_of` adds the panic's text.
Sentences ProgramPhrases::proof(const served::Settings& settings, const Trial& trial,
                                const WorldPath& path,
                                const std::vector<std::size_t>& numbers) const {
  if (trial.property().name != no_panic) return Phrases::proof(settings, trial, path, numbers);
  const proofs::Timeline timeline(settings.rulebook->catalogue, trial.machine(), path, numbers);
  const std::size_t last = timeline.length();
  const ServerId i = timeline.actor(last);
  if (i == no_server) return {};
  Citations cite = timeline.citations();
  const std::string view =
      kit::describe("", trial.machine().protocol().node_fields(), timeline.node(last - 1, i));
  return {cite.sentence(fmt::format("n{} could not handle {}; its view was:{}.", i,
                                    timeline.step_and_cause(last, cite), view))};
}

}  // namespace scrutineer::node
