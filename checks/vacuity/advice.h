// Which bound to raise, so that a check can answer what it was asked.
//
// An advice is tried before it is given: single changes first, then two at a time.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/settings.h"

namespace scrutineer {

/// A row of the table of the settings that it changes, and its other value.
struct SettingChange {
  const Setting* setting;
  int value;
};

/// The fewest of these changes under which `suffices` is true, the earliest ones first; empty if no
/// two of them do.
[[nodiscard]] std::vector<SettingChange> fewest_changes(
    const Settings& settings, std::span<const SettingChange> changes,
    const std::function<bool(const Settings&)>& suffices);

/// Appends the change that raises a number; none if the table has no such row, or no such value.
void add_raised(const Settings& settings, std::string_view key, int by,
                std::vector<SettingChange>& changes);

/// "max_crashes is 0; try max_crashes = 1"; empty for no changes.
[[nodiscard]] std::string advice_text(const Settings& settings,
                                      std::span<const SettingChange> changes);

/// "max_term = 3 and servers = 4".
[[nodiscard]] std::string values_text(std::span<const SettingChange> changes);

}  // namespace scrutineer
