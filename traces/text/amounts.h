// Amounts as people read them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace scrutineer {

/// "512 B", "1.5 MiB".
[[nodiscard]] std::string size_text(std::uint64_t bytes);

/// "1,234,567".
[[nodiscard]] std::string count_text(std::uint64_t count);

/// "1 vote", "3 votes".
[[nodiscard]] std::string count_text(std::uint64_t count, std::string_view one,
                                     std::string_view many);

/// "1 step", "6 steps"; "6 steps and a loss".
[[nodiscard]] std::string steps_text(std::size_t steps, std::size_t losses = 0);

}  // namespace scrutineer
