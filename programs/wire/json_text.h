// Scans JSON text for what a parser would lose: numbers beyond 64 bits, and the order of members.
//
// Two message bodies are equal whatever the order of their members, but the program must get a body
// back as it wrote it. So we compare parsed values, and also keep the text.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

namespace scrutineer::node {

/// A *wide* number is one that the parser would round. We store it as a string with this prefix.
/// These strings appear in trace files, and `model/lua/values.lua` reads them.
inline constexpr std::string_view wide_prefix = "number:";

/// Returns the line with each wide number replaced by a string, or "" if the line has none.
[[nodiscard]] std::string with_wide_numbers_quoted(std::string_view line);

/// Returns the bodies and disks of an answer, as the program has written them but without blanks.
[[nodiscard]] std::vector<std::string> bodies_and_disks_in(std::string_view line);

/// Returns the first character that is a quote, a backslash or not printable ASCII, or else `end`.
/// Most of an answer is inside strings, so the loop tests eight characters at once.
[[nodiscard]] inline const char* end_of_plain(const char* at, const char* end) {
  constexpr std::uint64_t ones = 0x0101010101010101;
  for (; std::endian::native == std::endian::little && end - at >= 8; at += 8) {
    std::uint64_t word = 0;
    std::memcpy(&word, at, sizeof word);
    // Each term sets the top bit of the first byte that matches one of the four cases.
    const std::uint64_t found = (((word ^ (ones * '"')) - ones) | ((word ^ (ones * '\\')) - ones) |
                                 (word - ones * ' ') | word) &
                                (ones * 0x80);
    if (found != 0) return at + std::countr_zero(found) / 8;
  }
  while (at != end && *at != '"' && *at != '\\' && static_cast<signed char>(*at) >= ' ') ++at;
  return at;
}

/// Returns whether the text begins as an object or a list does.
[[nodiscard]] inline bool is_structured(std::string_view value) {
  return !value.empty() && (value[0] == '{' || value[0] == '[');
}
/// Splits a list into its elements, or an object into alternating names and values. Does not
/// validate the text.
[[nodiscard]] std::vector<std::string_view> parts_of(std::string_view text);
/// Returns a member's value from the result of `parts_of`, or "" if the member is absent. `name`
/// includes its quotes.
[[nodiscard]] std::string_view member_in(const std::vector<std::string_view>& object,
                                         std::string_view name);

}  // namespace scrutineer::node
