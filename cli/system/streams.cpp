#include "cli/system/streams.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <limits>
#include <sstream>
#include <string>
#include <string_view>

#include "cli/system/variables.h"
#include "traces/formats/notes.h"
#include "traces/formats/text/line.h"

namespace scrutineer::cli {
namespace {

// The first of these that is set decides, as for the C library.
bool is_utf8_locale() {
  for (const char* name : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    std::string value = environment_variable(name);
    if (value.empty()) continue;
    std::transform(value.begin(), value.end(), value.begin(),
                   [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
    return value.find("utf-8") != std::string::npos || value.find("utf8") != std::string::npos;
  }
  return false;
}

std::size_t width_of(int descriptor) {
  winsize size{};
  if (ioctl(descriptor, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) return size.ws_col;
  const std::string text = environment_variable("COLUMNS");
  std::size_t columns = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), columns);
  return error == std::errc() && end == text.data() + text.size() && columns > 0 ? columns : 80;
}

}  // namespace

Terminal describe_terminal(int descriptor) {
  Terminal terminal;
  terminal.is_terminal = isatty(descriptor) != 0;
  terminal.use_unicode = is_utf8_locale();
  if (!terminal.is_terminal) return terminal;
  terminal.columns = std::max<std::size_t>(width_of(descriptor), 40);
  terminal.may_color =
      environment_variable("NO_COLOR").empty() && environment_variable("TERM") != "dumb";
  return terminal;
}

namespace {

Ink ink_of(std::string_view line) {
  if (line.starts_with("HOLDS") || line.starts_with("SAMPLED") ||
      line.starts_with("PASSED (sampled)"))
    return Ink::strong;
  if (line.starts_with("VIOLATED")) return Ink::alarm;
  const bool is_open = line.starts_with("INCOMPLETE") || line.starts_with("EXPECTATION NOT MET");
  return is_open ? Ink::rising : Ink::plain;
}

// Where the lines that follow begin: below the value of "actions     BecomeLeader 4, ...".
std::size_t hanging_of(std::string_view line, std::size_t indent, std::size_t columns) {
  const std::size_t gap = line.find("  ", indent);
  const std::size_t value = line.find_first_not_of(' ', gap);
  const bool has_value = gap != std::string_view::npos && value != std::string_view::npos;
  return has_value && value <= columns / 3 ? value : indent + 2;
}

// A short item of a list, such as "max_term 2", stays on one line.
std::string with_items_unbroken(const std::string& line, std::size_t size_max) {
  std::string text;
  for (std::size_t begin = 0, end = 0; begin < line.size(); begin = end + 1) {
    end = std::min({line.find(", ", begin), line.find("; ", begin), line.size() - 1}) + 1;
    const std::string_view item = std::string_view(line).substr(begin, end - begin);
    for (const char c : item) {
      text += c == ' ' && item.size() <= size_max ? no_break_space : std::string_view(&c, 1);
    }
    if (end < line.size()) text += ' ';
  }
  return text;
}

}  // namespace

std::string fitted(const std::string& text, std::size_t columns, bool use_color, bool is_terminal) {
  if (columns == 0) columns = std::numeric_limits<std::size_t>::max();
  std::string result;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const Ink ink = use_color ? ink_of(line) : Ink::plain;
    const std::size_t indent = line.find_first_not_of(' ');
    const bool is_left = indent == std::string::npos || line.find('\x1b') != std::string::npos ||
                         (ink == Ink::plain && columns_of(line) <= columns);
    if (is_left) {
      result += line + "\n";
      continue;
    }
    const std::string words = with_items_unbroken(line.substr(indent), columns / 3);
    const bool is_verdict = !is_terminal && ink_of(line) != Ink::plain;
    for (const TextLine& one : wrapped(words, indent, hanging_of(line, indent, columns),
                                       is_verdict ? SIZE_MAX : columns, ink)) {
      result += one.rendered(use_color);
    }
  }
  return result;
}

}  // namespace scrutineer::cli
