#include "checks/protocols/own_subject.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/liveness.h"
#include "checks/subject/outcome.h"
#include "explorer/checkpoint/checkpoint.h"
#include "model/kit/actions.h"
#include "model/kit/condition.h"
#include "model/user_text.h"
#include "traces/replay/replay_definitions.h"
#include "traces/story/moments.h"
#include "traces/text/settings.h"

namespace scrutineer::own {
namespace {

// "Receive" of "Receive(n1)".
std::string_view name_in(std::string_view action) {
  return action.substr(0, action.find_first_of("( "));
}

/// One configuration of the author's model. Cheap to copy.
struct Settings {
  const Services* services = nullptr;
  scrutineer::Settings values;
  std::shared_ptr<const OwnModel> model;  // which knows the states that were told
};

/// As a TransitionSystem, for the judge and for whoever walks.
class TextModel {
 public:
  using Settings = own::Settings;
  using State = std::string;
  using Action = std::string;

  explicit TextModel(std::shared_ptr<const OwnModel> model) : model_(std::move(model)) {}

  [[nodiscard]] std::vector<State> initial_states() const { return {model_->initial()}; }
  template <class Sink>
  void for_each_successor(const State& state, Sink&& sink) const {
    for (const OwnModel::Step& step : model_->steps(state)) sink(step.action, step.next);
  }
  [[nodiscard]] std::vector<std::string_view> action_kinds() const {
    return model_->action_kinds();
  }
  [[nodiscard]] std::size_t kind(const Action& action) const {
    const auto kinds = action_kinds();
    return static_cast<std::size_t>(std::find(kinds.begin(), kinds.end(), name_in(action)) -
                                    kinds.begin());
  }
  [[nodiscard]] std::string describe(const std::string& thing) const { return thing; }
  [[nodiscard]] const OwnModel& texts() const { return *model_; }

