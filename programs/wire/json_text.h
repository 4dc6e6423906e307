// What a parser of JSON loses of an answer: numbers beyond 64 bits, and the order of members.
//
// Idea: two bodies are equal whatever the order of their members, but the program gets a body back
// as it wrote it. So we compare parsed values, and keep the text beside them.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

namespace scrutineer::node {

/// A parsed value has a number that it would round as a string with this prefix. Trace files have
/// such strings, and `model/lua/values.lua` reads them.
inline constexpr std::string_view wide_prefix = "number:";

/// Returns the line with such strings in the place of its wide numbers; empty if it has none.
[[nodiscard]] std::string with_wide_numbers_quoted(std::string_view line);

/// Returns the bodies and disks of an answer, as the program has written them but without blanks.
[[nodiscard]] std::vector<std::string> bodies_and_disks_in(std::string_view line);

/// Returns the first character that is a quote, a backslash or no printable ASCII; else `end`. Most
/// of an answer is inside strings, so it looks at eight characters at once.
[[nodiscard]] inline const char* end_of_plain(const char* at, const char* end) {
  constexpr std::uint64_t ones = 0x0101010101010101;
  for (; std::endian::native == std::endian::little && end - at >= 8; at += 8) {
    std::uint64_t word = 0;
    std::memcpy(&word, at, sizeof word);
    // Each difference sets the top bit of the first such character.
    const std::uint64_t found = (((word ^ (ones * '"')) - ones) | ((word ^ (ones * '\\')) - ones) |
                                 (word - ones * ' ') | word) &
                                (ones * 0x80);
    if (found != 0) return at + std::countr_zero(found) / 8;
  }
  while (at != end && *at != '"' && *at != '\\' && static_cast<signed char>(*at) >= ' ') ++at;
  return at;
}

/// Whether the text begins as an object or a list does.
[[nodiscard]] inline bool is_structured(std::string_view value) {
  return !value.empty() && (value[0] == '{' || value[0] == '[');
}
/// The elements of a list; or the names and the values of an object, in turn. It checks nothing.
[[nodiscard]] std::vector<std::string_view> parts_of(std::string_view text);
/// The value of a member among these parts; empty if there is none. `name` has its quotes.
[[nodiscard]] std::string_view member_in(const std::vector<std::string_view>& object,
                                         std::string_view name);

}  // namespace scrutineer::node
