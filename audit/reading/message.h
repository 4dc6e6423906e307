// What a program said in a line of a log, without what others put around it.
//
// JSON becomes text: the message, then the other members as `key=value` pairs, as in
// `vote granted: from=n1 tally=2`. So a product that writes text or JSON at choice needs one
// description, and a description needs no word about containers, journals and prefixes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "audit/reading/stamp.h"

namespace re2 {

// -------------------------------------------------------------------------------------------------
// What terminals, collectors and log viewers put around the lines of a program. `MessageReader`
// takes the remaining layers off a single line.

class RE2;
}  // namespace re2

namespace scrutineer::audit {

/// Follows the brackets and strings of JSON text, one character at a time.
struct JsonNesting {
  std::size_t depth = 0;
  bool is_in_string = false;
  bool is_escaped = false;

  /// Returns whether the text is outside of all brackets and strings after `c`.
  bool is_closed_by(char c) {
    if (is_in_string) {
      is_in_string = is_escaped || c != '"';
      is_escaped = !is_escaped && c == '\\';
    } else {
      is_in_string = c == '"';
      if (c == '{' || c == '[') ++depth;
      if ((c == '}' || c == ']') && depth > 0) --depth;
    }
    return depth == 0 && !is_in_string;
  }
};

/// Turns JSON arrays and pretty-printed objects into one line per record.
class JsonRecords {
 public:
  /// Gets a record and the line where it begins; a long record comes in pieces, as a long line
  /// does.
  using Take = std::function<void(std::string_view record, std::uint64_t number)>;

  /// Whether a log with this beginning needs it.
  [[nodiscard]] static bool is_needed(std::string_view begin);
  void add(std::string_view line, std::uint64_t number, const Take& take);
  [[nodiscard]] bool is_unfinished() const { return arrays_ > 0 || number_ != 0; }

 private:
  std::string record_;
  std::uint64_t number_ = 0;  // 0 between records
  bool is_text_ = false;      // the record is neither an object nor a string
  JsonNesting nesting_;
  std::size_t arrays_ = 0;  // that are open around it
};

/// The line without color codes, also escaped ones, and with plain spaces for the no-break spaces
/// of web pages. May point into `buffer`.
[[nodiscard]] std::string_view without_colors(std::string_view line, std::string& buffer);

/// Unquotes the field of CSV or logfmt that has any of `words`, and puts tabs around it. Returns an
/// empty text if no such field has escapes or is a whole line.
[[nodiscard]] std::string with_field_unquoted(std::string_view line, const re2::RE2& words);

/// The server that a prefix names: the host in the journal ("Apr 29 14:15:09 n1 etcd[1167]: "),
/// the service of compose ("n1_1  | "), the pod of kubectl ("[pod/n1/etcd] "). Otherwise empty.
[[nodiscard]] std::string_view speaker_of(std::string_view line);

/// The column of a CSV export that names the pod or the host.
class SpeakerColumn {
 public:
  /// Looks for the column in a line that may be the header.
  void find_in(std::string_view header);
  /// Returns an empty text if there is no such column.
  [[nodiscard]] std::string_view of(std::string_view row) const;

 private:
  char separator_ = 0;
  std::size_t column_ = 0;
};

class MessageReader {
 public:
  /// The views are valid until the next call, and as long as the line.
  struct Message {
    std::string_view text = {};
    Stamp stamp = {};
    std::string_view line = {};   // as its program wrote it
    std::string_view fault = {};  // why the line cannot be read; usually empty
  };

  /// `words` finds what a line about elections has, and outlives this object.
  explicit MessageReader(const re2::RE2& words) : words_(words) {}

  [[nodiscard]] Message read(std::string_view line);
  /// The server that a wrapping of the last line names; empty if none does.
  [[nodiscard]] const std::string& speaker() const { return speaker_; }

 private:
  const re2::RE2& words_;
  std::string line_;
  std::string text_;
  std::string speaker_;
};

inline constexpr std::string_view several_messages =
    "several messages in one line: each needs one of its own";

/// The value of `key=value` in a message, without its quotes; empty if there is none. The last one
/// counts, since members of JSON come after its text; what stands in quotes is no pair. Members of
/// objects within others have dots in their keys. Only a list goes on after a comma or semicolon.
[[nodiscard]] std::string_view value_of(std::string_view message, std::string_view key,
                                        bool is_list);

/// The whole number that a value is, as "5" or "5.0"; otherwise `unknown`.
[[nodiscard]] std::int64_t number_in(std::string_view text);

}  // namespace scrutineer::audit
