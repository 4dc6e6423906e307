// A bare model (`own_model.h`) as the subject of checks. Outside of its search, the program knows
// its states and actions by their texts alone.
#include "checks/protocols/own_subject.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/subject.h"
#include "explorer/checkpoint/checkpoint.h"
#include "model/kit/actions.h"
#include "model/user_text.h"
#include "traces/json/fields.h"
#include "traces/replay/replay.h"
#include "traces/replay/trace_file.h"
#include "traces/story/moments.h"
#include "traces/text/amounts.h"

namespace scrutineer::own {
namespace {

[[noreturn]] void refuse(std::string_view what) {
  throw kit::RuleFault(
      fmt::format("{} is for protocols of nodes that send messages, not for a custom model", what));
}

// "Receive" of "Receive(n1)".
std::string_view name_in(std::string_view action) {
  return action.substr(0, action.find_first_of("( "));
}

std::vector<Lane> only_lane() { return {{"state", {"state"}}}; }

class TextModel final : public TraceModel {
 public:
  TextModel(const Subject& subject, const Settings& values, std::shared_ptr<const OwnModel> model,
            std::string_view property)
      : TraceModel(subject, values), model_(std::move(model)), property_(property) {}

  [[nodiscard]] State initial() const override { return {{}, model_->initial()}; }

  [[nodiscard]] std::vector<Step> steps(const State& state) const override {
    std::vector<Step> all;
    for (const auto& [action, next] : model_->steps(state.text)) {
      all.emplace_back(Action{action}, State{{}, next});
    }
    return all;
  }

  [[nodiscard]] kit::ActionConditions conditions(const State& state,
                                                 const Action& action) const override {
    std::vector<std::string> enabled;
    for (const OwnModel::Step& step : model_->steps(state.text)) enabled.push_back(step.action);
    const bool is_enabled = std::ranges::count(enabled, action.text) > 0;
    const std::string others =
        enabled.empty() ? "no step is enabled"
                        : fmt::format("the enabled steps are {}", fmt::join(enabled, ", "));
    return {{kit::told("the model has this step here",
                       "the model does not have this step here; " + others, is_enabled)},
            {}};
  }

  [[nodiscard]] std::vector<Property<State>> properties() const override {
    auto all = rebound<State>(model_->properties(), [](const State& state) { return state.text; });
    const auto own = std::ranges::find(all, property_, &Property<State>::name);
    if (own != all.end()) std::rotate(all.begin(), own, own + 1);
    return all;
  }

  [[nodiscard]] Property<State> property(std::string_view name) const override {
    for (Property<State>& one : properties()) {
      if (one.name == name) return std::move(one);
    }
    throw UnknownProperty(fmt::format("no property {} here", name));
  }

  [[nodiscard]] std::string lines(const State& state) const override {
    return "  " + state.text + "\n";
  }

  [[nodiscard]] std::vector<kit::Change> changes(const State& before,
                                                 const State& after) const override {
    if (before == after) return {};
    return {{"the state", before.text, after.text}};
  }

  [[nodiscard]] Action parse_action(std::string_view words) const override {
    for (const std::string& known : model_->known_actions()) {
      if (kit::tokens_of(known) == kit::tokens_of(words)) return {known};
    }
    if (begins_with_action(words)) return {std::string(words)};
    const auto kinds = model_->action_kinds();
    throw kit::UnreadableAction(fmt::format("unknown action '{}'{}; accepted: {}", words,
                                            did_you_mean(words, kinds), fmt::join(kinds, ", ")));
  }

  [[nodiscard]] bool begins_with_action(std::string_view words) const override {
    const std::string typed = kit::lower(words);
    return std::ranges::any_of(model_->action_kinds(), [&](std::string_view kind) {
      return typed.starts_with(kit::lower(kind));
    });
  }

  [[nodiscard]] std::string example_action() const override {
    return std::string(model_->action_kinds().front());
  }

