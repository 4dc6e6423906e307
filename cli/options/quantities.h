// Numbers with units, as people type them.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

namespace scrutineer::cli {

/// "1000", "20k", "5M", "2G": a count of at least 1 (powers of 1000). Throws UsageError with
/// `option` in its text.
[[nodiscard]] std::uint64_t parse_count(const std::string& option, const std::string& text);

/// The same with a greatest value, which the text of the UsageError names.
[[nodiscard]] std::uint64_t parse_count_up_to(std::uint64_t most, const std::string& option,
                                              const std::string& text);

/// Parses plain digits, without a unit, as an integer from `least` to `most`. Throws UsageError.
[[nodiscard]] std::uint64_t parse_integer(const std::string& option, const std::string& text,
                                          std::uint64_t least, std::uint64_t most);

/// Parses the number of a step of `trace`, which has `last` steps. An empty text means the last
/// step. Throws UsageError.
[[nodiscard]] std::size_t parse_step(const std::string& option, const std::string& text,
                                     const std::string& trace, std::size_t last);

/// "1048576", "512K", "512M", "4G", "1T", also with "iB" or "B": bytes (powers of 1024), at least
/// 1. Throws UsageError.
[[nodiscard]] std::uint64_t parse_size(const std::string& option, const std::string& text);

/// "30", "30s", "500ms", "10m", "1.5h": 1 ms to 100 years, rounded down to 1 ms. Throws UsageError.
[[nodiscard]] std::chrono::milliseconds parse_duration(const std::string& option,
                                                       const std::string& text);

}  // namespace scrutineer::cli
