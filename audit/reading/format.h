// How a product says what happens in its elections: a list of lines, each with a regular expression
// and the fact that it tells. A list is a TOML file; `formats/` has those of the program, and
// `formats/scrutineer.toml` says how to write one.
//
// The expressions are those of RE2, whose time is linear in the line: no file can hang the program.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "audit/fact.h"

namespace re2 {
class RE2;
}

namespace scrutineer::audit {

/// What a line can tell: the names of groups in an expression.
enum class Field : std::uint8_t {
  node,
  self,
  peer,
  term,
  index,
  log_term,
  peer_index,
  peer_log_term,
  tally,
  needed,
  members,
  joins,
  leaves,
  address,
  group
};
inline constexpr std::array<std::string_view, 15> field_names = {
    "node",  "self",   "peer",    "term",  "index",  "log_term", "peer_index", "peer_log_term",
    "tally", "needed", "members", "joins", "leaves", "address",  "group"};
using Values = std::array<std::string_view, field_names.size()>;

/// A line that is searched for many texts. Its pairs of bytes rule out most of them at once.
class SearchedLine {
 public:
  explicit SearchedLine(std::string_view line);
  [[nodiscard]] bool has(std::string_view text) const;

 private:
  std::string_view line_;
  std::array<bool, 4096> pairs_ = {};
};

/// One kind of line.
struct LineRule {
  std::optional<FactKind> kind;        // nothing: the line is understood, and is no fact
  std::optional<MentionKind> mention;  // what such a line still proves
  // The server writes a line of this kind next, about the same event. The event counts once,
  // whether the log has that line or not.
  std::optional<FactKind> next;
  std::string text;        // every such line has it; the expression is tried on no other
  bool has_quote = false;  // in `text`
  std::shared_ptr<const re2::RE2> pattern;
  std::array<int, field_names.size()> groups = {};        // 0: the expression has no such group
  std::array<std::string, field_names.size()> keys = {};  // of `key=value`; empty for none
  bool is_remembered = false;  // its values are used by the lines that need them
  bool needs_remembered = false;

  /// JSON escapes a quote in the line, and not in its message.
  [[nodiscard]] bool may_be(const SearchedLine& line, std::string_view message) const;
  /// Whether the message is such a line; fills in what it tells.
  [[nodiscard]] bool matches(std::string_view message, Values& values) const;
};

struct LogFormat {
  std::string name;
  std::string sentence;
  /// Finds what is left of a rule's text in a line that was cut or spaced otherwise: "became
  /// leader". Null for none.
  std::shared_ptr<const re2::RE2> hints;
  bool has_all_votes = false;        // every voter logs every vote
  bool has_all_terms = false;        // every node logs every change of its term
  bool has_exact_steps = false;      // and every change of its role, with the term, in that order
  bool has_late_start = false;       // the line of a start follows that of the state it begins in
  bool has_late_vote = false;        // the vote that wins has its line right after that of the win
  bool has_leader_entry = false;     // a new leader appends an entry to its log
  bool has_named_lines = false;      // each line has the name of its node
  bool has_decimal_members = false;  // the lists of members only; elsewhere names are hexadecimal
  std::shared_ptr<const re2::RE2> member;  // one of a list: groups `id` and `address`
  std::vector<LineRule> rules;

  /// The name and the address of each member of a list. REQUIRES: `member` is set.
  [[nodiscard]] std::vector<std::pair<std::string, std::string>> members_in(
      std::string_view list) const;
};

/// "FILE:LINE: what is wrong".
class FormatFault : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Reads a mapping file, whose name is for errors. Throws FormatFault.
[[nodiscard]] LogFormat parse_log_format(std::string_view text, const std::string& file);

/// Finds the text of any rule in a line, also where a wrapping escaped it; or any hint too.
[[nodiscard]] std::unique_ptr<re2::RE2> any_text_of(const std::vector<LogFormat>& formats,
                                                    bool has_hints);

/// The formats that the program has, in the order in which they are tried.
[[nodiscard]] const std::vector<LogFormat>& known_log_formats();

/// The text of such a mapping file.
struct FormatText {
  std::string_view name;
  std::string_view text;
};
[[nodiscard]] std::span<const FormatText> format_texts();

/// The text of `audit/reports/page.html`.
[[nodiscard]] std::string_view page_template();

}  // namespace scrutineer::audit
