// Settings in a line, as every report has them; and which of them are guards.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "model/settings.h"

namespace scrutineer {

/// What the keys of guards begin with.
inline constexpr std::string_view guard_prefix = "guards.";

/// A rule that can be switched off; `key` begins with `guard_prefix`. `sentence`: what the rule
/// says.
[[nodiscard]] inline Setting guard_setting(std::string_view key, std::string_view sentence) {
  return {key, SettingType::boolean, 0, 1, {}, sentence, 1};
}

/// "servers 3, max_term 2; network duplicating; guards off: persist_vote". `is_shown`: which rows,
/// guards apart; null for all.
[[nodiscard]] std::string settings_text(
    const Settings& settings, const std::function<bool(const Setting&)>& is_shown = nullptr);

}  // namespace scrutineer
