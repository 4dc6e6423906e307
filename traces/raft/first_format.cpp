#include "traces/raft/first_format.h"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "model/raft/setting_table.h"
#include "properties/raft/property_list.h"
#include "traces/json/fields.h"
#include "traces/replay/trace_file.h"

namespace scrutineer::raft {
namespace {

// Puts members in the order in which they were written, which the digest depends on.
Json in_written_order(const nlohmann::json& value) {
  if (!value.is_structured()) return value;
  Json ordered = value.is_array() ? Json::array() : Json::object();
  if (value.is_array()) {
    for (const nlohmann::json& element : value) ordered.push_back(in_written_order(element));
    return ordered;
  }
  std::istringstream keys(
      value.contains("holder")
          ? "holder left epoch"
          : "schema version program model variant description settings property initial steps "
            "action state name text server peer type id role term voted_for votes up removed lock "
            "servers messages cut crashes cuts elected n from to granted token reply lease "
            "token_left epoch left lag writes sent highest stale removals repairs misrepaired");
  for (std::string key; keys >> key;) {
    if (value.contains(key)) ordered[key] = nullptr;
  }
  for (const auto& member : value.items()) ordered[member.key()] = in_written_order(member.value());
  return ordered;
}

Json write_as_message(const Json& write) {
  return {{"type", "Write"},
          {"n", write.at("n")},
          {"from", write.at("from")},
          {"to", write.at("from")},
          {"token", write.at("token")}};
}

// A member that is missing becomes null, or 0 if the whole environment is; the reader judges it.
void renew_state(Json& state, const mitigations::History& kept) {
  const bool is_left_out = !state.contains("environment");
  Json old = is_left_out ? Json::object() : state["environment"];
  state.erase("environment");
  if (!kept.has_surroundings) return;
  const auto number = [&](const Json& given) { return is_left_out ? Json(0) : given; };
  const auto flag = [&](const char* name, bool is_kept) {
    return is_kept && !is_left_out ? old[name] : Json(false);
  };
  for (std::size_t k = 0; k < state["servers"].size(); ++k) {
    Json& server = state["servers"][k];
    Json own = old["servers"][k];
    if (!server.contains("removed")) server["removed"] = Json::array();
    for (const char* name : {"reply_epoch", "reply_left", "lease_epoch", "lease_left", "lease_lag"})
      server[name] = number(own[std::string(name, 5)][name + 6]);
    server["token_left"] = number(own["token_left"]);
  }
  for (const Json& write : old["writes"]) state["messages"].push_back(write_as_message(write));
  Json now = {{"servers", nullptr}, {"services", Json::object()}};
  Json& services = now["services"];
  services["lock"] =
      is_left_out ? Json{{"holder", nullptr}, {"left", 0}, {"epoch", 0}} : old["lock"];
  for (const char* name : {"sent", "highest"}) services["store"][name] = number(old[name]);
  services["store"]["stale"] = flag("stale", kept.has_stale);
  for (const char* name : {"removals", "repairs"}) services["operator"][name] = number(old[name]);
  services["operator"]["misrepaired"] = flag("misrepaired", kept.has_misrepaired);
  now.update(state);
  if (kept.has_alerted) now["seen"] = {{"alerted", flag("alerted", true)}};
  state = std::move(now);
}

// A text that contradicts the other members stays, so that the reader finds it.
void renew_action(Json& action) {
  const auto retell = [&](const char* before, const char* now, const auto&... numbers) {
    if (action["text"] == fmt::format(fmt::runtime(before), numbers.dump()...))
      action["text"] = fmt::format(fmt::runtime(now), numbers.dump()...);
  };
  const auto replace = [&](const char* before, const char* now, const Json& value) {
    action[now] = value;
    action.erase(before);
  };
  Json old = action;
  if (old["name"] == "Tick") replace("late", "chosen", old["late"]);
  if (old["name"] == "RemovePeer")
    retell("RemovePeer(n{1} at n{0})", "RemovePeer(n{} n{})", Json(old["server"]),
           Json(old["peer"]));
  if (old["name"] == "Repair") {
    retell("Repair(n{})", "Repair(n{} kept)", old["server"]);
    replace("server", "chosen", Json::array({old["server"]}));
  }
  if (old["name"] == "ReceiveWrite") {
    const Json write = write_as_message(old["write"]);
    retell("ReceiveWrite({} of n{} #{})", "ReceiveWrite(number {} n{}>store mark {})", write["n"],
           write["from"], write["token"]);
    replace("write", "message", write);
  }
}

void renew_path(Json& path, std::string_view property, const Settings& settings) {
  mitigations::History kept = history_for({&property, 1});
  kept.has_surroundings |= mitigations::is_active(settings.mitigations);
  renew_state(path["initial"], kept);
  for (Json& step : path["steps"]) {
    renew_action(step["action"]);
    renew_state(step["state"], kept);
  }
}

// Whether an object at any depth has this member. With `is_around`, the member must also name a
// property of the mitigations.
bool has_member(const nlohmann::json& value, const char* key, bool is_around = false) {
  if (value.contains(key) && !is_around) return true;
  if (value.contains(key) && value[key].is_string()) {
    const std::string_view name = value[key].get_ref<const std::string&>();
    if (history_for({&name, 1}).has_surroundings) return true;
  }
  return value.is_structured() && std::any_of(value.begin(), value.end(), [&](const auto& part) {
           return has_member(part, key, is_around);
         });
}

}  // namespace

std::optional<nlohmann::json> in_todays_form(const nlohmann::json& document) {
  const bool is_around = has_member(document, "environment") ||
                         has_member(document, "property", true) ||
                         has_member(document, "name", true);
  if (!is_around || has_member(document, "services")) return std::nullopt;
  const auto values = read_settings(JsonPlace(document).member("settings"), plain_table());
  try {
    Json json = in_written_order(document);
    json["settings"] = settings_json(values);
    if (json.contains("properties")) {
      for (Json& one : json["properties"]) {
        if (one["trace"].is_object())
          renew_path(one["trace"], one.value("name", ""), settings_of(values));
      }
      return nlohmann::json(json);
    }
    Json digest = json["digest"];
    json.erase("digest");
    const bool is_unchanged = digest == digest_of_content(json);
    renew_path(json, json.value("property", ""), settings_of(values));
    json["digest"] = is_unchanged ? Json(digest_of_content(json)) : digest;
    return nlohmann::json(json);
  } catch (const Json::exception& error) {
    throw NotATrace(fmt::format("a trace of the first release is damaged: {}", error.what()));
  }
}

}  // namespace scrutineer::raft
