// One escaper for each format, so that a user's text stays text. `printable` serves terminals and
// plain lines, and the JSON library serves JSON. Bytes that are not UTF-8 become U+FFFD.
//
// The terminal, messages, baselines and ShiViz escape control characters, as `\n` and `\x1b`.
// Markdown, Mermaid, Graphviz and SARIF also escape all markup, and a code fence is longer than any
// inside it. HTML, SVG, JUnit and GraphML use `markup_text`. In JSON, ITF and TLC, sentences read
// back unchanged, and names keep the terminal's escapes.
#pragma once

#include <string>
#include <string_view>

#include "model/user_text.h"

namespace scrutineer {

/// For the content of an element or a quoted attribute, in XML and HTML. Newlines and tabs stay.
[[nodiscard]] std::string markup_text(std::string_view text);

/// For a line or a table cell of Markdown.
[[nodiscard]] std::string markdown_text(std::string_view text);

/// Lines that end with a newline as a code block of Markdown; one line without as a code span.
[[nodiscard]] std::string markdown_code(std::string_view text, std::string_view language = "");

/// For a label or a note of Mermaid.
[[nodiscard]] std::string mermaid_text(std::string_view text);

/// For one line of a label of Graphviz, between double quotes.
[[nodiscard]] std::string graphviz_text(std::string_view text);

/// For a line of a log for ShiViz, where === separates executions.
[[nodiscard]] std::string shiviz_text(std::string_view text);

/// For a message of SARIF, where [text](address) is a link and {0} is a placeholder.
[[nodiscard]] std::string sarif_text(std::string_view text);

/// For the data of a GitHub workflow command, and for one of its properties.
[[nodiscard]] std::string workflow_text(std::string_view text);
[[nodiscard]] std::string workflow_property(std::string_view text);

/// A runner of GitHub Actions obeys a line that begins with :: after any white space, and a line
/// with ##[ anywhere. The filter escapes the last character of both, in a way that JSON accepts.
class CommandFilter {
 public:
  /// The escape that replaces the next byte of the output; empty if the byte stays.
  [[nodiscard]] std::string_view escape_of(char c);

 private:
  int colons_ = 0;  // at the beginning of the line; -1 after any other text
  int hashes_ = 0;  // just before this byte
};

}  // namespace scrutineer
