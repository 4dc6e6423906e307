#include "audit/reading/message.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <iterator>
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

using JsonLine = nlohmann::json;

constexpr std::array<std::string_view, 3> message_keys = {"msg", "@message", "message"};
// What containers and the journal keep a whole line in.
constexpr std::array<std::string_view, 3> wrapper_keys = {"log", "MESSAGE", "textPayload"};
// What those who collect logs keep a record in.
constexpr std::array<std::string_view, 2> record_keys = {"_source", "jsonPayload"};
constexpr std::array<std::string_view, 3> host_keys = {"pod_name", "_HOSTNAME", "host"};
constexpr std::array<std::string_view, 5> time_keys = {"ts", "@timestamp", "time", "timestamp",
                                                       "__REALTIME_TIMESTAMP"};

template <class Json, class Keys>
Json* first_of(Json& object, const Keys& keys) {
  for (const std::string_view key : keys) {
    const auto found = object.find(key);
    if (found != object.end()) return &*found;
  }
  return nullptr;
}

// Spreadsheets and JavaScript write 5.0 for 5.
std::string value_text(const JsonLine& value) {
  if (value.is_string()) return value.get<std::string>();
  constexpr double exact_max = 0x1p63;
  const double number = value.is_number_float() ? value.get<double>() : exact_max;
  const bool is_whole = std::abs(number) < exact_max && std::trunc(number) == number;
  return is_whole ? std::to_string(static_cast<std::int64_t>(number)) : value.dump();
}

Stamp stamp_of(const JsonLine& object) {
  const JsonLine* const time = first_of(object, time_keys);
  if (time == nullptr) return {};
  Stamp stamp = first_stamp(value_text(*time));
  stamp.is_own = true;
  return stamp;
}

void add_pair(std::string& text, std::string_view key, const std::string& value) {
  text += text.empty() || text.back() == ' ' ? "" : " ";
  text += key;
  text += '=';
  if (value.find_first_of(" \"=,;|\t") == std::string::npos) {
    text += value;
    return;
  }
  text += '"';
  std::replace_copy(value.begin(), value.end(), std::back_inserter(text), '"', '\'');
  text += '"';
}

std::string list_text(const JsonLine& list) {
  std::string text;
  for (const JsonLine& element : list) {
    if (!text.empty()) text += ' ';
    text += value_text(element);
  }
  return text;
}

// Members that are used already, or that tell of the log and not of the cluster.
bool is_skipped(std::string_view key) {
  const auto is_one_of = [&](const auto& keys) {
    return std::find(keys.begin(), keys.end(), key) != keys.end();
  };
  return is_one_of(message_keys) || is_one_of(time_keys) || key == "level" || key == "@level";
}

void add_members(std::string& text, const std::string& prefix, const JsonLine& object, int depth) {
  constexpr int depth_max = 4;
  for (const auto& [key, value] : object.items()) {
    if (value.is_null() || (depth == 0 && !value.is_structured() && is_skipped(key))) continue;
    const std::string path = prefix + key;
    if (value.is_object() && depth < depth_max) {
      add_members(text, path + ".", value, depth + 1);
    } else {
      add_pair(text, path, value.is_array() ? list_text(value) : value_text(value));
    }
  }
}

// The JSON object in the line that has any of `words`, or the reason why it cannot be read. Text
// and other objects may stand before and after it.
MessageReader::Message object_in(std::string_view line, const RE2& words) {
  constexpr std::size_t depth_max = 100;
  const bool is_flat =
      line.starts_with("{\"") && line.find('{', 1) == line.npos && line.find('[') == line.npos;
  if (is_flat && line.ends_with('}')) return {.line = line};
  for (std::size_t at = line.find('{'); at != line.npos; at = line.find('{', at + 1)) {
    const std::size_t key = line.find_first_not_of(" \t", at + 1);
    if (key == line.npos || line[key] != '"' || line.substr(key).starts_with("\"\"")) continue;
    JsonNesting nesting;
    std::size_t end = at;
    for (; end < line.size() && !nesting.is_closed_by(line[end]); ++end) {
      if (nesting.depth > depth_max) return {.fault = "JSON that is nested more than 100 deep"};
    }
    const std::string_view object = line.substr(at, end + 1 - at);
    if (object.size() == line.size() || RE2::PartialMatch(piece(object), words)) {
      if (end == line.size()) return {.fault = "JSON that is cut off"};
      const bool is_alone =
          object.size() == line.size() || (!RE2::PartialMatch(piece(line.substr(0, at)), words) &&
                                           !RE2::PartialMatch(piece(line.substr(end + 1)), words));
      return {.line = object, .fault = is_alone ? "" : several_messages};
    }
    at = end;
  }
  return {};
}

// The strings that have any of `words`. Collectors write a message twice, as it was and as they
// parsed it; the answer of a search has different ones, or has them in a list.
struct SaidStrings {
  const RE2& words;
  const std::string* longest = nullptr;
  bool are_several = false;