  [[nodiscard]] Json state_json(const State& state) const override { return state.text; }

  [[nodiscard]] Json action_json(const Action& action) const override {
    return {{"name", name_in(action.text)}, {"text", action.text}};
  }

  [[nodiscard]] State read_state(const JsonPlace& place) const override {
    return {{}, place.string("the text of a state")};
  }

  [[nodiscard]] Action read_action(const JsonPlace& place) const override {
    static constexpr std::array<std::string_view, 2> members = {"name", "text"};
    place.allow_members(members);
    Action action{place.member("text").string()};
    const std::string_view name = name_in(action.text);
    (void)place.member("name").choice({&name, 1});
    return action;
  }

  [[nodiscard]] Story story(const TraceFile& trace) const override {
    // The author's model knows a state by its text only after it has produced that state.
    (void)initial();
    for (std::size_t k = 0; k < trace.length(); ++k) (void)steps(state_after(trace.path, k));
    const auto shown = properties();
    Story story = begin_story(protocol.name, trace.variant, trace.description, settings);
    story.bounds = settings_text(settings);
    story.lanes = only_lane();
    tell_properties(story, shown);
    story.variables = {{"state", "Str"}};
    for (std::size_t k = 0; k <= trace.length(); ++k) {
      Moment moment = moment_of(trace.path, k);
      tell_standings<State>(moment, k == 0 ? nullptr : &story.moments.back(), shown,
                            k == 0 ? nullptr : &state_after(trace.path, k - 1),
                            state_after(trace.path, k));
      story.moments.push_back(std::move(moment));
    }
    story.document = [trace] { return trace_file_text(trace); };
    return story;
  }

  [[nodiscard]] std::string canonical_slice(const Trace& path,
                                            const std::vector<bool>&) const override {
    return fmt::format("{}\n", fmt::join(actions_of(path), "\n"));
  }

  [[nodiscard]] std::vector<Outlook> outlook(const TraceFile&, std::uint64_t) const override {
    refuse("an outlook");
  }

  [[nodiscard]] std::vector<std::vector<Reading>> evaluate(
      std::span<const std::string>, const std::vector<std::string>&) const override {
    refuse("--show");
  }

  void require_question(const TraceFile&, const JsonPlace& place) const override {
    place.reject("none; this model has no questions about liveness");
  }

  [[nodiscard]] std::optional<std::string> fault_of_sequel(const TraceFile&) const override {
    refuse("a sequel");
  }

 private:
  static Moment moment_of(const Trace& path, std::size_t k) {
    const std::string& state = state_after(path, k).text;
    Moment moment;
    moment.action = k == 0 ? "(initial)" : path.steps[k - 1].first.text;
    if (k > 0) moment.action_kind = name_in(moment.action);
    LaneState& lane = moment.lanes.emplace_back();
    lane.fields = {state};
    lane.text = lane.brief = state;
    lane.is_changed = k > 0 && state_after(path, k - 1).text != state;
    moment.variables.emplace_back("state", Value{state});
    return moment;
  }

  std::shared_ptr<const OwnModel> model_;
  std::string property_;
};

Catalogue catalogue_of(const OwnDescription& own) {
  Catalogue catalogue;
  catalogue.name = catalogue.reference = own.name;
  catalogue.sentence = own.sentence;
  catalogue.needs_property = false;
  catalogue.keep_settings(own.settings);
  const Settings correct(catalogue.settings);
  const auto usual = own.model(correct);
  for (const Property<std::string>& one : usual->properties()) catalogue.add_property(one, true);
  catalogue.variants.push_back({own.name, correct, own.sentence, own.source});
  for (const Setting& row : catalogue.settings) {
    const bool is_guard = row.key.starts_with(guard_prefix) && row.type == SettingType::boolean;
    if (is_guard) catalogue.add_variant_without(row, own.source);
  }
  return catalogue;
}

class OwnSubject final : public Subject {
 public:
  explicit OwnSubject(OwnDescription own) : Subject(catalogue_of(own)), own_(std::move(own)) {}

