// A model of one's own, ready for the whole program: check, suite, resume, simulate, replay,
// explore, every report and format.
//
//   struct TwoPhaseCommit {
//     static constexpr std::string_view name = "two-phase-commit";
//     static constexpr std::string_view sentence = "all commit, or all abort";
//     static std::vector<Setting> settings();   // numbers, and rules that can be switched off
//     using Model = ...;                        // a TransitionSystem with one initial state
//     static Model model(const Settings& settings);
//     static std::vector<Property<Model::State>> properties(const Settings& settings);
//   };
//   int main(int argc, char** argv) {
//     return scrutineer::run(argc, argv, scrutineer::own_model<TwoPhaseCommit>());
//   }
//
// Idea: the search runs on the author's own types. Everybody else, files and reports included,
// knows a state by its text, and an action too. So `describe` has to give different states
// different texts; that is compared whenever a state is told. The text of an action begins with its
// kind: "Commit", "Receive(n1)".
//
// Rejected: a list of the members of a state, as the kit has it for a node. States of such models
// have arrays and nested parts, and their authors have a text for them anyway.
#pragma once

#include <cstring>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checks/protocols/own_subject.h"
#include "checks/safety/model_check.h"
#include "checks/safety/simulation.h"
#include "checks/subject/outcome.h"
#include "explorer/base/state_hash.h"
#include "model/settings.h"
#include "properties/property.h"

namespace scrutineer {

/// A model on the bytes of its states, as a search of packed states has them: so it can be saved.
template <class Model>
class InWords {
 public:
  using Told = typename Model::State;
  using State = decltype(detail::words_of(std::declval<const Told&>()));
  using Action = typename Model::Action;
  static constexpr bool is_possible = is_its_bytes<Told> && sizeof(Told) <= 128;

  explicit InWords(const Model& model) : model_(model) {}

  [[nodiscard]] static Told told(const State& words) {
    Told state{};
    std::memcpy(static_cast<void*>(&state), words.data(), sizeof state);
    return state;
  }
  [[nodiscard]] std::vector<State> initial_states() const {
    std::vector<State> all;
    for (const Told& state : model_.initial_states()) all.push_back(detail::words_of(state));
    return all;
  }
  template <class Sink>
  void for_each_successor(const State& words, Sink&& sink) const {
    model_.for_each_successor(told(words), [&](const Action& action, const Told& next) {
      sink(action, detail::words_of(next));
    });
  }
  [[nodiscard]] std::vector<std::string_view> action_kinds() const { return model_.action_kinds(); }
  [[nodiscard]] std::size_t kind(const Action& action) const { return model_.kind(action); }
  [[nodiscard]] std::string describe(const State& words) const {
    return model_.describe(told(words));
  }
  [[nodiscard]] std::string describe(const Action& action) const { return model_.describe(action); }

 private:
  const Model& model_;
};

namespace detail {

// Tells what was found on words in the model's own terms.
template <class Model>
class OutOfWords {
 public:
  using Packed = InWords<Model>;
  using State = typename Packed::State;

  OutOfWords(const Packed& packed, const std::vector<Property<State>>& properties)
      : packed_(packed), properties_(properties) {}

  auto operator()(const State& words) const { return Packed::told(words); }
  const auto& operator()(const typename Model::Action& action) const { return action; }

  [[nodiscard]] std::optional<Shortest<Model>> tidiest(std::size_t property,
                                                       const ShortestGraph<State>& graph,
                                                       const WalkLimits& limits) const {
    auto found = shortest_of(packed_, view_of(packed_, properties_[property], graph),
                             ActionTerms<Packed>{}, limits);
    if (!found) return std::nullopt;
    return Shortest<Model>{translate_path<Model>(found->path, *this), std::move(found->count)};
  }

 private:
  const Packed& packed_;
  const std::vector<Property<State>>& properties_;
};

}  // namespace detail

template <class P>
class OwnModelOf final : public OwnModel {
 public:
  using Model = typename P::Model;
  using Told = typename Model::State;

