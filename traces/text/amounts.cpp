#include "traces/text/amounts.h"

#include <array>
#include <cmath>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/time_settings.h"

namespace scrutineer {

std::string size_text(std::uint64_t bytes) {
  static constexpr std::array<std::string_view, 5> units = {"B", "KiB", "MiB", "GiB", "TiB"};
  auto value = static_cast<double>(bytes);
  std::size_t unit = 0;
  for (; value >= 1024 && unit + 1 < units.size(); ++unit) value /= 1024;
  return unit == 0 ? fmt::format("{} B", bytes) : fmt::format("{:.1f} {}", value, units[unit]);
}

std::string count_text(std::uint64_t count) {
  std::string digits = fmt::format("{}", count);
  for (std::size_t k = 3; k < digits.size(); k += 4) digits.insert(digits.size() - k, 1, ',');
  return digits;
}

std::string count_text(std::uint64_t count, std::string_view one, std::string_view many) {
  return fmt::format("{} {}", count_text(count), count == 1 ? one : many);
}

std::string moment_text(double seconds) {
  return fmt::format("{:.9g} s", std::round(seconds * 10) / 10);
}

std::string span_text(double seconds) {
  return seconds < 0.1 ? fmt::format("{:g} s", std::round(seconds * 1000) / 1000)
                       : moment_text(seconds);
}

std::string steps_text(std::size_t steps, std::size_t losses) {
  const std::string text = count_text(steps, "step", "steps");
  if (losses == 0) return text;
  return steps == 0 ? "a start that loses messages" : text + " and a loss of messages";
}

std::string settings_text(const Settings& settings,
                          const std::function<std::string(const Setting&, std::string)>& reword) {
  std::vector<std::string> numbers;
  std::vector<std::string> choices;
  std::vector<std::string_view> off;
  bool has_guards = false;
  for (const Setting& row : settings.table()) {
    if (row.is_effort) continue;
    if (row.key.starts_with(guard_prefix)) {
      has_guards = true;
      if (settings.get(row) != row.usual) off.push_back(row.key.substr(guard_prefix.size()));
    } else if (settings.get(row) != no_bound || !row.may_be_none || row.says_any) {
      std::string text = fmt::format("{} {}", row.key, value_with_unit(row, settings.get(row)));
      if (reword) text = reword(row, std::move(text));
      auto& list = row.type == SettingType::integer ? numbers : choices;
      if (!text.empty()) list.push_back(std::move(text));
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
