#include "traces/text/amounts.h"

#include <array>

#include <fmt/format.h>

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
  return fmt::format("{} {}", count, count == 1 ? one : many);
}

std::string steps_text(std::size_t steps, std::size_t losses) {
  const std::string text = count_text(steps, "step", "steps");
  if (losses == 0) return text;
  return text + (losses == 1 ? " and a loss" : fmt::format(" and {} losses", losses));
}

}  // namespace scrutineer
