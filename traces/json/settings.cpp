#include "traces/json/settings.h"

#include <map>
#include <string>
#include <string_view>

namespace scrutineer {
namespace {

// Files from before there was such a setting have none.
bool is_left_out(const Setting& setting, const Settings& settings) {
  return setting.is_optional && settings.get(setting) == setting.usual;
}

}  // namespace

Json settings_json(const Settings& settings) {
  Json json = Json::object();
  for (const Setting& setting : settings.table()) {
    if (is_left_out(setting, settings)) continue;
    Json value;
    switch (setting.type) {
      case SettingType::integer: value = settings.get(setting); break;
      case SettingType::boolean: value = settings.get(setting) != 0; break;
      case SettingType::choice: value = value_text(setting, settings); break;
    }
    const std::size_t dot = setting.key.find('.');
    if (dot == std::string_view::npos) {
      json[std::string(setting.key)] = std::move(value);
    } else {
      Json& group = json[std::string(setting.key.substr(0, dot))];
      if (group.is_null()) group = Json::object();
      group[std::string(setting.key.substr(dot + 1))] = std::move(value);
    }
  }
  return json;
}

Settings read_settings(const JsonPlace& place, SettingTable table) {
  using Names = std::vector<std::string_view>;
  Names keys;
  std::map<std::string_view, Names> groups;  // "guards" and its members
  for (const Setting& setting : table) {
    const std::size_t dot = setting.key.find('.');
    const std::string_view first = setting.key.substr(0, dot);
    if (dot == std::string_view::npos || groups.count(first) == 0) keys.push_back(first);
    if (dot != std::string_view::npos) groups[first].push_back(setting.key.substr(dot + 1));
  }
  place.allow_members(keys);
  for (const auto& [name, members] : groups) place.member(name).allow_members(members);
  Settings settings(table);
  for (const Setting& setting : table) {
    const std::size_t dot = setting.key.find('.');
    const JsonPlace value =
        dot == std::string_view::npos
            ? place.member(setting.key)
            : place.member(setting.key.substr(0, dot)).member(setting.key.substr(dot + 1));
    if (setting.is_optional && value.is_missing()) continue;
    switch (setting.type) {
      case SettingType::integer:
        settings.set(setting, value.integer(setting.min, setting.max));
        break;
      case SettingType::boolean: settings.set(setting, value.boolean() ? 1 : 0); break;
      case SettingType::choice:
        settings.set(setting, static_cast<int>(value.choice(setting.choices)));
        break;
    }
  }
  return settings;
}

std::vector<NamedValue> setting_values(const Settings& settings) {
  std::vector<NamedValue> values;
  for (const Setting& setting : settings.table()) {
    if (is_left_out(setting, settings)) continue;
    Value value;
    switch (setting.type) {
      case SettingType::integer: value = {std::int64_t{settings.get(setting)}}; break;
      case SettingType::boolean: value = {settings.get(setting) != 0}; break;
      case SettingType::choice: value = {value_text(setting, settings)}; break;
    }
    values.emplace_back(setting.key, std::move(value));
  }
  return values;
}

}  // namespace scrutineer
