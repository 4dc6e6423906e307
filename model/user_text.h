// Text that a user typed: how to print it safely, and which name was probably meant.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include <fmt/format.h>

namespace scrutineer {

// -------------------------------------------------------------------------------------------------
// "Did you mean ...?" for every list of names that a user may mistype.

/// The accepted name nearest to `given` by edit distance, if it is at most a third of the name's
/// length away; of a dotted name the last part counts as a name too. Otherwise empty. Any thread.
[[nodiscard]] std::string_view nearest_name(std::string_view given,
                                            std::span<const std::string_view> accepted);
/// ", did you mean 'x'?" for that name. Without one, a word such as "fairness" gets a pointer to
/// the command or the page about it. Otherwise empty. Any thread.
[[nodiscard]] std::string did_you_mean(std::string_view given,
                                       std::span<const std::string_view> accepted);

/// The small letters of a name: "PreVote" and "pre_vote" are one word.
[[nodiscard]] std::string letters_of(std::string_view name);
/// Whether a server with this role leads: "leader", "LEADER", "StateLeader", "Role.Leader".
[[nodiscard]] bool is_leader_word(std::string_view role);
/// Says whether another program, such as a compiler or a server, complains of a full disk.
[[nodiscard]] bool speaks_of_full_disk(std::string_view message);

// -------------------------------------------------------------------------------------------------
// The escaper for terminals and for formats of plain lines.

/// `text` with its control characters escaped, so that it neither breaks nor reorders a line, nor
/// drives a terminal. All other bytes stay, so a second pass changes nothing.
[[nodiscard]] inline std::string printable(std::string_view text) {
  std::string result;
  for (std::size_t at = 0, end = 0; at < text.size(); ++at) {
    const std::string_view next = text.substr(at, 3);
    const auto byte = static_cast<unsigned char>(text[at]);
    if (byte < 0x20 || byte == 0x7f) end = at + 1;
    if (byte == 0xc2 && next >= "\xc2\x80" && next < "\xc2\xa0") end = at + 2;
    // U+2028 and U+2029 break a line. U+202A to U+202E and U+2066 to U+2069 reorder it.
    if (byte == 0xe2 && ((next >= "\xe2\x80\xa8" && next < "\xe2\x80\xaf") ||
                         (next >= "\xe2\x81\xa6" && next < "\xe2\x81\xaa")))
      end = at + 3;
    if (at >= end) {
      result += text[at];
    } else {
      result += byte == '\n' ? "\\n" : fmt::format("\\x{:02x}", byte);
    }
  }
  return result;
}

/// The word as a shell reads it back: in quotes, unless it is plain.
[[nodiscard]] std::string shell_word(std::string_view word);

}  // namespace scrutineer
