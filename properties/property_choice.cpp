#include "properties/property_choice.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/user_text.h"

namespace scrutineer {
namespace {

using Questions = std::span<const NamedQuestion>;

void require_known(std::span<const PropertyText> known, Questions questions,
                   std::string_view name) {
  std::vector<std::string_view> names;
  for (const PropertyText& text : known) names.push_back(text.name);
  if (std::find(names.begin(), names.end(), name) != names.end()) return;
  for (const NamedQuestion& one : questions) names.push_back(one.name);
  names.push_back(recovers_name);
  throw UnknownProperty(fmt::format("unknown property '{}'{}; accepted: {}, none", name,
                                    did_you_mean(name, names), fmt::join(names, ", ")));
}

// A reachable property that no check has by default is there for these questions, and goes first.
LivenessQuestion with_goal(std::span<const PropertyText> known, Questions questions,
                           LivenessQuestion question) {
  std::vector<std::string_view> goals;
  for (const bool is_default : {false, true}) {
    for (const PropertyText& text : known) {
      const bool is_goal = text.kind == PropertyKind::reachable && text.is_default == is_default;
      if (is_goal) goals.push_back(text.name);
    }
  }
  if (goals.empty()) {
    throw UnknownProperty(
        "the protocol has no reachable property; accepted: a question of your own about some "
        "reachable state");
  }
  if (question.goal.empty()) question.goal = goals.front();
  if (std::find(goals.begin(), goals.end(), question.goal) != goals.end()) return question;
  for (const NamedQuestion& one : questions) goals.push_back(one.name);
  throw UnknownProperty(
      fmt::format("'{}' is not a reachable property, so it cannot be a goal{}; accepted: {}",
                  question.goal, did_you_mean(question.goal, goals), fmt::join(goals, ", ")));
}

// The question with that bound; nothing if it is none. `name`: all that was asked.
std::optional<LivenessQuestion> read_bound_of(std::string_view name, LivenessQuestion question,
                                              std::string_view bound) {
  try {
    return question.read_bound(bound) ? std::optional(std::move(question)) : std::nullopt;
  } catch (const UnknownFairness& error) {
    throw UnknownProperty(fmt::format("'{}': {}", name, error.what()));
  }
}

// What a name asks of the future; nothing if it does not. `settle --property leader_stays` has the
// name of a question where others have a goal.
std::optional<LivenessQuestion> question_of(std::span<const PropertyText> known,
                                            Questions questions, const std::string& name) {
  const std::optional<LivenessQuestion> typed = liveness_question(name);
  std::optional<LivenessQuestion> named = named_question(questions, typed ? typed->goal : name);
  if (!typed && !named &&
      (name.starts_with("settles if ") || name.starts_with("again and again if "))) {
    // It says which assumption is none.
    (void)read_bound_of(name, LivenessQuestion{LivenessKind::settles, ""},
                        name.substr(0, name.find(": ")).substr(name.find(" if ")));
  }
  const bool is_free = !named && std::ranges::count(known, name, &PropertyText::name) == 0;
  if (name == recovers_name && is_free) return LivenessQuestion{LivenessKind::recovers, ""};
  if (!typed) return named;
  if (!named) return with_goal(known, questions, *typed);
  const LivenessKind usual = named->is_of_end() ? LivenessKind::settles : LivenessKind::possible;
  if (typed->kind != usual && typed->kind != named->kind) {
    throw UnknownProperty(fmt::format(
        "'{}' is already a question; accepted: its name alone, not '{}'", typed->goal, name));
  }
  const bool says_fairness = name.substr(0, name.find(": ")).find(" if ") != name.npos;
  if (says_fairness) named->fairness = typed->fairness;
  if (typed->steps_max != 0) named->steps_max = typed->steps_max;
  return named;
}

}  // namespace

std::optional<LivenessQuestion> named_question(Questions questions, std::string_view name) {
  for (const NamedQuestion& one : questions) {
    if (!name.starts_with(one.name)) continue;
    std::optional<LivenessQuestion> question = liveness_question(one.asks);
    question->called = one.name;
    question->meaning = one.sentence;
    question->usual_bound = question->bound_text();
    question = read_bound_of(name, *std::move(question), name.substr(one.name.size()));
    if (question) return question;
  }
  return std::nullopt;
}

PropertyChoice choose_properties(std::span<const PropertyText> known,
                                 std::span<const std::string> names,
                                 std::span<const NamedQuestion> questions) {
  PropertyChoice choice;
  choice.companions_stop = !names.empty();
  if (names.size() == 1 && names[0] == "none") return choice;
  for (const std::string& name : names) {
    if (std::optional<LivenessQuestion> future = question_of(known, questions, name)) {
      if (std::ranges::count(choice.asked(), future->name()) == 0) {
        choice.liveness.push_back(*std::move(future));
      }
      continue;
    }
    if (name == "none")
      throw UnknownProperty("property 'none' cannot be combined with another property");
    require_known(known, questions, name);
  }
  for (const PropertyText& text : known) {
    const bool is_named = std::find(names.begin(), names.end(), text.name) != names.end();
    if (is_named || (names.empty() && text.is_default)) choice.names.push_back(text.name);
  }
  return choice;
}

}  // namespace scrutineer
