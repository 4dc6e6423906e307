#include "audit/reading/wrapping.h"

#include <utility>
#include <vector>

#include <re2/re2.h>
#include <boost/algorithm/string/replace.hpp>
#include <nlohmann/json.hpp>

#include "audit/reading/lines.h"
#include "audit/reading/piece.h"
#include "audit/reading/stamp.h"

namespace scrutineer::audit {
namespace {

std::vector<std::string_view> csv_fields(std::string_view row, char separator) {
  std::vector<std::string_view> fields;
  bool is_quoted = false;
  for (std::size_t begin = 0, at = 0; at <= row.size(); ++at) {
    if (at < row.size() && row[at] == '"') is_quoted = !is_quoted;
    if (at < row.size() && (is_quoted || row[at] != separator)) continue;
    std::string_view field = row.substr(begin, at - begin);
    field = field.substr(0, field.find_last_not_of("\" ") + 1);
    fields.push_back(field.substr(field.empty() ? 0 : field.find_first_not_of("\" ")));
    begin = at + 1;
  }
  return fields;
}

}  // namespace

bool JsonRecords::is_needed(std::string_view begin) {
  static const RE2 opening(R"(^\s*(?:\[[\s\[]*(?:\{\s*"|"|\]\s*$)|\{\s*\n))");
  return RE2::PartialMatch(piece(begin), opening);
}

void JsonRecords::add(std::string_view line, std::uint64_t number, const Take& take) {
  const auto finish = [&] { take(std::exchange(record_, {}), std::exchange(number_, 0)); };
  for (std::size_t at = 0; at < line.size(); ++at) {
    const char c = line[at];
    if (number_ != 0 && is_text_ && arrays_ > 0 && (c == ',' || c == ']')) finish();
    if (number_ == 0) {
      const bool opens =
          c == '[' && (arrays_ > 0 || line.substr(at, 2) == "[" || is_needed(line.substr(at)));
      if (opens) ++arrays_;
      if (c == ']' && arrays_ > 0) --arrays_;
      if (opens || c == ']' || c == ',' || c == ' ' || c == '\t') continue;
      number_ = number;
      is_text_ = c != '{' && c != '"';
    }
    record_ += c;
    if (record_.size() == line_bytes_max) take(std::exchange(record_, {}), number_);
    if (!is_text_ && nesting_.is_closed_by(c)) finish();
  }
  if (number_ != 0 && is_text_) finish();
}

std::string_view without_colors(std::string_view line, std::string& buffer) {
  const auto has = [&](std::string_view text) { return line.find(text) != line.npos; };
  const bool has_escape = has("\\") && (has("\\u00") || has("\\x1") || has("\\033"));
  if (!has("\x1b") && !has_escape && !has("#033") && !has("^[") && !has("\xc2\xa0")) return line;
  static const RE2 color(R"((?:\x1b|\\+(?:u001[bB]|x1[bB]|033)|#033|\^\[))"
                         R"((?:\[[0-9;:?]*[A-Za-z]|\(B|\][^\a\x1b]*(?:\a|\x1b\\)))",
                         RE2::Latin1);
  buffer = line;
  RE2::GlobalReplace(&buffer, color, "");
  boost::replace_all(buffer, R"(\u0022)", R"(\")");  // as .NET escapes a quote
  boost::replace_all(buffer, "\xc2\xa0", " ");
  return buffer;
}

std::string with_field_unquoted(std::string_view line, const RE2& words) {
  static const RE2 csv_field(R"re((?:^|[,;\t|]) *("(?:[^"]|"")*(?:"|$)))re", RE2::Latin1);
  static const RE2 json_string(R"re((?:^|[=,;\t\[] ?)("(?:[^"\\]|\\.)*"))re", RE2::Latin1);
  static const RE2 csv_quote(R"re("("?))re", RE2::Latin1);
  for (const bool is_csv : {true, false}) {
    const std::string_view escape = is_csv ? "\"\"" : "\\";
    if (line.find(escape) == line.npos && (is_csv || line.find("=\"20") == line.npos)) continue;
    re2::StringPiece rest = piece(line);
    for (re2::StringPiece found;
         RE2::FindAndConsume(&rest, is_csv ? csv_field : json_string, &found);) {
      std::string field(found);
      const bool is_wrapped =
          field.find(escape, 1) != field.npos || (!is_csv && first_stamp(field).is_own);
      if (!is_wrapped || !RE2::PartialMatch(field, words)) continue;
      if (is_csv) {
        RE2::GlobalReplace(&field.erase(0, 1), csv_quote, "\\1");
      } else {
        const nlohmann::json text = nlohmann::json::parse(field, nullptr, false);
        if (!text.is_string()) continue;
        field = text.get<std::string>();
        field.erase(field.find_last_not_of("\r\n") + 1);
      }
      return std::string(line.data(), found.data()) + '\t' + field + '\t' + std::string(rest);
    }
  }
  return "";
}

std::string_view speaker_of(std::string_view line) {
  const auto next_word = [](std::string_view& rest) {
    rest.remove_prefix(std::min(rest.find_first_not_of(' '), rest.size()));
    const std::string_view word = rest.substr(0, rest.find(' '));
    rest.remove_prefix(word.size());
    return word;
  };
  // Whatever the journal's stamp looks like, the host stands before the program and its number.
  static const RE2 host(R"(^(?:\S+ +){1,5}?([\w.-]+) [\w.@-]+\[\d+\]: )");
  re2::StringPiece found;
  if (line.substr(0, 160).find("]: ") != line.npos && !line.starts_with("[pod/") &&
      RE2::PartialMatch(piece(line), host, &found)) {
    return {found.data(), found.size()};
  }
  std::string_view word = next_word(line);
  if (word.starts_with("[pod/")) return word.substr(5, word.find('/', 5) - 5);
  constexpr int date_words_max = 4;
  for (int k = 0; k <= date_words_max; ++k) {
    const std::string_view before = std::exchange(word, next_word(line));
    if (k == 0 && word == "|") return before;
    if (before.find(':') == before.npos) continue;
    // The host follows the time. After a date with a year, a process number must show that.
    const bool is_syslog = k >= 2 && before.size() >= 8 && before[2] == ':' && before[5] == ':';
    const std::string_view program = next_word(line);
    const bool is_host = !word.starts_with('[') && program.ends_with(is_syslog ? ":" : "]:");
    return is_host ? word : std::string_view();
  }
  return {};
}

void SpeakerColumn::find_in(std::string_view header) {
  static const RE2 name(R"((?i)(?:.*[._])?(?:(pod)|host)[._ ]?(?:name)?)");
  for (const char separator : {',', ';', '\t'}) {
    const std::vector<std::string_view> fields = csv_fields(header, separator);
    for (std::size_t k = 0; k < fields.size() && fields.size() > 1; ++k) {
      re2::StringPiece pod;
      if (!RE2::FullMatch(piece(fields[k]), name, &pod) || (separator_ != 0 && pod.empty()))
        continue;
      separator_ = separator;
      column_ = k;
    }
  }
}

std::string_view SpeakerColumn::of(std::string_view row) const {
  if (separator_ == 0) return {};
  const std::vector<std::string_view> fields = csv_fields(row, separator_);
  return column_ < fields.size() ? fields[column_] : std::string_view();
}

}  // namespace scrutineer::audit
