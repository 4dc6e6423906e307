#include "audit/reading/odd_lines.h"

#include <algorithm>

#include <re2/re2.h>

#include "audit/reading/piece.h"

namespace scrutineer::audit {

bool is_binary(std::string_view line) {
  unsigned char found = 0;  // without an early exit, the compiler tests many bytes at once
  for (const char c : line) found |= (c >= 0) & (c < ' ') & (c != '\t') & (c != '\x1b');
  return found != 0;
}

// Terminals and editors leave the other control characters in sound text.
bool is_overwritten(std::string_view line) {
  return std::ranges::any_of(line,
                             [](char c) { return (c >= 0 && c < '\a') || (c >= 16 && c < 26); });
}

bool is_cut_json(std::string_view line) {
  if (line.ends_with('}')) return line.find('{') == line.npos && line.find("\":") != line.npos;
  const std::size_t begin = line.find("{\"");
  if (begin == line.npos) return false;
  // Behind a prefix only a log record counts: a message may quote the beginning of other JSON.
  static const RE2 record(R"re(^\{"@?(?:level|ts|time|timestamp|message|msg)")re");
  line.remove_prefix(begin);
  JsonNesting nesting;
  return (begin == 0 || RE2::PartialMatch(piece(line), record)) &&
         std::ranges::none_of(line, [&](char c) { return nesting.is_closed_by(c); });
}

std::string_view fault_in(const MessageReader::Message& message, const LineRule& rule,
                          const Values& values, const re2::RE2& words, bool is_unfinished) {
  const std::string_view text = message.text;
  const std::string_view term = values[static_cast<std::size_t>(Field::term)];
  // "at term 12026-11-23T04:27:13Z": the program ended within a line, and went on in it.
  const char* const behind = term.data() + term.size();
  if (!term.empty() && behind < text.data() + text.size() && *behind == '-')
    return "two lines in one";
  if (!term.empty() && term != "-1" && number_in(term) == unknown) {
    return "a term that is not a whole number up to 2^53";
  }
  const auto ends_text = [&](std::string_view value) {
    return !value.empty() && value.data() + value.size() == text.data() + text.size();
  };
  if (!ends_text(message.line)) return {};  // JSON has shown where its message ends
  if (is_unfinished && rule.kind && std::ranges::any_of(values, ends_text)) {
    return "the log ends without a line end, perhaps within a number or name";
  }
  const std::string_view rest = text.substr(text.find(rule.text) + rule.text.size());
  const bool is_again =
      rest.find(rule.text) != rest.npos &&
      rule.pattern->Match(piece(rest), 0, rest.size(), RE2::UNANCHORED, nullptr, 0);
  const bool has_more =
      is_again || (first_stamp(rest).is_own && RE2::PartialMatch(piece(rest), words));
  return has_more ? several_messages : std::string_view();
}

}  // namespace scrutineer::audit
