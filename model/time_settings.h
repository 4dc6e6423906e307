// Settings that count the ticks of a node program. People give and read them as times, such as 2s.
//
// Such a setting is an integer whose `form` is the length of a tick. Its value, `value_text` and
// JSON stay in ticks. So does a bare number in a file, while a typed one could be taken for
// seconds.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "model/settings.h"

namespace scrutineer {

/// The exact times of the bounds on delays, pauses and drift that were given, by key.
using GivenTimes = std::map<std::string, std::chrono::microseconds>;

/// Reads "2s", "500ms", "1.5s" or "1m". Returns nothing for any other text, such as a bare number.
[[nodiscard]] std::optional<std::chrono::microseconds> parse_time(std::string_view text);
/// Returns "0", "500ms" or "1.5s".
[[nodiscard]] std::string spelled_time(std::chrono::microseconds time);

/// Returns nothing unless the setting counts ticks of a known length.
[[nodiscard]] std::optional<std::chrono::microseconds> tick_of(const Setting& row);
/// Converts a time to a value of the setting. Throws SettingError if it is out of range, or is not
/// a whole number of ticks. REQUIRES: the setting has a tick.
[[nodiscard]] int whole_ticks(const Setting& row, std::chrono::microseconds time);

/// Works like `value_text`, but spells ticks as a time. If the value was rounded from one of
/// `times`, it spells that time.
[[nodiscard]] std::string value_with_unit(const Setting& row, int value,
                                          const GivenTimes& times = {});
/// Does the same for a text that `assign_text` takes. Other keys keep their texts.
[[nodiscard]] std::string text_with_unit(SettingTable table, std::string_view key,
                                         const std::string& text, const GivenTimes& times = {});

/// Works like `assign_text`, but rounds a bound on delays, pauses or drift down to whole ticks, and
/// notes its exact time. A caller that may not round passes each of `times` to `whole_ticks` later.
void assign_given(Settings& settings, std::string_view key, std::string_view text,
                  GivenTimes& times);

/// Throws SettingError for a typed number that means different times as seconds and as ticks.
void require_unit(const Setting& row, std::string_view typed, bool may_round);

}  // namespace scrutineer