 private:
  std::shared_ptr<const OwnModel> model_;
};

using TraceFile = TraceFileOf<TextModel>;

// ---- the terms of `traces/replay/readable_terms.h`

const ProtocolServices& services_of(const Settings& settings) { return *settings.services; }
const scrutineer::Settings& values_of(const Settings& settings) { return settings.values; }
Settings with_values(const Settings& like, const scrutineer::Settings& values, std::string_view) {
  return {like.services, values, like.services->model(values)};
}

const std::string& describe(const std::string& thing, const Settings&) { return thing; }
std::string lines_of(const std::string& state, const Settings&) { return "  " + state + "\n"; }

Json state_json(const std::string& state, const Settings&) { return state; }
std::string read_state(const JsonPlace& place, const Settings&) {
  return place.string("the text of a state");
}
Json action_json(const std::string& action, const Settings&) {
  return {{"name", name_in(action)}, {"text", action}};
}
std::string read_action(const JsonPlace& place, const Settings&) {
  static constexpr std::array<std::string_view, 2> members = {"name", "text"};
  place.allow_members(members);
  std::string action = place.member("text").string();
  const std::string_view name = name_in(action);
  (void)place.member("name").choice({&name, 1});
  return action;
}

std::vector<kit::Change> changes_between(const std::string& before, const std::string& after,
                                         const Settings&) {
  if (before == after) return {};
  return {{"the state", before, after}};
}

kit::ActionConditions conditions_of(const Settings& settings, const std::string& state,
                                    const std::string& action) {
  std::vector<std::string> enabled;
  for (const OwnModel::Step& step : settings.model->steps(state)) enabled.push_back(step.action);
  const bool is_enabled = std::find(enabled.begin(), enabled.end(), action) != enabled.end();
  const std::string others =
      enabled.empty() ? "nothing is" : fmt::format("enabled are {}", fmt::join(enabled, ", "));
  return {{kit::told("the model has this step here", "the model has no such step here; " + others,
                     is_enabled)},
          {}};
}

std::vector<std::string> forms_of_actions(const Settings& settings) {
  const auto kinds = settings.model->action_kinds();
  return {kinds.begin(), kinds.end()};
}
bool names_action(std::string_view words, const Settings& settings) {
  const std::string typed = kit::lower(words);
  const auto kinds = settings.model->action_kinds();
  return std::any_of(kinds.begin(), kinds.end(),
                     [&](std::string_view kind) { return typed.starts_with(kit::lower(kind)); });
}
std::string action_of_words(std::string_view words, const Settings& settings) {
  for (const std::string& known : settings.model->known_actions()) {
    if (kit::tokens_of(known) == kit::tokens_of(words)) return known;
  }
  if (names_action(words, settings)) return std::string(words);
  const auto kinds = settings.model->action_kinds();
  throw kit::UnreadableAction(fmt::format("unknown action '{}'{}; accepted: {}", words,
                                          did_you_mean(words, kinds), fmt::join(kinds, ", ")));
}

std::unique_ptr<const TextModel> model_for_questions(const Settings& settings) {
  return std::make_unique<const TextModel>(settings.model);
}
// So that the states of the path are known, as far as it is one.
std::unique_ptr<const TextModel> model_for(const Settings& settings, const Path<TextModel>& path,
                                           std::string_view) {
  auto model = model_for_questions(settings);
  std::string state = model->initial_states().front();
  for (const auto& [action, next] : path.steps) {
    if (successor(*model, state, action) != next) break;
    state = next;
  }
  return model;
}

std::vector<Property<std::string>> properties_told(const TextModel& model,
                                                   std::string_view property) {
  std::vector<Property<std::string>> all = model.texts().properties();
  const auto found =
      std::find_if(all.begin(), all.end(), [&](const auto& one) { return one.name == property; });
  if (found != all.end()) std::rotate(all.begin(), found, found + 1);
  return all;
}
Property<std::string> property_named(const TextModel& model, std::string_view name) {
  return properties_told(model, name).at(0);
}

Moment moment_of(const std::string* before, const std::string* action, const std::string& state) {
  Moment moment;
  moment.action = action == nullptr ? "(initial)" : *action;
  if (action != nullptr) moment.action_kind = name_in(*action);
  LaneState lane;
  lane.fields = {state};
  lane.text = lane.brief = state;
  lane.is_changed = before != nullptr && *before != state;
  moment.lanes.push_back(std::move(lane));
  moment.variables.emplace_back("state", Value{state});
  return moment;
}

Story tell_explained(const TraceFile& trace) {
  const auto model = model_for(trace.settings, trace.path, trace.property);
  const auto properties = properties_told(*model, trace.property);
  Story story = begin_story(*trace.settings.services, trace.variant, trace.description,
                            trace.settings.values);
  tell_properties(story, properties);
  story.variables = {{"state", "Str"}};
  const std::string* before = nullptr;
  for (std::size_t k = 0; k <= trace.path.steps.size(); ++k) {
    const std::string& state = state_after(trace.path, k);
    const std::string* const action = k == 0 ? nullptr : &trace.path.steps[k - 1].first;
    Moment moment = moment_of(before, action, state);
    tell_standings<std::string>(moment, k == 0 ? nullptr : &story.moments.back(), properties,
                                before, state);
    story.moments.push_back(std::move(moment));
    before = &state;
  }
  story.document = [trace] { return trace_file_text(trace); };
  return story;
}

[[noreturn]] void refuse(std::string_view what) {
  throw kit::RuleFault(fmt::format(
      "{} is for protocols of nodes that send messages, and not for a model of one's own", what));
}

std::vector<Outlook> outlook_on(const TraceFile&, std::uint64_t) { refuse("an outlook"); }

std::vector<PropertyOutcome<TextModel>> of_texts(std::vector<PropertyOutcome<OwnModel>> found) {
  return retold<TextModel>(std::move(found),
                           [](Path<OwnModel> path) { return Path<TextModel>{std::move(path)}; });
}

}  // namespace

Services::Services(OwnDescription own) : own_(std::move(own)) {
  const scrutineer::Settings correct(own_.settings);
  const auto usual = own_.model(correct);
  declared_ = usual->properties();
  for (const std::string_view kind : usual->action_kinds()) kinds_.emplace_back(kind);
  for (const Property<std::string>& one : declared_) {
    texts_.push_back({one.name, one.kind, true, !one.stops_search, one.sentence, one.source});
  }
  variants_.push_back({own_.name, correct, own_.sentence, own_.source});
  for (const Setting& row : own_.settings) {
    if (!row.key.starts_with(guard_prefix) || row.type != SettingType::boolean) continue;
    std::string name = fmt::format("{}-without-{}", own_.name, row.key.substr(guard_prefix.size()));
    std::replace(name.begin(), name.end(), '_', '-');
    scrutineer::Settings broken = correct;
    broken.set(row, 0);
    variants_.push_back({names_.emplace_back(std::move(name)), std::move(broken),
                         names_.emplace_back(fmt::format("without the rule that {}", row.sentence)),
                         own_.source});
  }
}

std::vector<std::string> Services::remark_subjects() const {
  std::vector<std::string> subjects(kinds_.begin(), kinds_.end());
  for (const PropertyText& text : texts_) subjects.emplace_back(text.name);
  return subjects;
}

const ProtocolServices& Services::asking(std::span<const std::string> names) const {
  for (const std::string& name : names) {
    if (is_question(name) || future_question(name)) refuse(fmt::format("'{}'", name));
  }
  return *this;
}
const ProtocolServices& Services::starting(const StartPoint&) const { refuse("--start"); }
Future Services::foresee(const scrutineer::Settings&, const FutureQuestion& question,
                         const CheckOptions&, const ReductionNames&) const {
  refuse(fmt::format("'{}'", question.name()));
}
std::vector<std::vector<Reading>> Services::read(const scrutineer::Settings&,
                                                 std::span<const std::string>,
                                                 const std::vector<std::string>&) const {
  refuse("--show");
}

ReductionNames Services::choose_reductions(std::span<const std::string> names) const {
  for (const std::string& name : names) {
    if (name == "none") continue;
    throw UnknownReduction(fmt::format("unknown reduction '{}'; accepted: none", name));
  }
  return {};
}

std::vector<PropertySummary> Services::asked(const PropertyChoice& choice) const {
  return summaries_of(chosen_among(declared_, choice));
}

ToldOutcome Services::check(const scrutineer::Settings& settings, const PropertyChoice& properties,
                            const CheckOptions& options, const ReductionNames&) const {
  const auto model = own_.model(settings);
  const bool is_shared = !options.search.ranks->is_alone();
  if ((options.search.checkpoint != nullptr || is_shared) && !model->can_be_saved()) {
    throw CheckpointError(fmt::format(
        "the states of {} cannot be {}; accepted: a struct of numbers without padding and "
        "without pointers, of at most 128 bytes",
        own_.name, is_shared ? "sent to other ranks" : "saved"));
  }
  auto found = model->check(properties, options);
  auto traced = of_texts(std::move(found.properties));
  return told(TextModel(model), Outcome<TextModel>{std::move(found), std::move(traced)});
}

void Services::weigh(ToldOutcome& outcome, const Question& question) const {
  if (outcome.stop != StopReason::exhausted) return;
  const auto add = [&](const std::string& subject, std::string text) {
    const bool is_allowed = question.allowed.count(subject) == 1;
    outcome.remarks.push_back({subject, std::move(text), false, is_allowed});
  };
  for (const ToldProperty& one : outcome.properties) {
    if (one.verdict != PropertyVerdict::expectation_not_met) continue;
    add(one.name, fmt::format("{} was never reached", one.name));
  }
  for (const auto& [name, count] : outcome.actions) {
    if (count == 0) add(name, fmt::format("{} was never enabled", name));
  }
}

ToldSimulation Services::simulate(const scrutineer::Settings& settings,
                                  const PropertyChoice& properties,
                                  const SimulationOptions& options) const {
  const auto model = own_.model(settings);
  auto found = model->simulate(properties, options);
  auto traced = of_texts(std::move(found.properties));
  return told(TextModel(model), SimulationOutcome<TextModel>{std::move(found), std::move(traced)});
}

std::string Services::bounds_text(const scrutineer::Settings& settings) const {
  return settings_text(settings);
}
std::vector<Lane> Services::lanes(const scrutineer::Settings&) const {
  return {{"state", {"state"}}};
}

Story Services::tell(const TraceSubject& subject, const Trace& trace,
                     std::optional<ShortestCount> shortest) const {
  Story story = tell_explained({subject.variant,
                                subject.description,
                                {this, subject.settings, own_.model(subject.settings)},
                                subject.property,
                                path_of<TextModel>(trace)});
  story.explanation.shortest = std::move(shortest);
  return story;
}

nlohmann::ordered_json Services::trace_json(const scrutineer::Settings& settings, std::string_view,
                                            const Trace& trace) const {
  const Settings here{this, settings, own_.model(settings)};
  const Path<TextModel>& path = path_of<TextModel>(trace);
  (void)model_for(here, path, no_property);
  return scrutineer::detail::path_json(path, here);
}

std::string Services::canonical_slice(const scrutineer::Settings&, std::string_view,
                                      const Trace& trace, const std::vector<bool>&) const {
  return fmt::format("{}\n", fmt::join(trace.actions(), "\n"));
}

TracePointer Services::replayed(const scrutineer::Settings& settings, const PropertyChoice&,
                                std::string_view property,
                                const std::vector<std::string>& actions) const {
  const TextModel model(own_.model(settings));
  return replayed_trace(model, model.texts().properties(), property, actions);
}

std::unique_ptr<OpenedTrace> Services::open(const nlohmann::json& document,
                                            std::string_view property) const {
  const scrutineer::Settings usual(own_.settings);
  return std::make_unique<OpenedTraceOf<TextModel>>(
      read_trace<TextModel>(document, property, {this, usual, own_.model(usual)}));
}

std::unique_ptr<Exploration> Services::explore(const TraceSubject& subject) const {
  const Settings here{this, subject.settings, own_.model(subject.settings)};
  return std::make_unique<ExplorationOf<TextModel>>(TraceFile{subject.variant,
                                                              subject.description,
                                                              here,
                                                              std::string(no_property),
                                                              {{here.model->initial(), {}}}});
}

}  // namespace scrutineer::own