  explicit OwnModelOf(const Settings& settings)
      : model_(P::model(settings)), properties_(P::properties(settings)) {
    if (model_.initial_states().size() != 1) {
      throw std::invalid_argument("a model for the whole program has one initial state");
    }
  }

  [[nodiscard]] std::string initial() const override {
    return text_of(model_.initial_states().front());
  }
  [[nodiscard]] std::vector<Step> steps(const std::string& state) const override {
    std::vector<Step> all;
    model_.for_each_successor(state_of(state),
                              [&](const typename Model::Action& action, const Told& next) {
                                all.push_back({text_of(action), text_of(next)});
                              });
    return all;
  }
  [[nodiscard]] std::vector<std::string_view> action_kinds() const override {
    return model_.action_kinds();
  }
  [[nodiscard]] std::vector<std::string> known_actions() const override {
    const std::lock_guard lock(telling_);
    return {actions_.begin(), actions_.end()};
  }
  [[nodiscard]] std::vector<Property<std::string>> properties() const override {
    return rebound<std::string>(properties_,
                                [this](const std::string& text) { return state_of(text); });
  }

  [[nodiscard]] bool can_be_saved() const override { return InWords<Model>::is_possible; }
  [[nodiscard]] CheckOutcome check(const PropertyChoice& choice,
                                   const CheckOptions& options) const override {
    const std::vector<Property<Told>> asked = chosen_among(properties_, choice);
    if constexpr (InWords<Model>::is_possible) {
      using Packed = InWords<Model>;
      const Packed packed(model_);
      const auto on_words = rebound<typename Packed::State>(asked, Packed::told);
      return told(check_translated(packed, on_words, model_, asked,
                                   detail::OutOfWords<Model>(packed, on_words), options));
    } else {
      return told(scrutineer::check(model_, asked, options));
    }
  }
  [[nodiscard]] WalkOutcome simulate(const PropertyChoice& choice,
                                     const SimulationOptions& options) const override {
    return told(scrutineer::simulate(model_, chosen_among(properties_, choice), options));
  }

 private:
  std::string text_of(const Told& state) const {
    std::string text = model_.describe(state);
    const std::lock_guard lock(telling_);
    const auto [known, is_new] = states_.emplace(text, state);
    if (is_new || known->second == state) return text;
    throw std::logic_error("describe() gives two states the text: " + text);
  }
  std::string text_of(const typename Model::Action& action) const {
    std::string text = model_.describe(action);
    const std::lock_guard lock(telling_);
    actions_.insert(text);
    return text;
  }
  [[nodiscard]] Told state_of(const std::string& text) const {
    const std::lock_guard lock(telling_);
    const auto known = states_.find(text);
    if (known != states_.end()) return known->second;
    throw std::logic_error("no state was ever called: " + text);
  }

  // The same outcome with its traces in texts.
  template <class Found>
  [[nodiscard]] auto told(Found found) const {
    const auto tell = [this](const Path<Model>& path) {
      Trace texts{{TraceState{{}, text_of(path.initial)}, {}}};
      for (const auto& [action, state] : path.steps) {
        texts.steps.emplace_back(TraceAction{text_of(action)}, TraceState{{}, text_of(state)});
      }
      return texts;
    };
    auto properties = with_paths<AnyModel>(std::move(found.properties), tell);
    if constexpr (std::is_same_v<Found, Outcome<Model>>) {
      return CheckOutcome{std::move(found), std::move(properties)};
    } else {
      return WalkOutcome{std::move(found), std::move(properties)};
    }
  }

  Model model_;
  std::vector<Property<Told>> properties_;
  mutable std::mutex telling_;
  mutable std::map<std::string, Told> states_;  // by text, those that were told
  mutable std::set<std::string> actions_;       // the same
};

/// The model that P describes, see above.
template <class P>
[[nodiscard]] OwnDescription own_model() {
  OwnDescription own{P::name, P::sentence, {}, {}, {}};
  if constexpr (requires { P::source; }) own.source = P::source;
  if constexpr (requires { P::settings(); }) own.settings = P::settings();
  own.model = [](const Settings& settings) {
    return std::make_shared<const OwnModelOf<P>>(settings);
  };
  return own;
}

}  // namespace scrutineer
