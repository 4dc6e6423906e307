// The same protocol with questions of the user's, or searched from another state on.
//
// What they return lives as long as the program, since settings and views refer to it. So each one
// is made once.
#include <algorithm>
#include <map>
#include <mutex>
#include <utility>

#include <fmt/format.h>

#include "checks/progress/futures.h"
#include "checks/protocols/kit_subject.h"
#include "model/kit/condition.h"
#include "properties/lua/questions.h"

namespace scrutineer::served {

const ProtocolServices& Services::asking(std::span<const std::string> texts) const {
  static std::mutex making;
  static std::map<std::pair<const Services*, std::string>, std::unique_ptr<Services>> known;
  std::string questions;
  std::vector<std::string> names;  // of states
  for (const std::string& text : texts) {
    const auto future = future_question(text);
    const std::string& asked = future ? future->goal : text;
    // A trace brings the question that it answers.
    const bool is_known = std::any_of(
        properties_.begin(), properties_.end(),
        [&](const PropertyText& one) { return asked_as(properties_, one.name) == asked; });
    if (!is_known) names.push_back(asked);
  }
  for (const std::string& name : names) {
    if (is_question(name)) questions += name + "\n";
  }
  if (questions.empty()) return *this;
  const std::lock_guard lock(making);
  std::unique_ptr<Services>& place = known[{this, questions}];
  if (place == nullptr) {
    try {
      place = with(scrutineer::asking(protocol_, names));
    } catch (const std::invalid_argument& error) {
      throw kit::RuleFault(fmt::format("a question cannot be asked: {}", error.what()));
    }
    place->start_ = start_;
    // A name says nothing of its question, and results are kept by names.
    for (const PropertyText& text : place->properties_) {
      const std::string asked = asked_as(place->properties_, text.name);
      if (asked != text.name) place->edition_ += " " + asked;
    }
  }
  return *place;
}

const ProtocolServices& Services::starting(const StartPoint& start) const {
  static std::mutex making;
  static std::map<std::pair<const Services*, StartPoint>, std::unique_ptr<Services>> known;
  const std::lock_guard lock(making);
  std::unique_ptr<Services>& place = known[{this, start}];
  if (place == nullptr) {
    place = with(protocol_);
    place->start_ = start;
    for (const std::string& action : start.actions) place->edition_ += " " + action;
  }
  return *place;
}

kit::Machine machine_after(const Settings& settings, const Path<Model>& way) {
  return {settings.rules, settings.machine->bounds(), state_after(way, way.steps.size())};
}

std::vector<PropertyOutcome<Model>> told_whole(
    const Path<Model>& way, std::vector<PropertyOutcome<kit::ReadableModel>> properties) {
  const auto add_way = [&](Path<Model>& path) {
    path.initial = way.initial;
    path.steps.insert(path.steps.begin(), way.steps.begin(), way.steps.end());
  };
  std::vector<PropertyOutcome<Model>> all = of_model(std::move(properties));
  for (PropertyOutcome<Model>& one : all) {
    if (one.trace) add_way(*one.trace);
    for (Path<Model>& other : one.others) add_way(other);
  }
  return all;
}

}  // namespace scrutineer::served
