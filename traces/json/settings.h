// Settings as JSON, read back, and as values of a story.
#pragma once

#include <vector>

#include "model/settings.h"
#include "traces/json/fields.h"
#include "traces/value.h"

namespace scrutineer {

/// Every setting by its key; those with a dot in an object of their own.
[[nodiscard]] Json settings_json(const Settings& settings);

/// The inverse: every setting of the table is required, and nothing else. Throws NotATrace.
[[nodiscard]] Settings read_settings(const JsonPlace& place, SettingTable table);

/// Every setting under its key, in the order of the table.
[[nodiscard]] std::vector<NamedValue> setting_values(const Settings& settings);

}  // namespace scrutineer
