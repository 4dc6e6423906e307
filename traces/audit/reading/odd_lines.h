// Lines that are not what a program wrote: binary, cut off, or several in one. What they say is not
// trusted; they count as not understood.
#pragma once

#include <string_view>

namespace re2 {
class RE2;
}

namespace scrutineer::audit {

[[nodiscard]] bool is_binary(std::string_view line);

/// Of "at term 12" the last digit can be missing, if the log ends there.
[[nodiscard]] bool is_unsure_end(std::string_view line);

/// An object begins, and the line does not end with one.
[[nodiscard]] bool is_cut_json(std::string_view line);

/// "at term 12026-11-23T04:27:13Z": the program ended within a line, and went on in it. `term` is
/// the part of the message that was taken for one.
[[nodiscard]] bool is_two_lines(std::string_view message, std::string_view term);

/// The answer of a server that keeps logs has all that it found in one line of JSON. (Collectors
/// write a message twice, as it was and what they made of it: that is one.) `any_text` finds what a
/// message about elections has.
[[nodiscard]] bool has_several_messages(std::string_view line, const re2::RE2& any_text);

}  // namespace scrutineer::audit
