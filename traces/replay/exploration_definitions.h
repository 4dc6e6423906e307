// `exploration.h` for a readable model, for the files that instantiate it.
#pragma once

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "checks/subject/subject.h"
#include "traces/judge.h"
#include "traces/replay/exploration.h"
#include "traces/replay/readable_terms.h"
#include "traces/replay/trace_file_definitions.h"
#include "traces/replay/why_not_definitions.h"

namespace scrutineer {

template <class Model>
class ExplorationOf final : public Exploration {
 public:
  using State = typename Model::State;
  using Action = typename Model::Action;

  /// Begins at the end of `trace`. REQUIRES: its path is a behaviour of the model.
  explicit ExplorationOf(TraceFileOf<Model> trace)
      : trace_(std::move(trace)),
        subject_{trace_.variant, trace_.description, values_of(trace_.settings), trace_.property,
                 trace_.sequel},
        model_(model_for(trace_.settings, trace_.path, trace_.property)),
        properties_(properties_told(*model_, trace_.property)) {
    ExplorationOf::go_to(trace_.path.steps.size());
  }

  [[nodiscard]] const ProtocolServices& protocol() const override {
    return services_of(trace_.settings);
  }
  [[nodiscard]] const TraceSubject& subject() const override { return subject_; }
  [[nodiscard]] std::string bounds() const override {
    return protocol().bounds_text(subject_.settings);
  }
  [[nodiscard]] std::size_t position() const override { return position_; }
  [[nodiscard]] std::size_t length() const override { return trace_.path.steps.size(); }

  void go_to(std::size_t k) override {
    position_ = k;
    enabled_.clear();
    offers_.clear();
    const State& here = state();
    model_->for_each_successor(here, [&](const Action& action, const State& next) {
      enabled_.emplace_back(action, next);
      offers_.push_back({describe(action, trace_.settings), next == here});
    });
  }

  [[nodiscard]] std::string action(std::size_t k) const override {
    return describe(trace_.path.steps.at(k - 1).first, trace_.settings);
  }
  [[nodiscard]] std::string state_lines() const override {
    return lines_of(state(), trace_.settings);
  }
  [[nodiscard]] std::vector<kit::Change> changes() const override {
    if (position_ == 0) return {};
    return changes_between(state_after(trace_.path, position_ - 1), state(), trace_.settings);
  }

  [[nodiscard]] const std::vector<Offer>& enabled() const override { return offers_; }

  void take(std::size_t place) override {
    const auto step = enabled_.at(place);
    auto& steps = trace_.path.steps;
    if (position_ == steps.size() || !(steps[position_].first == step.first)) {
      steps.resize(position_);
      steps.push_back(step);
      trace_.sequel = subject_.sequel = std::nullopt;
    }
    go_to(position_ + 1);
  }
  std::optional<std::string> take(std::string_view words) override {
    const Action action = action_of_words(words, trace_.settings);
    for (std::size_t k = 0; k < enabled_.size(); ++k) {
      if (!(enabled_[k].first == action)) continue;
      take(k);
      return std::nullopt;
    }
    return fmt::format("{} is not enabled: {}", describe(action, trace_.settings),
                       conditions_of(trace_.settings, state(), action).refusal());
  }
  [[nodiscard]] bool begins_with_action(std::string_view words) const override {
    return names_action(words, trace_.settings);
  }
  [[nodiscard]] std::string example_of_action() const override {
    return forms_of_actions(trace_.settings).front();
  }

  [[nodiscard]] std::string why_not(std::string_view words) const override {
    const WhyNotOf<Model> answer = scrutineer::why_not<Model>(
        trace_.settings, state(), action_of_words(words, trace_.settings));
    WhyNotPlaceOf<Model> place{position_, {}};
    if (position_ < length()) place.taken = trace_.path.steps[position_].first;
    return why_not_text(answer, place, trace_.settings);
  }

  [[nodiscard]] std::vector<PropertyStanding> standings() const override {
    std::vector<PropertyStanding> all;
    for (const Property<State>& property : properties_) {
      const bool is_step = property.kind == PropertyKind::step_invariant;
      const bool is_reachable = property.kind == PropertyKind::reachable;
      PropertyStanding standing{property.name, is_reachable ? Standing::open : Standing::holds, {}};
      for (std::size_t k = is_step ? 1 : 0; k <= position_ && !standing.decided_at; ++k) {
        const State& now = state_after(trace_.path, k);
        const bool holds = is_step ? property.holds_on_step(state_after(trace_.path, k - 1), now)
                                   : property.holds(now);
        if (holds == is_reachable) standing.decided_at = k;
      }
      if (standing.decided_at) {
        standing.standing = is_reachable ? Standing::witnessed : Standing::violated;
      }
      all.push_back(std::move(standing));
    }
    return all;
  }

  [[nodiscard]] Saved saved() const override {
    TraceFileOf<Model> here = trace_;
    here.program.clear();
    here.path.steps.resize(position_);
    here.property = no_property;
    if (position_ < length()) here.sequel.reset();
    if (here.sequel) return {trace_file_text(here), here.sequel->name};
    for (const PropertyStanding& standing : standings()) {
      if (standing.decided_at != position_) continue;
      here.property = standing.name;
      break;
    }
    return {trace_file_text(here), here.property};
  }

 private:
  [[nodiscard]] const State& state() const { return state_after(trace_.path, position_); }

  TraceFileOf<Model> trace_;
  TraceSubject subject_;
  std::unique_ptr<const Model> model_;  // `properties_` refer to it
  std::vector<Property<State>> properties_;
  std::size_t position_ = 0;
  std::vector<std::pair<Action, State>> enabled_;
  std::vector<Offer> offers_;
};

}  // namespace scrutineer
