#include "checks/report/saved_check.h"

#include <stdexcept>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/report/records.h"
#include "checks/subject/subject.h"
#include "properties/catalogue.h"
#include "properties/lua/question_text.h"

namespace scrutineer {

template <>
struct Record<SavedCheck> {
  static void fields(auto& saved, const auto& field) {
    field("program", saved.program);
    field("tables", saved.tables, may_be_missing);
    field("variant", saved.check.variant);
    field("description", saved.check.description);
    field("settings", saved.check.settings);
    field("companions_stop", saved.check.properties.companions_stop);
    field("continue", saved.continue_after_violation);
    Record<ReductionPlan>::fields(saved.check.reductions, field);
    field("another", saved.check.others_max, may_be_missing);
    field("allowed", saved.check.allowed, may_be_missing);
    field("limits", saved.check.limits);
    field("checkpoint_milliseconds", saved.checkpoint_interval);
  }
};

namespace {

std::string text_of(const std::vector<std::string>& names) {
  return names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
}

std::string text_of(const PropertyChoice& choice) {
  if (!choice.liveness.empty()) return text_of(choice.asked());
  std::string text = text_of({choice.names.begin(), choice.names.end()});
  // The same names, asked for or not: then a violation of any of them ends the search, or not.
  return choice.companions_stop ? text : text + " (by default)";
}

}  // namespace

std::string saved_check_json(const SavedCheck& saved) {
  const Subject& protocol = *saved.check.protocol;
  // A question is stored with its whole text, so that no other file is needed.
  std::vector<std::string> asked;
  for (const std::string_view name : saved.check.properties.names) {
    asked.push_back(asked_as(protocol.properties, name));
  }
  for (LivenessQuestion question : saved.check.properties.liveness) {
    question.goal = asked_as(protocol.properties, question.goal);
    asked.push_back(question.name());
  }
  nlohmann::ordered_json json = {{"model", protocol.reference}, {"properties", asked}};
  json.update(write_record(saved));
  // A file's name may have any bytes; JSON has UTF-8 only.
  return json.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

SavedCheck saved_check_of(const std::string& text, const ProtocolFinder& find) {
  auto json = nlohmann::ordered_json::parse(text);
  const auto& model = json.at("model");
  const Subject* const named = model.is_string() ? find(model.get<std::string>()) : nullptr;
  if (named == nullptr) {
    throw std::runtime_error(
        fmt::format("model is {}; accepted: a protocol that this program knows", model.dump()));
  }
  const auto asked = json.at("properties").get<std::vector<std::string>>();
  const Subject& protocol = named->asking(asked);
  std::vector<std::string> names = property_names_in(asked);
  if (names.empty()) names.emplace_back("none");

  SavedCheck saved;
  saved.check.protocol = &protocol;
  saved.check.settings = Settings(protocol.settings);
  saved.check.properties = choose_properties(protocol.properties, names, protocol.questions);
  // The rules may have gained a setting since then, which keeps its usual value.
  if (protocol.may_change_unseen) {
    nlohmann::ordered_json settings = write_record(saved.check.settings);
    settings.update(json.at("settings"));
    // Python's runtime had this setting up to version 0.17.0, and no search depends on it.
    if (find_setting(protocol.settings, "tokens") == nullptr) settings.erase("tokens");
    json["settings"] = std::move(settings);
  }
  read_record(json, saved);
  ReductionNames& in_force = saved.check.reductions.in_force;
  in_force = protocol.choose_reductions(in_force);
  return saved;
}

std::string difference(const SavedCheck& one, const SavedCheck& other) {
  const auto differ = [](std::string_view what, const std::string& a, const std::string& b) {
    return a == b ? std::string() : fmt::format("{} is {}, not {}", what, a, b);
  };
  if (one.check.protocol != other.check.protocol) {
    return differ("the protocol", std::string(one.check.protocol->name),
                  std::string(other.check.protocol->name));
  }
  for (const Setting& setting : one.check.settings.table()) {
    std::string text = differ(setting.key, value_text(setting, one.check.settings),
                              value_text(setting, other.check.settings));
    if (!text.empty()) return text;
  }
  std::string text = differ("the choice of properties", text_of(one.check.properties),
                            text_of(other.check.properties));
  if (text.empty()) {
    text = differ("the choice of reductions", text_of(one.check.reductions.in_force),
                  text_of(other.check.reductions.in_force));
  }
  if (text.empty()) {
    text = differ("--continue", one.continue_after_violation ? "given" : "left out",
                  other.continue_after_violation ? "given" : "left out");
  }
  return text;
}

}  // namespace scrutineer
