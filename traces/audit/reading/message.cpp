#include "traces/audit/reading/message.h"

#include <algorithm>
#include <array>
#include <iterator>

#include <nlohmann/json.hpp>

namespace scrutineer::audit {
namespace {

using JsonLine = nlohmann::json;

constexpr std::array<std::string_view, 3> message_keys = {"msg", "@message", "message"};
// What containers and the journal keep a whole line in.
constexpr std::array<std::string_view, 3> wrapper_keys = {"log", "MESSAGE", "textPayload"};
// What those who collect logs keep a record in.
constexpr std::array<std::string_view, 2> record_keys = {"_source", "jsonPayload"};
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

Stamp stamp_of(const JsonLine& object) {
  const JsonLine* const time = first_of(object, time_keys);
  if (time == nullptr) return {};
  return first_stamp(time->is_string() ? time->get_ref<const std::string&>() : time->dump());
}

void add_pair(std::string& text, std::string_view key, const std::string& value) {
  text += text.empty() || text.back() == ' ' ? "" : " ";
  text += key;
  text += '=';
  if (value.find_first_of(" \"=") == std::string::npos) {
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
    text += element.is_string() ? element.get<std::string>() : element.dump();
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
    } else if (value.is_string()) {
      add_pair(text, path, value.get_ref<const std::string&>());
    } else {
      add_pair(text, path, value.is_array() ? list_text(value) : value.dump());
    }
  }
}

// The object that ends the line, discarded if there is none. Text may stand before it.
JsonLine object_in(std::string_view line) {
  const std::size_t begin = line.find('{');
  const std::size_t end = line.find_last_not_of(" \t");
  if (begin == std::string_view::npos || line[end] != '}') return JsonLine::value_t::discarded;
  return JsonLine::parse(line.begin() + static_cast<std::ptrdiff_t>(begin),
                         line.begin() + static_cast<std::ptrdiff_t>(end) + 1, nullptr, false);
}

bool is_object(const JsonLine* value) { return value != nullptr && value->is_object(); }

// A line that is kept in an object as its program wrote it, or null.
const std::string* whole_line_in(const JsonLine& object) {
  constexpr std::size_t time_bytes = 32;
  const auto text_of = [&](const auto& keys) {
    const JsonLine* const value = first_of(object, keys);
    return value == nullptr ? nullptr : value->get_ptr<const std::string*>();
  };
  if (const std::string* const line = text_of(wrapper_keys); line != nullptr) return line;
  const std::string* const message = text_of(message_keys);
  if (message == nullptr) return nullptr;
  const std::string_view begin = std::string_view(*message).substr(0, time_bytes);
  const bool has_time =  // of the day; a long number can look like one
      begin.find(':') != std::string_view::npos && first_stamp(begin).time != no_time;
  const bool is_whole = begin.starts_with('{') || has_time;
  return is_whole ? message : nullptr;
}

}  // namespace

MessageReader::Message MessageReader::read(std::string_view line) {
  JsonLine object = object_in(line);
  if (!object.is_object()) return {line, first_stamp(line)};
  Stamp stamp = stamp_of(object);
  while (true) {
    if (JsonLine* const record = first_of(object, record_keys); is_object(record)) {
      object = JsonLine(std::move(*record));
    } else if (const std::string* const whole = whole_line_in(object); whole != nullptr) {
      text_ = *whole;
      while (!text_.empty() && text_.back() == '\n') text_.pop_back();
      JsonLine inner = object_in(text_);
      if (!inner.is_object()) {
        const Stamp own = first_stamp(text_);
        return {text_, own.time == no_time ? stamp : own};
      }
      object = std::move(inner);
    } else {
      break;
    }
    if (const Stamp own = stamp_of(object); own.time != no_time) stamp = own;
  }
  text_.clear();
  if (const JsonLine* const message = first_of(object, message_keys);
      message != nullptr && message->is_string()) {
    text_ = message->get<std::string>() + ": ";
  }
  add_members(text_, "", object, 0);
  return {text_, stamp.time == no_time ? first_stamp(line) : stamp};
}

std::string_view speaker_of(std::string_view line) {
  constexpr std::string_view journal_time = "Apr 29 14:15:09 ";
  const std::size_t first = line.substr(0, line.find(' ')).size();
  const std::size_t next = line.find_first_not_of(' ', first);
  if (next == std::string_view::npos) return {};
  if (line.substr(next).starts_with("| ")) return line.substr(0, first);
  const bool has_journal_time = first == 3 && line.size() > journal_time.size() && line[9] == ':' &&
                                line[12] == ':' && line[15] == ' ';
  if (!has_journal_time) return {};
  const std::string_view rest = line.substr(journal_time.size());
  return rest.substr(0, rest.find(' '));
}

std::string_view value_of(std::string_view message, std::string_view key) {
  std::string_view found;
  for (std::size_t is = message.find('='); is != std::string_view::npos;) {
    const std::string_view before = message.substr(0, is);
    const bool is_key = before.ends_with(key) &&
                        (before.size() == key.size() || before[is - key.size() - 1] == ' ');
    const bool is_quoted = message.substr(is + 1).starts_with('"');
    const std::size_t from = is + (is_quoted ? 2 : 1);
    // What follows without a space belongs to the line around the message: a color, a quote.
    constexpr std::string_view ends = " \"\\\x1b";
    const std::size_t end = std::min(
        is_quoted ? message.find('"', from) : message.find_first_of(ends, from), message.size());
    if (is_key) found = message.substr(from, end - from);
    is = message.find('=', is_quoted ? end : is + 1);
  }
  return found;
}

}  // namespace scrutineer::audit
