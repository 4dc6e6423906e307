#include "model/time_settings.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace scrutineer {
namespace {

using std::chrono::microseconds;

// Of the settings with a tick, only the bounds on delays, pauses and drift may be `any`.
bool bounds_fault(const Setting& row) { return row.says_any && tick_of(row).has_value(); }

bool is_in_range(const Setting& row, microseconds time) {
  const microseconds tick = tick_of(row).value();
  return time >= row.min * tick && time <= row.max * tick;
}

}  // namespace

std::optional<microseconds> parse_time(std::string_view text) {
  static const std::map<std::string_view, double> units = {
      {"ms", 1e3}, {"s", 1e6}, {"m", 60e6}, {"min", 60e6}, {"h", 3600e6}};
  const std::size_t digits = std::min(text.find_first_not_of("0123456789."), text.size());
  const auto unit =
      units.find(text.substr(std::min(text.find_first_not_of(' ', digits), text.size())));
  double amount = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + digits, amount);
  if (unit == units.end() || error != std::errc{} || end != text.data() + digits)
    return std::nullopt;
  constexpr double longest = 1e12;  // A million such ticks still fit in 64 bits.
  if (amount * unit->second > longest) return std::nullopt;
  return microseconds(std::llround(amount * unit->second));
}

std::string spelled_time(microseconds time) {
  const auto count = static_cast<double>(time.count());
  if (count == 0) return "0";
  return count < 1e6 ? fmt::format("{}ms", count / 1e3) : fmt::format("{}s", count / 1e6);
}

std::optional<microseconds> tick_of(const Setting& row) {
  const auto tick = row.type == SettingType::integer ? parse_time(row.form) : std::nullopt;
  return tick == microseconds() ? std::nullopt : tick;
}

int whole_ticks(const Setting& row, microseconds time) {
  const microseconds tick = tick_of(row).value();
  const auto refuse = [&](const std::string& rest) {
    throw SettingError(std::string(row.key),
                       fmt::format("{} is {}{}", row.key, spelled_time(time), rest));
  };
  if (!is_in_range(row, time)) refuse("; accepted: " + accepted_values(row));
  if (const microseconds lower = time / tick * tick; lower != time) {
    refuse(
        fmt::format(", which is not a whole number of ticks of {}; accepted: {} or {}, or a "
                    "finer tick in the adapter",
                    spelled_time(tick), spelled_time(lower), spelled_time(lower + tick)));
  }
  return static_cast<int>(time / tick);
}

std::string value_with_unit(const Setting& row, int value, const GivenTimes& times) {
  const auto tick = tick_of(row);
  if (!tick || value < 0) return value_text(row, value);
  const auto given = times.find(std::string(row.key));
  const bool is_given = given != times.end() && given->second / *tick == value;
  return spelled_time(is_given ? given->second : value * *tick);
}

std::string text_with_unit(SettingTable table, std::string_view key, const std::string& text,
                           const GivenTimes& times) {
  const Setting* const row = find_setting(table, key);
  if (row == nullptr || !tick_of(*row)) return text;
  return value_with_unit(*row, value_of_text(*row, text), times);
}

void assign_given(Settings& settings, std::string_view key, std::string_view text,
                  GivenTimes& times) {
  const Setting& row = setting_named(settings.table(), key);
  if (!bounds_fault(row)) return assign_text(settings, key, text);
  const microseconds tick = tick_of(row).value();
  const auto time = parse_time(text);
  const int ticks =
      time && is_in_range(row, *time) ? static_cast<int>(*time / tick) : value_of_text(row, text);
  settings.set(row, ticks);
  times.erase(std::string(row.key));
  if (ticks != no_bound) times.emplace(row.key, time.value_or(ticks * tick));
}

void require_unit(const Setting& row, std::string_view typed, bool may_round) {
  const auto tick = tick_of(row);
  int number = 0;
  const auto [end, error] = std::from_chars(typed.data(), typed.data() + typed.size(), number);
  const bool is_bare = error == std::errc{} && end == typed.data() + typed.size();
  if (!tick || tick == std::chrono::seconds(1) || !is_bare || number <= 0) return;
  const microseconds seconds = std::chrono::seconds(number);
  const bool fits = seconds % *tick == microseconds() || (may_round && bounds_fault(row));
  std::vector<std::string> offers;
  if (is_in_range(row, seconds)) {
    offers.push_back(spelled_time(seconds) + (fits ? "" : " with a finer tick in the adapter"));
  }
  if (number >= row.min && number <= row.max) {
    offers.push_back(fmt::format("{} for {} tick{}", value_with_unit(row, number), number,
                                 number == 1 ? "" : "s"));
  }
  if (offers.empty()) offers.push_back(accepted_values(row));
  throw SettingError(std::string(row.key),
                     fmt::format("{}={} is ambiguous, since a tick is {}; accepted: {}", row.key,
                                 number, spelled_time(*tick), fmt::join(offers, ", or ")));
}

}  // namespace scrutineer
