// A protocol of the kit behind the interface for traces. `traces/kit/` does the work; outlooks and
// sequels need searches, so this file is above both.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "checks/liveness/judges.h"
#include "checks/protocols/kit_subject.h"
#include "checks/safety/outlook.h"
#include "properties/lua/questions.h"
#include "traces/json/fields.h"
#include "traces/kit/phrases.h"
#include "traces/replay/trace_file.h"

namespace scrutineer::served {
namespace {

class KitTraceModel final : public TraceModel {
 public:
  KitTraceModel(const KitSubject& subject, served::Settings here, std::string_view property)
      : TraceModel(here.rulebook->catalogue, here.values),
        subject_(subject),
        here_(std::move(here)),
        property_(property) {}

  [[nodiscard]] State initial() const override { return {here_.machine->initial()}; }

  [[nodiscard]] std::vector<Step> steps(const State& state) const override {
    std::vector<Step> all;
    here_.machine->for_each_step(state.world, [&](const kit::Action& action, kit::World next) {
      all.emplace_back(named(action), State{std::move(next)});
    });
    return all;
  }

  [[nodiscard]] std::vector<Step> sound_steps(const State& state,
                                              std::vector<std::string>& faults) const override {
    std::vector<Step> all;
    for (const kit::Action& action : here_.machine->actions_to_try(state.world)) {
      std::optional<kit::World> next;
      const auto fault = kit::fault_in([&] { next = here_.machine->after(state.world, action); });
      if (fault) faults.push_back(fmt::format("{} fails: {}", named(action).text, *fault));
      if (next) all.emplace_back(named(action), State{*std::move(next)});
    }
    return all;
  }

  [[nodiscard]] kit::ActionConditions conditions(const State& state,
                                                 const Action& action) const override {
    // The handler runs even on a message that is not there. No run reaches such a failure.
    const bool is_absent = here_.machine->kinds().is_delivery(action.step.kind) &&
                           std::ranges::count(state.world.messages, action.step.message) == 0;
    const auto ask = [&] { return kit::conditions_of(*here_.machine, state.world, action.step); };
    if (!is_absent) return ask();
    kit::ActionConditions found = {
        {kit::told("the message is in flight", "the message is not in flight", false)}, {}};
    (void)kit::fault_in([&] { found = ask(); });
    return found;
  }

  [[nodiscard]] std::vector<Property<State>> properties() const override {
    return on_states(shown_properties(here_, property_));
  }

  [[nodiscard]] Property<State> property(std::string_view name) const override {
    return on_states({here_.rulebook->property(here_, name)}).front();
  }

  [[nodiscard]] std::string lines(const State& state) const override {
    return lines_of(state.world, here_);
  }

  [[nodiscard]] std::vector<kit::Change> changes(const State& before,
                                                 const State& after) const override {
    return changes_between(before.world, after.world, here_);
  }

  [[nodiscard]] Action parse_action(std::string_view words) const override {
    return named(action_of_words(words, here_));
  }

  [[nodiscard]] bool begins_with_action(std::string_view words) const override {
    return names_action(words, here_);
  }

  [[nodiscard]] std::string example_action() const override {
    return forms_of_actions(here_).front();
  }

  [[nodiscard]] Json state_json(const State& state) const override {
    return served::state_json(state.world, here_);
  }

  [[nodiscard]] Json action_json(const Action& action) const override {
    return served::action_json(action.step, here_);
  }

  [[nodiscard]] State read_state(const JsonPlace& place) const override {
    return {served::read_state(place, here_)};
  }

  [[nodiscard]] Action read_action(const JsonPlace& place) const override {
    return named(served::read_action(place, here_));
  }

  [[nodiscard]] Json recording(const Trace& path) const override {
    return here_.rulebook->phrases.recording(here_, kit_path(path));
  }

  [[nodiscard]] bool is_simulated() const override {
    return here_.rulebook->described.bounds_of_simulation != nullptr;
  }
  [[nodiscard]] Story story(const TraceFile& trace) const override {
    const KitTrace own = kit_trace(trace);
    Story story = here_.rulebook->phrases.story(own);
    if (trace.sequel) {
      Sentences& proof = story.explanation.proof;
      const Sentences of_steps = std::exchange(proof, {});
      if (trace.sequel->setback) {
        proof = trace.sequel->setback->why;
      } else if (has_all_rules()) {
        explain_sequel(story, own);
      }
      proof.insert(proof.begin(), of_steps.begin(), of_steps.end());
    }
    story.document = [trace] { return trace_file_text(trace); };
    return story;
  }

  [[nodiscard]] std::string canonical_slice(const Trace& path,
                                            const std::vector<bool>& is_needed) const override {
    return served::canonical_slice(*here_.machine, kit_path(path), is_needed);
  }

  [[nodiscard]] std::vector<Outlook> outlook(const TraceFile& trace,
                                             std::uint64_t states_max) const override {
    std::vector<kit::World> moments = {trace.path.initial.world};
    for (const auto& step : trace.path.steps) moments.push_back(step.second.world);
    return outlook_of(*here_.machine, here_.rulebook->property(here_, trace.property),
                      protocol.all_reductions(), moments, states_max);
  }

  [[nodiscard]] std::vector<std::vector<Reading>> evaluate(
      std::span<const std::string> expressions,
      const std::vector<std::string>& actions) const override {
    const Model plain(here_.rulebook->configured(settings));  // no history for any property
    const auto read = reader_of(here_.rulebook->described, expressions, plain.settings().rules);
    const Path<Model> path = path_after(plain, actions);
    std::vector<std::vector<Reading>> all;
    for (std::size_t k = 0; k <= actions.size(); ++k) all.push_back(read(state_after(path, k)));
    return all;
  }

  void require_question(const TraceFile& trace, const JsonPlace& place) const override {
    if (trace.sequel->setback || is_answerable(kit_trace(trace))) return;
    place.member("question")
        .reject("the question with this name, which must be about a reachable property");
  }

  [[nodiscard]] std::optional<std::string> fault_of_sequel(const TraceFile& trace) const override {
    if (!has_all_rules()) return std::nullopt;
    std::optional<std::string> why;
    if (const std::optional<Setback>& setback = trace.sequel->setback) {
      why = subject_.objection_to_setback(settings, actions_of(trace.path), *setback);
    } else if (const std::optional<Objection> objection = objection_to(kit_trace(trace))) {
      why = objection->text;
    }
    return why ? std::optional(denial_text(*trace.sequel, *why)) : why;
  }

 private:
  [[nodiscard]] bool has_all_rules() const { return !here_.rulebook->described.knows_only_traces; }

  [[nodiscard]] Action named(const kit::Action& action) const {
    return {served::describe(action, here_), action};
  }

  [[nodiscard]] KitTrace kit_trace(const TraceFile& trace) const {
    return {trace.variant,  trace.description,    here_,
            trace.property, kit_path(trace.path), trace.sequel};
  }

  static std::vector<Property<State>> on_states(const std::vector<Property<kit::Cluster>>& all) {
    return rebound<State>(all,
                          [](const State& state) -> const kit::Cluster& { return state.world; });
  }

  const KitSubject& subject_;
  served::Settings here_;
  std::string property_;
};

}  // namespace

std::shared_ptr<const TraceModel> trace_model(const KitSubject& subject, const Settings& settings,
                                              std::string_view property) {
  return std::make_shared<const KitTraceModel>(subject, settings, property);
}

}  // namespace scrutineer::served
