#include "traces/text/settings.h"

#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace scrutineer {

std::string settings_text(const Settings& settings,
                          const std::function<bool(const Setting&)>& is_shown) {
  std::vector<std::string> numbers;
  std::vector<std::string> choices;
  std::vector<std::string_view> off;
  bool has_guards = false;
  for (const Setting& row : settings.table()) {
    if (row.key.starts_with(guard_prefix)) {
      has_guards = true;
      if (settings.get(row) != row.usual) off.push_back(row.key.substr(guard_prefix.size()));
    } else if (!is_shown || is_shown(row)) {
      auto& list = row.type == SettingType::integer ? numbers : choices;
      list.push_back(fmt::format("{} {}", row.key, value_text(row, settings)));
    }
  }
  std::vector<std::string> parts;
  if (!numbers.empty()) parts.push_back(fmt::format("{}", fmt::join(numbers, ", ")));
  if (!choices.empty()) parts.push_back(fmt::format("{}", fmt::join(choices, ", ")));
  if (!off.empty()) {
    parts.push_back(fmt::format("guards off: {}", fmt::join(off, ", ")));
  } else if (has_guards) {
    parts.emplace_back("all guards on");
  }
  return fmt::format("{}", fmt::join(parts, "; "));
}

}  // namespace scrutineer
