#include "checks/vacuity/advice.h"

#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace scrutineer {

std::vector<SettingChange> fewest_changes(const Settings& settings,
                                          std::span<const SettingChange> changes,
                                          const std::function<bool(const Settings&)>& suffices) {
  const auto is_enough = [&](std::span<const SettingChange> some) {
    Settings next = settings;
    for (const SettingChange& change : some) next.set(*change.setting, change.value);
    return suffices(next);
  };
  for (const SettingChange& one : changes) {
    if (is_enough({&one, 1})) return {one};
  }
  for (std::size_t a = 0; a < changes.size(); ++a) {
    for (std::size_t b = a + 1; b < changes.size(); ++b) {
      if (changes[a].setting == changes[b].setting) continue;
      const std::array two = {changes[a], changes[b]};
      if (is_enough(two)) return {two.begin(), two.end()};
    }
  }
  return {};
}

void add_raised(const Settings& settings, std::string_view key, int by,
                std::vector<SettingChange>& changes) {
  const Setting* const setting = find_setting(settings.table(), key);
  if (setting == nullptr) return;
  const int value = settings.get(*setting) + by;
  if (value <= setting->max) changes.push_back({setting, value});
}

std::string values_text(std::span<const SettingChange> changes) {
  std::vector<std::string> parts;
  for (const SettingChange& change : changes) {
    parts.push_back(
        fmt::format("{} = {}", change.setting->key, value_text(*change.setting, change.value)));
  }
  return fmt::format("{}", fmt::join(parts, " and "));
}

std::string advice_text(const Settings& settings, std::span<const SettingChange> changes) {
  if (changes.empty()) return "";
  std::vector<std::string> parts;
  for (const SettingChange& change : changes) {
    parts.push_back(
        fmt::format("{} is {}", change.setting->key, value_text(*change.setting, settings)));
  }
  return fmt::format("{}; try {}", fmt::join(parts, " and "), values_text(changes));
}

}  // namespace scrutineer
