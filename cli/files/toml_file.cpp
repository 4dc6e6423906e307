#include "cli/files/toml_file.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "cli/files/input.h"
#include "cli/system/errors.h"
#include "traces/text/decoding.h"

namespace scrutineer::cli {

toml::table read_toml(const std::string& path, std::string_view kind) {
  return parse_toml(path, kind, read_input(path, kind, toml_bytes_max));
}

toml::table parse_toml(const std::string& path, std::string_view kind, const std::string& text) {
  if (const auto fault = toml_fault(text)) {
    throw ConfigurationError(fmt::format("{}:{}: {}", path, fault->line, fault->reason));
  }
  try {
    toml::table table = toml::parse(text, std::string_view(path));
    if (!table.empty()) return table;
  } catch (const toml::parse_error& error) {
    throw ConfigurationError(
        fmt::format("{}:{}: {}", path, error.source().begin.line, error.description()));
  }
  // A failed download or a truncated copy must not pass as the default settings.
  throw ConfigurationError(fmt::format("{}: is empty; accepted: {} with a key", path, kind));
}

void reject_node(const std::string& path, const toml::node& node, const std::string& reason) {
  throw ConfigurationError(fmt::format("{}:{}: {}", path, node.source().begin.line, reason));
}

void require_short(const std::string& path, std::string_view key, const toml::array& list) {
  constexpr std::size_t elements_max = 1000;
  if (list.size() <= elements_max) return;
  reject_node(path, list,
              fmt::format("{} has more than {} elements; accepted: fewer", key, elements_max));
}

std::string_view toml_type_name(const toml::node& node) {
  if (node.is_integer()) return "an integer";
  if (node.is_boolean()) return "a boolean";
  if (node.is_string()) return "a string";
  if (node.is_floating_point()) return "a floating-point number";
  if (node.is_table()) return "a table";
  if (node.is_array()) return "an array";
  return "a date or time";
}

std::string scalar_text(const std::string& path, const std::string& key, const toml::node& node) {
  if (const auto* text = node.as_string()) return text->get();
  if (const auto* number = node.as_integer()) return fmt::format("{}", number->get());
  if (const auto* truth = node.as_boolean()) return truth->get() ? "true" : "false";
  reject_node(path, node, fmt::format("{} is {}; accepted: a value", key, toml_type_name(node)));
}

std::vector<std::string> scalar_texts(const std::string& path, const std::string& key,
                                      const toml::node& node) {
  const toml::array* const array = node.as_array();
  if (array == nullptr) return {scalar_text(path, key, node)};
  require_short(path, key, *array);
  std::vector<std::string> all;
  for (const toml::node& element : *array) all.push_back(scalar_text(path, key, element));
  return all;
}

void apply_setting(Settings& settings, GivenTimes& times, const std::string& path,
                   const std::string& key, const toml::node& node) {
  try {
    const Setting& setting = setting_named(settings.table(), key);
    const bool is_word = setting.type == SettingType::choice || setting.type == SettingType::text;
    if (setting.type == SettingType::integer && node.is_integer()) {
      const int value = checked_value(setting, node.as_integer()->get());
      assign_given(settings, key, std::to_string(value), times);
    } else if (setting.type == SettingType::boolean && node.is_boolean()) {
      settings.set(setting, node.as_boolean()->get() ? 1 : 0);
    } else if ((is_word || setting.may_be_none || tick_of(setting)) && node.is_string()) {
      assign_given(settings, key, node.as_string()->get(), times);
    } else {
      reject_node(path, node,
                  fmt::format("{} is {}; accepted: {}", key, toml_type_name(node),
                              accepted_values(setting)));
    }
  } catch (const SettingError& error) {
    reject_node(path, node, error.what());
  }
}

namespace {

constexpr std::size_t key_parts_max = 16;  // ours have three
constexpr std::size_t toml_depth_max = 32;
constexpr std::size_t toml_line_bytes_max = 65536;

bool is_word(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
         c == '-' || c == '+';
}

bool is_key_begin(char c) { return c == '"' || c == '\'' || (is_word(c) && c != '+'); }

// Goes through a text once, and knows no more of TOML than where strings, comments, headers of
// tables and keys are.
class Scan {
 public:
  explicit Scan(std::string_view text) : text_(text) {}

  std::optional<TomlFault> run() {
    while (at_ < text_.size()) {
      const char c = text_[at_];
      std::optional<TomlFault> found;
      if (c == '"' || c == '\'') {
        found = take_string(c);
        is_line_begin_ = false;
      } else if (c == '#') {
        at_ = std::min(text_.find('\n', at_), text_.size());
      } else {
        found = take(c);
      }
      if (found) return found;
    }
    return std::nullopt;
  }

