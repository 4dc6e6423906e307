// Amounts and settings as people read them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "model/settings.h"

namespace scrutineer {

// -------------------------------------------------------------------------------------------------
// Amounts as people read them.

/// "512 B", "1.5 MiB".
[[nodiscard]] std::string size_text(std::uint64_t bytes);

/// "1,234,567".
[[nodiscard]] std::string count_text(std::uint64_t count);

/// "1 vote", "3 votes".
[[nodiscard]] std::string count_text(std::uint64_t count, std::string_view one,
                                     std::string_view many);

/// A moment of a run, to a tenth of a second: "17.7 s".
[[nodiscard]] std::string moment_text(double seconds);

/// A length of time, to a tenth of a second. A shorter one keeps its milliseconds: "0.003 s".
[[nodiscard]] std::string span_text(double seconds);

/// "1 step", "6 steps"; "6 steps and a loss of messages".
[[nodiscard]] std::string steps_text(std::size_t steps, std::size_t losses = 0);

// -------------------------------------------------------------------------------------------------
// Settings in a line, as every report has them.

/// Returns "servers 3, max_term 2; network duplicating; guards off: persist_vote". `reword` may
/// give a row that is no guard another text than its usual one; an empty text hides the row.
[[nodiscard]] std::string settings_text(
    const Settings& settings,
    const std::function<std::string(const Setting&, std::string usual)>& reword = nullptr);

}  // namespace scrutineer
