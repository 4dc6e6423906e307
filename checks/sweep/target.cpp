#include "checks/sweep/target.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/user_text.h"

namespace scrutineer::sweep {
namespace {

// Returns all values of the setting, `usual` first. A wide integer range gives only its neighbours.
std::vector<int> values_to_try(const Setting& setting, int usual) {
  constexpr int few = 4;
  std::vector<int> values = {usual};
  const bool has_few = setting.type != SettingType::integer || setting.max - setting.min < few;
  const int last = has_few || usual >= setting.max ? setting.max : usual + 1;
  for (int value = has_few ? setting.min : std::max(usual - 1, setting.min); value <= last;
       ++value) {
    if (value != usual) values.push_back(value);
  }
  return values;
}

}  // namespace

std::string text_of(const Assignments& settings) {
  std::vector<std::string> parts;
  for (const auto& [key, value] : settings) parts.push_back(fmt::format("{} {}", key, value));
  return printable(fmt::format("{}", fmt::join(parts, ", ")));
}

bool has_key(const Assignments& settings, std::string_view key) {
  return std::ranges::count(settings, key, &Assignments::value_type::first) > 0;
}

Assignments with_changes(Assignments settings, const Assignments& changes) {
  std::erase_if(settings, [&](const auto& one) { return has_key(changes, one.first); });
  settings.insert(settings.end(), changes.begin(), changes.end());
  return settings;
}

std::vector<Assignments> variations(const Settings& settings,
                                    const std::vector<std::string>& keys) {
  constexpr std::size_t variations_max = 64;
  std::vector<Assignments> all = {{}};
  for (const std::string& key : keys) {
    const Setting& setting = setting_named(settings.table(), key);
    if (setting.type == SettingType::text) {
      throw SettingError(key, fmt::format("{} is a text, so its values cannot be listed", key));
    }
    std::vector<Assignments> longer;
    for (const Assignments& known : all) {
      for (const int value : values_to_try(setting, settings.get(setting))) {
        longer.emplace_back(known).emplace_back(key, value_text(setting, value));
      }
    }
    all = std::move(longer);
    if (all.size() <= variations_max) continue;
    throw SettingError(key, fmt::format("the settings to vary have {} combinations; accepted: {}",
                                        all.size(), variations_max));
  }
  return all;
}

}  // namespace scrutineer::sweep
