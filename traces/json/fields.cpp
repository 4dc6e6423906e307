#include "traces/json/fields.h"

#include <charconv>
#include <map>
#include <string>
#include <string_view>

#include <fmt/format.h>

namespace scrutineer {

using kit::FieldKind;

Json number_json(const kit::FieldText& field, std::uint64_t number) {
  switch (field.kind) {
    case FieldKind::flag: return number != 0;
    case FieldKind::choice: return field.words[number];
    case FieldKind::server:
      if (number == 0) return {};
      break;
    case FieldKind::servers: {
      Json json = Json::array();
      for (ServerId i = 1; i <= servers_max; ++i) {
        if (ServerSet::from_mask(number).contains(i)) json.push_back(i);
      }
      return json;
    }
    case FieldKind::entries: {
      Json json = Json::array();
      const kit::Entries entries = kit::Entries::from_mask(number);
      for (int k = 1; k <= entries.size(); ++k) {
        json.push_back({{"term", entries[k].term}, {"writer", entries[k].writer}});
      }
      return json;
    }
    case FieldKind::counts: {
      Json json = Json::array();
      const kit::Counts counts = kit::Counts::from_mask(number);
      for (ServerId i = 1; i <= servers_max; ++i) {
        if (counts.of(i) > 0) json.push_back({{"server", i}, {"count", counts.of(i)}});
      }
      return json;
    }
    case FieldKind::datum:
      if (field.is_hidden) return kit::text_of(field, number);
      return Json::parse(kit::datum_of(number).json);
    case FieldKind::term:
    case FieldKind::number:
    case FieldKind::peer: break;
  }
  return number;
}

namespace {

std::uint64_t read_entries(const JsonPlace& place, std::uint64_t room, const kit::Extent& extent) {
  const std::string accepted = fmt::format("an array of at most {} entries", room);
  if (place.size(accepted) > room) place.reject(accepted);
  kit::Entries entries;
  for (std::size_t k = 0; k < place.size(accepted); ++k) {
    const JsonPlace entry = place.element(k);
    entry.allow_members(std::vector<std::string_view>{"term", "writer"});
    entries.push_back(
        {static_cast<std::uint8_t>(entry.member("term").integer(0, extent.terms)),
         static_cast<std::uint8_t>(entry.member("writer").integer(1, extent.servers))});
  }
  return entries.mask();
}

std::uint64_t read_counts(const JsonPlace& place, int most, const kit::Extent& extent) {
  kit::Counts counts;
  place.for_each_sorted("an array of servers with counts", [&](const JsonPlace& element) {
    element.allow_members(std::vector<std::string_view>{"server", "count"});
    const ServerId i = element.member("server").integer(1, extent.servers);
    counts.set(i, element.member("count").integer(1, most));
    return i;
  });
  return counts.mask();
}

std::uint64_t read_datum(const JsonPlace& place, const kit::FieldText& field,
                         const kit::OpaqueValues* opaque) {
  if (!field.is_hidden && opaque != nullptr) {
    const nlohmann::json& value = place.value("any JSON");
    return opaque->datum_number(value.dump(-1, ' ', false, Json::error_handler_t::replace));
  }
  const std::string text = place.string("a hash");
  std::uint64_t hash = 0;
  const char* const end = text.data() + text.size();
  if (std::from_chars(text.data(), end, hash, 16).ptr != end || hash > kit::datum_max) {
    place.reject("a hash");
  }
  return hash;
}

}  // namespace

std::uint64_t read_number(const JsonPlace& place, const kit::FieldText& field,
                          const kit::Protocol& rules) {
  const kit::Extent& extent = rules.extent();
  const auto integer = [](const JsonPlace& at, int min, int max) {
    return static_cast<std::uint64_t>(at.integer(min, max));
  };
  const auto most = static_cast<int>(field.most_in(extent));
  switch (field.kind) {
    case FieldKind::flag: return place.boolean() ? 1 : 0;
    case FieldKind::choice: return place.choice(field.words_in(extent));
    case FieldKind::server: {
      const std::string accepted = fmt::format("null, or a server from 1 to {}", extent.servers);
      if (place.is_missing()) place.reject(accepted);
      return place.is_null() ? 0 : integer(place, 1, extent.servers);
    }
    case FieldKind::servers: {
      ServerSet set;
      place.for_each_sorted("an array of servers", [&](const JsonPlace& element) {
        const ServerId i = element.integer(1, extent.servers);
        set.insert(i);
        return i;
      });
      return set.mask();
    }
    case FieldKind::peer: return integer(place, 1, extent.servers);
    case FieldKind::number: return integer(place, 0, most);
    case FieldKind::entries: return read_entries(place, field.most_in(extent), extent);
    case FieldKind::counts: return read_counts(place, most, extent);
    case FieldKind::datum: return read_datum(place, field, rules.abilities().opaque_values);
    case FieldKind::term: break;
  }
  return integer(place, 0, field.most > 0 ? most : extent.terms);
}

namespace {

// Files from before there was such a setting have none.
bool is_left_out(const Setting& setting, const Settings& settings) {
  return setting.is_optional && settings.get(setting) == setting.usual;
}

bool is_any(const Setting& setting, const Settings& settings) {
  return setting.says_any && settings.get(setting) == no_bound;
}

}  // namespace

Json settings_json(const Settings& settings) {
  Json json = Json::object();
  for (const Setting& setting : settings.table()) {
    if (is_left_out(setting, settings)) continue;
    Json value;
    switch (setting.type) {
      case SettingType::integer:
        value = is_any(setting, settings) ? Json("any") : Json(settings.get(setting));
        break;
      case SettingType::boolean: value = settings.get(setting) != 0; break;
      case SettingType::text:
      case SettingType::choice: value = value_text(setting, settings); break;
    }
    const std::size_t dot = setting.stored_key().find('.');
    if (dot == std::string_view::npos) {
      json[std::string(setting.stored_key())] = std::move(value);
    } else {
      Json& group = json[std::string(setting.stored_key().substr(0, dot))];
      if (group.is_null()) group = Json::object();
      group[std::string(setting.stored_key().substr(dot + 1))] = std::move(value);
    }
  }
  return json;
}

Settings read_settings(const JsonPlace& place, SettingTable table) {
  using Names = std::vector<std::string_view>;
  Names keys;
  std::map<std::string_view, Names> groups;  // "guards" and its members
  for (const Setting& setting : table) {
    const std::size_t dot = setting.stored_key().find('.');
    const std::string_view first = setting.stored_key().substr(0, dot);
    if (dot == std::string_view::npos || groups.count(first) == 0) keys.push_back(first);
    if (dot != std::string_view::npos)
      groups[first].push_back(setting.stored_key().substr(dot + 1));
  }
  place.allow_members(keys);
  for (const auto& [name, members] : groups) {
    const bool is_optional =
        setting_named(table, fmt::format("{}.{}", name, members[0])).is_optional;
    if (!is_optional || !place.member(name).is_missing()) place.member(name).allow_members(members);
  }
  Settings settings(table);
  for (const Setting& setting : table) {
    const std::size_t dot = setting.stored_key().find('.');
    if (setting.is_optional && place.member(setting.stored_key().substr(0, dot)).is_missing())
      continue;
    const JsonPlace value = dot == std::string_view::npos
                                ? place.member(setting.stored_key())
                                : place.member(setting.stored_key().substr(0, dot))
                                      .member(setting.stored_key().substr(dot + 1));
    if (setting.is_optional && value.is_missing()) continue;
    switch (setting.type) {
      case SettingType::integer:
        settings.set(setting, setting.says_any && value.is_string() && value.string() == "any"
                                  ? no_bound
                                  : value.integer(setting.may_be_none ? no_bound : setting.min,
                                                  setting.max));
        break;
      case SettingType::boolean: settings.set(setting, value.boolean() ? 1 : 0); break;
      case SettingType::choice:
        settings.set(setting, static_cast<int>(value.choice(setting.choices)));
        break;
      case SettingType::text:
        if (!setting.spelled(value.string())) value.reject(setting.form);
        settings.set(setting, value_of_text(setting, value.string()));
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
      case SettingType::integer:
        value = is_any(setting, settings) ? Value{std::string("any")}
                                          : Value{std::int64_t{settings.get(setting)}};
        break;
      case SettingType::boolean: value = {settings.get(setting) != 0}; break;
      case SettingType::text:
      case SettingType::choice: value = {value_text(setting, settings)}; break;
    }
    values.emplace_back(setting.stored_key(), std::move(value));
  }
  return values;
}

}  // namespace scrutineer
