#include "model/settings.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <mutex>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/time_settings.h"
#include "model/user_text.h"

namespace scrutineer {
namespace {

constexpr std::array<std::string_view, 2> truth_names = {"false", "true"};

[[noreturn]] void reject(const Setting& setting, std::string_view given) {
  throw SettingError(std::string(setting.key), fmt::format("{} is {}; accepted: {}", setting.key,
                                                           given, accepted_values(setting)));
}

std::span<const std::string_view> names_of(const Setting& setting) {
  if (setting.type == SettingType::boolean) return truth_names;
  return setting.choices;
}

// The texts that settings have had, by their numbers. Any thread.
class Texts {
 public:
  int number_of(const std::string& text) {
    const std::lock_guard lock(mutex_);
    if (std::ranges::count(all_, text) == 0) all_.push_back(text);
    return static_cast<int>(std::find(all_.begin(), all_.end(), text) - all_.begin());
  }
  std::string text_of(int number) {
    const std::lock_guard lock(mutex_);
    return all_.at(static_cast<std::size_t>(number));
  }

 private:
  std::mutex mutex_;
  std::vector<std::string> all_;
};
Texts& texts() {
  static Texts all;
  return all;
}

}  // namespace

Settings::Settings(SettingTable table) : table_(table) {
  for (const Setting& setting : table) values_.push_back(setting.usual);
}

int Settings::operator[](std::string_view key) const { return get(setting_named(table_, key)); }

Settings moved_to(SettingTable table, const Settings& settings) {
  Settings moved(table);
  for (const Setting& row : table) moved.set(row, settings[row.key]);
  return moved;
}

bool is_in_use(const Setting& row, const Settings& settings) {
  return row.belongs_to.empty() || settings[row.belongs_to] != 0;
}

const Setting* find_setting(SettingTable table, std::string_view key) {
  const auto row = std::find_if(table.begin(), table.end(), [&](const Setting& one) {
    return one.key == key || one.stored_key() == key;
  });
  return row == table.end() ? nullptr : &*row;
}

std::string usual_key(SettingTable table, std::string_view word) {
  const Setting* const row = find_setting(table, word);
  return std::string(row == nullptr ? word : row->key);
}

std::string stored_key(SettingTable table, std::string_view word) {
  const Setting* const row = find_setting(table, word);
  return std::string(row == nullptr ? word : row->stored_key());
}

const Setting& setting_named(SettingTable table, std::string_view key) {
  if (const Setting* found = find_setting(table, key)) return *found;
  std::vector<std::string_view> keys;
  for (const Setting& setting : table) keys.push_back(setting.key);
  // A certain answer is not buried under all the others.
  const std::string hint = did_you_mean(key, keys);
  throw SettingError(
      std::string(key),
      hint.empty()
          ? fmt::format("unknown key '{}'; accepted: {}", key, fmt::join(keys, ", "))
          : fmt::format("unknown key '{}'{}; accepted: see 'scrutineer list settings'", key, hint));
}

int checked_value(const Setting& setting, long long value) {
  if (value < setting.min || value > setting.max) reject(setting, fmt::format("{}", value));
  return static_cast<int>(value);
}

int value_of_text(const Setting& setting, std::string_view text) {
  if ((text == "none" || text == "any") && setting.may_be_none) return no_bound;
  if (setting.type == SettingType::text) {
    const std::optional<std::string> spelled = setting.spelled(text);
    if (!spelled) reject(setting, fmt::format("'{}'", text));
    return texts().number_of(*spelled);
  }
  if (const auto time = parse_time(text); time && tick_of(setting))
    return whole_ticks(setting, *time);
  if (setting.type == SettingType::integer) {
    int value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (error != std::errc{} || end != text.data() + text.size()) {
      reject(setting, fmt::format("'{}'", text));
    }
    return checked_value(setting, value);
  }
  const auto names = names_of(setting);
  const auto name = std::find(names.begin(), names.end(), text);
  if (name == names.end()) reject(setting, fmt::format("'{}'", text));
  return static_cast<int>(name - names.begin());
}

void assign_text(Settings& settings, std::string_view key, std::string_view text) {
  const Setting& setting = setting_named(settings.table(), key);
  settings.set(setting, value_of_text(setting, text));
}

std::string value_text(const Setting& setting, int value) {
  if (setting.may_be_none && value == no_bound) return setting.says_any ? "any" : "none";
  if (setting.type == SettingType::integer) return fmt::format("{}", value);
  if (setting.type == SettingType::text) return texts().text_of(value);
  return std::string(names_of(setting)[static_cast<std::size_t>(value)]);
}

std::string accepted_values(const Setting& setting) {
  if (tick_of(setting)) {
    return fmt::format("a time from {} to {} in ticks of {}{}",
                       value_with_unit(setting, setting.min), value_with_unit(setting, setting.max),
                       value_with_unit(setting, 1), setting.says_any ? ", or any" : "");
  }
  switch (setting.type) {
    case SettingType::integer:
      return fmt::format("an integer from {} to {}{}", setting.min, setting.max,
                         setting.says_any ? ", or any" : "");
    case SettingType::boolean: return "true or false";
    case SettingType::text: return std::string(setting.form);
    case SettingType::choice: break;
  }
  return fmt::format("one of {}", fmt::join(setting.choices, ", "));
}

std::string differences(const Settings& settings, const Settings& base) {
  std::vector<std::string> parts;
  for (const Setting& setting : settings.table()) {
    if (settings.get(setting) == base.get(setting)) continue;
    parts.push_back(
        fmt::format("{}={}", setting.key, value_with_unit(setting, settings.get(setting))));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace scrutineer