  void find_in(const JsonLine& value, bool is_in_list) {
    if (value.is_structured()) {
      for (const JsonLine& part : value) find_in(part, is_in_list || value.is_array());
    }
    const std::string* text = value.get_ptr<const std::string*>();
    if (text == nullptr || (text->find(' ') == text->npos && !text->starts_with('{'))) return;
    if (!RE2::PartialMatch(*text, words)) return;
    if (longest == nullptr || text->size() > longest->size()) std::swap(text, longest);
    if (text != nullptr && (is_in_list || longest->find(*text) == text->npos)) are_several = true;
  }
};

// Whether a string is a line as its program wrote it, and not only a message.
bool is_whole_line(std::string_view text) {
  constexpr std::size_t time_bytes = 32;
  const std::string_view begin = text.substr(0, time_bytes);
  const bool has_time =  // of the day; a long number can look like one
      begin.find(':') != begin.npos && first_stamp(begin).time != no_time;
  return has_time || text.starts_with('{') || first_stamp(text).is_own;
}

// The journal exports a line with colors as a list of bytes.
void join_journal_bytes(JsonLine& object) {
  const auto list = object.find("MESSAGE");
  if (list == object.end() || !list->is_array()) return;
  std::string bytes;
  for (const JsonLine& byte : *list) bytes += byte.is_number_integer() ? byte.get<char>() : '\0';
  *list = without_colors(bytes, bytes);
}

}  // namespace

MessageReader::Message MessageReader::read(std::string_view line) {
  constexpr int wrappings_max = 8;
  Stamp stamp;
  speaker_.clear();
  for (int wrappings = 0; wrappings < wrappings_max; ++wrappings, line = line_) {
    if (speaker_.empty() && !line.starts_with('{')) speaker_ = speaker_of(line);
    const Message json = object_in(line, words_);
    if (!json.fault.empty()) return json;
    if (json.line.empty()) {
      if (std::string plain = with_field_unquoted(line, words_); !plain.empty()) {
        line_ = std::move(plain);
        continue;
      }
      Stamp own = first_stamp(line);
      own.is_own = true;
      return {line, better_stamp(stamp, own), line.substr(own.at)};
    }
    JsonLine object = JsonLine::parse(json.line, nullptr, false);
    if (!object.is_object()) return {.fault = "JSON that is not valid"};
    if (!line.starts_with('{')) stamp = better_stamp(stamp, first_stamp(line));
    stamp = better_stamp(stamp, stamp_of(object));
    for (JsonLine* record; (record = first_of(object, record_keys)) && record->is_object();) {
      object = JsonLine(std::move(*record));
      stamp = better_stamp(stamp, stamp_of(object));
    }
    join_journal_bytes(object);
    SaidStrings said{words_};
    said.find_in(object, false);
    if (said.are_several) return {.fault = several_messages};
    const JsonLine* const wrapped = first_of(object, wrapper_keys);
    if (said.longest && ((wrapped && *wrapped == *said.longest) || is_whole_line(*said.longest))) {
      const auto pod = object.find("kubernetes");
      const JsonLine* const host = first_of(pod == object.end() ? object : *pod, host_keys);
      if (host != nullptr && host->is_string()) speaker_ = value_text(*host);
      line_ = said.longest->substr(0, said.longest->find_last_not_of("\r\n") + 1);
      continue;
    }
    const JsonLine* const message = first_of(object, message_keys);
    text_ = message != nullptr && message->is_string() ? value_text(*message) : "";
    if (!text_.empty()) text_ += text_.find('=') == text_.npos ? ": " : " ";
    add_members(text_, "", object, 0);
    return {text_, stamp.time == no_time ? first_stamp(line) : stamp, json.line};
  }
  return {.fault = "a message that is wrapped 8 times or more"};
}

std::string_view value_of(std::string_view message, std::string_view key, bool is_list) {
  std::string_view found;
  for (std::size_t is = message.find('='); is != std::string_view::npos;) {
    const std::string_view before = message.substr(0, is);
    const char opener = is > key.size() ? before[is - key.size() - 1] : ' ';
    const bool is_key = before.ends_with(key) && (opener == ' ' || opener == '[' || opener == '\t');
    const bool is_quoted = message.substr(is + 1).starts_with('"');
    const std::size_t from = is + (is_quoted ? 2 : 1);
    // What follows without a space belongs to the line around the message: a quote, a column.
    const std::string_view ends = opener == '[' ? " ]" : is_list ? " \t\"\\" : " \t\"\\,;|";
    const std::size_t end = std::min(
        is_quoted ? message.find('"', from) : message.find_first_of(ends, from), message.size());
    if (is_key) found = message.substr(from, end - from);
    is = message.find('=', is_quoted ? end : is + 1);
  }
  return found;
}

std::int64_t number_in(std::string_view text) {
  constexpr std::int64_t number_max = std::int64_t{1} << 53U;  // what JSON can tell exactly
  std::int64_t value = unknown;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  const std::string_view rest(end, text.data() + text.size());
  const bool is_whole =
      rest.empty() || (rest[0] == '.' && rest.find_first_not_of('0', 1) == rest.npos);
  const bool is_number = error == std::errc() && is_whole;
  return is_number && value >= 0 && value <= number_max ? value : unknown;
}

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
