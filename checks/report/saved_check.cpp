#include "checks/report/saved_check.h"

#include <stdexcept>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checks/report/json.h"
#include "checks/subject/subject.h"
#include "properties/lua/question_text.h"

namespace scrutineer {
namespace {

using Json = nlohmann::ordered_json;

// Every setting as text, in the form that --set takes.
Json texts_of(const Settings& settings) {
  Json json = Json::object();
  for (const Setting& setting : settings.table()) {
    json[std::string(setting.key)] = value_text(setting, settings);
  }
  return json;
}

Settings settings_of(const Json& json, const ProtocolServices& protocol) {
  Settings settings(protocol.settings());
  for (const auto& [key, value] : json.items()) {
    try {
      assign_text(settings, key, value.get<std::string>());
    } catch (const SettingError& error) {
      throw std::runtime_error(error.what());
    }
  }
  for (const Setting& setting : settings.table()) {
    if (!json.contains(setting.key) && !setting.is_optional) {
      throw std::runtime_error(fmt::format("{} is missing", setting.key));
    }
  }
  return settings;
}

Json limits_json(const Limits& limits) {
  Json json = Json::object();
  if (limits.states_max) json["states_max"] = *limits.states_max;
  if (limits.memory_bytes_max) json["memory_bytes_max"] = *limits.memory_bytes_max;
  if (limits.time_max) json["milliseconds_max"] = limits.time_max->count();
  return json;
}

Limits limits_of(const Json& json) {
  Limits limits;
  if (json.contains("states_max")) limits.states_max = json["states_max"].get<std::uint64_t>();
  if (json.contains("memory_bytes_max")) {
    limits.memory_bytes_max = json["memory_bytes_max"].get<std::uint64_t>();
  }
  if (json.contains("milliseconds_max")) {
    limits.time_max = std::chrono::milliseconds(json["milliseconds_max"].get<std::int64_t>());
  }
  return limits;
}

ReductionPlan plan_of(const Json& json, const ProtocolServices& protocol) {
  ReductionPlan plan = read_plan(json);
  if (!plan.in_force.empty()) plan.in_force = protocol.choose_reductions(plan.in_force);
  return plan;
}

PropertyChoice properties_of(const Json& json, const ProtocolServices& protocol) {
  auto names = property_names_in(json.at("properties").get<std::vector<std::string>>());
  if (names.empty()) names.emplace_back("none");
  PropertyChoice choice = choose_properties(protocol.properties(), names, protocol.questions());
  json.at("companions_stop").get_to(choice.companions_stop);
  return choice;
}

std::string text_of(const std::vector<std::string>& names) {
  return names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
}

std::string text_of(const PropertyChoice& choice) {
  if (!choice.futures.empty()) return text_of(choice.asked());
  std::string text = text_of({choice.names.begin(), choice.names.end()});
  // The same names, asked for or not: then a violation of any of them ends the search, or not.
  return choice.companions_stop ? text : text + " (by default)";
}

}  // namespace

std::string saved_check_json(const SavedCheck& check) {
  const ReportSubject& subject = check.subject;
  Json json = Json::object();
  json["model"] = subject.protocol->reference();
  json["program"] = check.program;
  json["tables"] = check.tables;
  json["variant"] = subject.variant;
  json["description"] = subject.description;
  json["settings"] = texts_of(subject.settings);
  json["properties"] = Json::array();
  for (const std::string_view name : check.properties.names) {
    json["properties"].push_back(asked_as(subject.protocol->properties(), name));
  }
  for (FutureQuestion question : check.properties.futures) {
    question.goal = asked_as(subject.protocol->properties(), question.goal);
    json["properties"].push_back(question.name());
  }
  json["companions_stop"] = check.properties.companions_stop;
  json["continue"] = check.continue_after_violation;
  add_plan(json, subject.reductions);
  json["another"] = subject.others_max;
  json["allowed"] = subject.allowed;
  json["limits"] = limits_json(subject.limits);
  json["checkpoint_milliseconds"] = check.checkpoint_interval.count();
  // A file's name may have any bytes; JSON has UTF-8 only.
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

SavedCheck saved_check_of(const std::string& text, const ProtocolFinder& find) {
  const Json json = Json::parse(text);
  SavedCheck check;
  const Json& model = json.at("model");
  if (model.is_string()) check.subject.protocol = find(model.get<std::string>());
  if (check.subject.protocol == nullptr) {
    throw std::runtime_error(
        fmt::format("model is {}; accepted: a protocol that this program knows", model.dump()));
  }
  const auto asked = json.at("properties").get<std::vector<std::string>>();
  const ProtocolServices& protocol = check.subject.protocol->asking(asked);
  check.subject.protocol = &protocol;
  json.at("program").get_to(check.program);
  check.tables = json.value("tables", "");
  json.at("variant").get_to(check.subject.variant);
  json.at("description").get_to(check.subject.description);
  check.subject.settings = settings_of(json.at("settings"), protocol);
  check.subject.reductions = plan_of(json, protocol);
  check.subject.others_max = json.value("another", check.subject.others_max);
  check.subject.allowed = json.value("allowed", check.subject.allowed);
  check.subject.limits = limits_of(json.at("limits"));
  check.properties = properties_of(json, protocol);
  json.at("continue").get_to(check.continue_after_violation);
  check.checkpoint_interval =
      std::chrono::milliseconds(json.at("checkpoint_milliseconds").get<std::int64_t>());
  return check;
}

std::string difference(const SavedCheck& one, const SavedCheck& other) {
  const auto differ = [](std::string_view what, const std::string& a, const std::string& b) {
    return a == b ? std::string() : fmt::format("{} is {}, not {}", what, a, b);
  };
  if (one.subject.protocol != other.subject.protocol) {
    return differ("the protocol", std::string(one.subject.protocol->name()),
                  std::string(other.subject.protocol->name()));
  }
  for (const Setting& setting : one.subject.settings.table()) {
    std::string text = differ(setting.key, value_text(setting, one.subject.settings),
                              value_text(setting, other.subject.settings));
    if (!text.empty()) return text;
  }
  std::string text =
      differ("the choice of properties", text_of(one.properties), text_of(other.properties));
  if (text.empty()) {
    text = differ("the choice of reductions", text_of(one.subject.reductions.in_force),
                  text_of(other.subject.reductions.in_force));
  }
  if (text.empty()) {
    text = differ("--continue", one.continue_after_violation ? "given" : "left out",
                  other.continue_after_violation ? "given" : "left out");
  }
  return text;
}

}  // namespace scrutineer
