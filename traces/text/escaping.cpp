#include "traces/text/escaping.h"

#include <algorithm>
#include <cctype>

#include "traces/text/decoding.h"

namespace scrutineer {
namespace {

// Replaces each of the `special` characters by escape(character, its index in `text`).
template <class Escape>
std::string with_escapes(std::string_view text, std::string_view special, const Escape& escape) {
  std::string result;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t length = utf8_length(text.substr(at));
    if (special.find(text[at]) != std::string_view::npos) {
      result += escape(text[at], at);
    } else {
      result += length == 0 ? replacement_character : text.substr(at, length);
    }
    at += std::max<std::size_t>(length, 1);
  }
  return result;
}

std::string with_percents(std::string_view text, std::string_view special) {
  return printable(with_escapes(text, special, [](char c, std::size_t) {
    return fmt::format("%{:02X}", static_cast<int>(c));
  }));
}

}  // namespace

std::string markup_text(std::string_view text) {
  std::string result;
  CommandFilter filter;
  while (!text.empty()) {
    const std::string_view one = text.substr(0, std::max<std::size_t>(utf8_length(text), 1));
    const char c = one[0];
    const bool is_high_control = one >= " " && printable(one) != one;
    if (!filter.escape_of(c).empty() || c == '\'' || c == '\r') {
      result += fmt::format("&#{};", static_cast<int>(c));
    } else if (c == '&' || c == '<' || c == '>' || c == '"') {
      result += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : "&quot;";
    } else if (utf8_length(one) == 0 || is_high_control || is_noncharacter_of_xml(one)) {
      result += replacement_character;  // a page embeds its trace file, and JSON has no \x
    } else {
      result += one < " " && c != '\n' && c != '\t' ? printable(one) : std::string(one);
    }
    text.remove_prefix(one.size());
  }
  return result;
}

std::string markdown_text(std::string_view text) {
  const std::string line =
      printable(text.substr(std::min(text.find_first_not_of(' '), text.size())));
  const auto is_word = [&](std::size_t at) {
    return at < line.size() && std::isalnum(static_cast<unsigned char>(line[at])) != 0;
  };
  const std::size_t first = line.find_first_not_of("0123456789");
  return with_escapes(line, "<>&\\`*[]|~#$_-+=:.)", [&](char c, std::size_t at) -> std::string {
    if (c == '<' || c == '>' || c == '&') return markup_text({&c, 1});
    bool is_markup = true;
    if (c == '_') is_markup = !is_word(at - 1) || !is_word(at + 1);
    if (c == '-' || c == '+' || c == '=' || c == ':') is_markup = at == 0;  // a list, a rule
    if (c == '.' || c == ')') is_markup = at == first && at > 0 && !is_word(at + 1);
    return is_markup ? std::string{'\\', c} : std::string{c};
  });
}

std::string markdown_code(std::string_view text, std::string_view language) {
  const bool is_block = text.ends_with('\n');
  const std::string code =
      with_escapes(is_block ? std::string(text) : printable(text), "", [](auto...) { return ""; });
  std::string fence = is_block ? "```" : "`";
  while (code.find(fence) != std::string::npos) fence += '`';
  if (is_block) return fmt::format("{0}{1}\n{2}{0}\n", fence, language, code);
  return fmt::format("{0}{1}{2}{1}{0}", fence, fence.size() > 1 ? " " : "", code);
}

std::string mermaid_text(std::string_view text) {
  return with_escapes(printable(text), ";#<&%`$",
                      [](char c, std::size_t) { return fmt::format("#{};", static_cast<int>(c)); });
}

std::string graphviz_text(std::string_view text) {
  return with_escapes(printable(text), "\"\\&", [](char c, std::size_t) {
    return c == '&' ? std::string("&amp;") : std::string{'\\', c};
  });
}

std::string shiviz_text(std::string_view text) {
  const std::string line = printable(text);
  return with_escapes(line, "=", [&](char, std::size_t at) {
    return line.compare(at, 3, "===") == 0 ? "\\x3d" : "=";
  });
}

std::string sarif_text(std::string_view text) {
  const std::string line = printable(text);
  return with_escapes(line, "]{}", [&](char c, std::size_t at) -> std::string {
    if (c != ']') return {c, c};
    return line[at + 1] == '(' ? "]\\" : "]";
  });
}

std::string workflow_text(std::string_view text) { return with_percents(text, "%\r\n"); }

std::string workflow_property(std::string_view text) { return with_percents(text, "%\r\n:,"); }

std::string_view CommandFilter::escape_of(char c) {
  const bool is_command = (c == ':' && colons_ == 1) || (c == '[' && hashes_ == 2);
  // The runner also skips the spaces of Unicode, so any byte beyond ASCII may be a part of one.
  const bool is_space = static_cast<unsigned char>(c) <= ' ' || static_cast<unsigned char>(c) > '~';
  if (c == '\n' || c == '\r') {
    colons_ = 0;
  } else if (colons_ != 0 || !is_space) {
    colons_ = colons_ == 0 && c == ':' ? 1 : -1;
  }
  hashes_ = c == '#' ? std::min(hashes_ + 1, 2) : 0;
  return !is_command ? "" : c == ':' ? "\\u003a" : "\\u005b";
}

}  // namespace scrutineer