  [[nodiscard]] const Subject& asking(std::span<const std::string> names) const override {
    for (const std::string& one : names) {
      if (is_question(one) || liveness_question(one)) refuse(fmt::format("'{}'", one));
    }
    return *this;
  }

  [[nodiscard]] const Subject& starting(const StartPoint&) const override { refuse("--start"); }
  void require_supported(const Settings&) const override {}
  void require_available(const PropertyChoice&, const Settings&) const override {}

  [[nodiscard]] ReductionPlan plan(const Settings&, const PropertyChoice&,
                                   const ReductionNames&) const override {
    return {};
  }

  [[nodiscard]] CheckOutcome check(const Settings& values, const PropertyChoice& choice,
                                   const CheckOptions& options,
                                   const ReductionNames&) const override {
    const auto own = own_.model(values);
    const bool is_shared = !options.search.ranks->is_alone();
    if ((options.search.checkpoint != nullptr || is_shared) && !own->can_be_saved()) {
      throw CheckpointError(fmt::format(
          "the states of {} cannot be {}; accepted: a struct of numbers without padding and "
          "without pointers, of at most 128 bytes",
          name, is_shared ? "sent to other ranks" : "saved"));
    }
    return own->check(choice, options);
  }

  [[nodiscard]] LivenessResult check_liveness(const Settings&, const LivenessQuestion& question,
                                              const CheckOptions&,
                                              const ReductionNames&) const override {
    refuse(fmt::format("'{}'", question.name()));
  }

  [[nodiscard]] WalkOutcome simulate(const Settings& values, const PropertyChoice& choice,
                                     const SimulationOptions& options) const override {
    return own_.model(values)->simulate(choice, options);
  }

  [[nodiscard]] HuntOutcome hunt(const Settings&, const PropertyChoice&,
                                 const SearchOptions&) const override {
    refuse("a hunt");
  }

  void check_vacuity(const Check&, const CheckOptions&, CheckOutcome& outcome) const override {
    if (outcome.stop != StopReason::exhausted) return;
    for (const CheckedProperty& one : outcome.properties) {
      if (one.verdict != PropertyVerdict::expectation_not_met) continue;
      outcome.remarks.push_back(never_reached(one.name));
    }
    for (const auto& [action, count] : outcome.actions) {
      if (count == 0) outcome.remarks.push_back({action, action + " was never enabled"});
    }
  }

  [[nodiscard]] WalkRemarks remark_on_walks(const Settings&, const WalkOutcome& outcome,
                                            const std::atomic<bool>*) const override {
    return {{}, std::vector(outcome.action_kinds.size(), true)};
  }

  [[nodiscard]] std::vector<std::string> remark_subjects() const override {
    std::vector<std::string> all;
    for (const PropertyText& text : properties) all.emplace_back(text.name);
    return all;
  }

  [[nodiscard]] std::vector<std::string> action_names() const override {
    const auto usual = own_.model(variants.front().settings);
    std::vector<std::string> all;
    for (const std::string_view kind : usual->action_kinds()) all.emplace_back(kind);
    return all;
  }

  [[nodiscard]] std::shared_ptr<const TraceModel> model(const Settings& values,
                                                        std::string_view property) const override {
    return std::make_shared<const TextModel>(*this, values, own_.model(values), property);
  }

  [[nodiscard]] std::vector<Lane> lanes(const Settings&) const override { return only_lane(); }

  [[nodiscard]] std::string bounds_text(const Settings& values, std::optional<int>) const override {
    return settings_text(values);
  }

 private:
  OwnDescription own_;
};

}  // namespace

std::unique_ptr<const Subject> make_subject(OwnDescription own) {
  return std::make_unique<const OwnSubject>(std::move(own));
}

}  // namespace scrutineer::own
