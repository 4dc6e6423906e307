// What a program said in a line of a log, without what others put around it.
//
// JSON becomes text: the message, then the other members as `key=value` pairs, as in
// `vote granted: from=n1 tally=2`. So a product that writes text or JSON at choice needs one
// description, and a description needs no word about containers, journals and prefixes.
#pragma once

#include <string>
#include <string_view>

#include "audit/reading/stamp.h"
#include "audit/reading/wrapping.h"

namespace scrutineer::audit {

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
