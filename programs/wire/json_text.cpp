#include "programs/wire/json_text.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <functional>

#include <fmt/format.h>

namespace scrutineer::node {
namespace {

constexpr std::size_t digits_of_double = 17;

bool is_digit(char c) { return c >= '0' && c <= '9'; }

// Removes the first token and the blanks before it, and returns the token, or "" at the end.
std::string_view take_token(std::string_view& text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r"), text.size()));
  if (text.empty()) return {};
  std::size_t size = 1;
  if (text[0] == '"') {
    while (size < text.size() && text[size] != '"') size += text[size] == '\\' ? 2U : 1U;
    ++size;
  } else if (std::string_view("{}[]:,").find(text[0]) == std::string_view::npos) {
    size = text.find_first_of("{}[]:,\" \t\r");
  }
  const std::string_view token = text.substr(0, size);
  text.remove_prefix(token.size());
  return token;
}

bool is_separator(char c) { return c == ',' || c == ':' || c == ' ' || c == '\t' || c == '\r'; }

// This function and the next take the index of a value's first character, and return the index
// after its last.
inline std::size_t end_of_string(std::string_view text, std::size_t k) {
  const char* const begin = text.data();
  for (++k; k < text.size(); k += text[k] == '\\' ? 2U : 1U) {
    k = static_cast<std::size_t>(end_of_plain(begin + k, begin + text.size()) - begin);
    if (k == text.size() || text[k] == '"') break;
  }
  return std::min(k + 1, text.size());
}

std::size_t end_of_value(std::string_view text, std::size_t k) {
  if (text[k] == '"') return end_of_string(text, k);
  if (!is_structured(text.substr(k))) {
    return std::min(text.find_first_of("{}[]:,\" \t\r", k + 1), text.size());
  }
  for (int depth = 0; k < text.size();) {
    const char c = text[k];
    k = c == '"' ? end_of_string(text, k) : k + 1;
    if (c == '{' || c == '[') ++depth;
    if ((c == '}' || c == ']') && --depth == 0) break;
  }
  return k;
}

bool is_wide_number(std::string_view token) {
  if (token.size() <= digits_of_double ||
      token.find_first_not_of("0123456789+-.eE") != token.npos) {
    return false;
  }
  const auto fits = [&](auto number) {
    return std::from_chars(token.begin(), token.end(), number).ec == std::errc();
  };
  if (token.find_first_of(".eE") == token.npos)
    return !fits(std::int64_t{}) && !fits(std::uint64_t{});
  std::string_view digits = token.substr(0, token.find_first_of("eE"));
  digits.remove_prefix(std::min(digits.find_first_of("123456789"), digits.size()));
  return static_cast<std::size_t>(std::ranges::count_if(digits, is_digit)) > digits_of_double;
}

}  // namespace

std::string with_wide_numbers_quoted(std::string_view line) {
  std::size_t run = 0;
  const auto ends_long_run = [&](char c) {
    run = is_digit(c) || c == '.' ? run + 1 : 0;
    return run > digits_of_double;
  };
  std::string text;
  if (std::ranges::none_of(line, std::ref(ends_long_run))) return text;
  const char* copied = line.data();
  for (std::string_view rest = line, token; !(token = take_token(rest)).empty();) {
    if (!is_wide_number(token)) continue;
    text.append(copied, token.data()).append(fmt::format("\"{}{}\"", wide_prefix, token));
    copied = token.data() + token.size();
  }
  return text.empty() ? text : text.append(copied, line.data() + line.size());
}

std::vector<std::string_view> parts_of(std::string_view text) {
  std::vector<std::string_view> parts;
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r"), text.size()));
  if (!is_structured(text)) return parts;
  parts.reserve(24);
  for (std::size_t k = 1; k < text.size() && text[k] != '}' && text[k] != ']';) {
    const std::size_t end = is_separator(text[k]) ? k + 1 : end_of_value(text, k);
    if (!is_separator(text[k])) parts.push_back(text.substr(k, end - k));
    k = end;
  }
  return parts;
}

std::string_view member_in(const std::vector<std::string_view>& object, std::string_view name) {
  std::string_view found;
  for (std::size_t k = 0; k + 1 < object.size(); k += 2) {
    if (object[k] == name) found = object[k + 1];
  }
  return found;
}

std::vector<std::string> bodies_and_disks_in(std::string_view line) {
  std::vector<std::string> all;
  const auto add = [&](std::string_view value) {
    std::string text;
    while (!value.empty()) text += take_token(value);
    if (!text.empty()) all.push_back(std::move(text));
  };
  const std::vector<std::string_view> answer = parts_of(line);
  add(member_in(answer, R"("disk")"));
  for (const std::string_view one : parts_of(member_in(answer, R"("send")"))) {
    add(member_in(parts_of(one), R"("body")"));
  }
  for (const std::string_view one : parts_of(member_in(answer, R"("crash_points")"))) {
    add(member_in(parts_of(one), R"("disk")"));
  }
  return all;
}

}  // namespace scrutineer::node
