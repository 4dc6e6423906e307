#include "traces/audit/reading/odd_lines.h"

#include <algorithm>
#include <cctype>

#include <re2/re2.h>

namespace scrutineer::audit {

bool is_binary(std::string_view line) {
  return std::any_of(line.begin(), line.end(), [](char c) {
    constexpr char escape = '\x1b';  // of colors
    return c >= 0 && c < ' ' && c != '\t' && c != escape;
  });
}

bool is_unsure_end(std::string_view line) {
  return !line.empty() && std::isalnum(static_cast<unsigned char>(line.back())) != 0;
}

bool is_cut_json(std::string_view line) {
  const std::size_t end = line.find_last_not_of(" \t");
  return line.find("{\"") != std::string_view::npos && line[end] != '}';
}

bool is_two_lines(std::string_view message, std::string_view term) {
  const char* const end = term.data() + term.size();
  return !term.empty() && end < message.data() + message.size() && *end == '-';
}

bool has_several_messages(std::string_view line, const re2::RE2& any_text) {
  constexpr std::size_t bytes_min = 300;
  if (line.size() < bytes_min || line.find("{\"") == std::string_view::npos) return false;
  std::string_view first;
  for (re2::StringPiece rest = re2::StringPiece(line.data(), line.size());
       RE2::FindAndConsume(&rest, any_text);) {
    const auto at = static_cast<std::size_t>(rest.data() - line.data()) - 1;
    const std::size_t begin = line.find_last_of("\"\\", at) + 1;
    const std::string_view text = line.substr(begin, line.find_first_of("\"\\", at) - begin);
    if (first.empty()) first = text;
    if (text != first) return true;
  }
  return false;
}

}  // namespace scrutineer::audit