 private:
  // A character outside of strings and comments.
  std::optional<TomlFault> take(char c) {
    ++at_;
    if (static_cast<unsigned char>(c) >= 0x80) {
      const std::string_view rest = text_.substr(at_ - 1);
      return fault(
          fmt::format("a non-ASCII character, '{}', is outside quotes; accepted: plain "
                      "quotes and spaces",
                      rest.substr(0, utf8_length(rest))));
    }
    if (c == '\n') {
      ++line_;
      is_line_begin_ = open_.empty();
      parts_ = 1;
      return std::nullopt;
    }
    if (c == ' ' || c == '\t' || c == '\r') return std::nullopt;
    if (static_cast<unsigned char>(c) < 0x20) {
      return fault("a control character is outside quotes; accepted: text");
    }
    if (c == '.' && ++parts_ > key_parts_max) {
      return fault(fmt::format("a key has more than {} parts; accepted: fewer", key_parts_max));
    }
    if (std::string_view("=,[]{}").find(c) != std::string_view::npos) parts_ = 1;
    const bool is_header = c == '[' && is_line_begin_;
    is_line_begin_ = false;
    if (is_header) return take_header();
    if (c == '[' || c == '{') open_ += c;
    if (open_.size() > toml_depth_max) {
      return fault(fmt::format("nested too deep; accepted: {} levels", toml_depth_max));
    }
    if ((c != ']' && c != '}') || open_.empty()) return std::nullopt;
    const char opened = std::exchange(open_.back(), '\0');
    open_.pop_back();
    if (opened == (c == ']' ? '[' : '{')) return std::nullopt;
    return fault(fmt::format("'{}' is closed by '{}'; accepted: brackets in pairs", opened, c));
  }

  // After the first bracket of [table] or [[table]].
  std::optional<TomlFault> take_header() {
    open_ = "[";
    if (at_ < text_.size() && text_[at_] == '[') {
      open_ += '[';
      ++at_;
    }
    at_ = std::min(text_.find_first_not_of(" \t", at_), text_.size());
    if (at_ < text_.size() && is_key_begin(text_[at_])) return std::nullopt;
    return fault("a table has no name; accepted: [name] or [[name]]");
  }

  std::optional<TomlFault> take_string(char quote) {
    if (at_ > 0 && is_word(text_[at_ - 1])) {
      return fault("a word has a quote inside it; accepted: quotes around the whole word");
    }
    const TomlFault endless =
        fault("a string is not closed; accepted: the same quote at both ends");
    const bool is_long = text_.substr(at_, 3) == std::string(3, quote);
    const std::size_t width = is_long ? 3 : 1;
    for (at_ += width; at_ < text_.size(); ++at_) {
      const char c = text_[at_];
      const bool is_escape = c == '\\' && quote == '"';
      if (is_escape && ++at_ == text_.size()) break;
      if (text_[at_] == '\n') {
        if (!is_long) return endless;
        ++line_;
      }
      if (is_escape || c != quote || (is_long && text_.substr(at_, 3) != std::string(3, quote))) {
        continue;
      }
      at_ += width;
      // Two quotes more belong to a long string's text.
      for (int k = 0; k < 2 && is_long && at_ < text_.size() && text_[at_] == quote; ++k) ++at_;
      return std::nullopt;
    }
    return endless;
  }

  [[nodiscard]] TomlFault fault(std::string reason) const { return {line_, std::move(reason)}; }

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
  std::string open_;       // the brackets without an end so far
  std::size_t parts_ = 1;  // of the key, so far
  bool is_line_begin_ = true;
};

}  // namespace

std::optional<TomlFault> toml_fault(std::string_view text) {
  for (std::size_t at = 0, line = 1, begin = 0; at < text.size();) {
    const std::size_t length = utf8_length(text.substr(at));
    if (length == 0)
      return TomlFault{line, "the line is not UTF-8; accepted: a file saved as UTF-8 or UTF-16"};
    if (text[at] == '\n') {
      ++line;
      begin = at + 1;
    }
    at += length;
    if (at - begin > toml_line_bytes_max) {
      return TomlFault{
          line, fmt::format("the line is too long; accepted: {} bytes", toml_line_bytes_max)};
    }
  }
  return Scan(text).run();
}

}  // namespace scrutineer::cli
