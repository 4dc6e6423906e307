#include "programs/stores/redis/resp.h"

#include <charconv>

#include <fmt/ranges.h>
#include <re2/re2.h>
#include <boost/algorithm/hex.hpp>

#include "programs/wire/reading.h"

namespace scrutineer::redis {
namespace {

using nlohmann::json;

constexpr std::string_view hex_mark = "hex:";

[[noreturn]] void refuse_bytes(std::string_view bytes) {
  throw kit::Refusal(fmt::format(
      "a node sends '{}' to the store, which is not a command of Redis; every address that no node "
      "has leads to the store, so let the adapter replace the calls of any other service",
      printable(
          escaped(std::string(bytes.substr(0, std::min(bytes.find('\r'), std::size_t{40})))))));
}

// Removes the value from the beginning of `rest`.
std::optional<json> cut_value(std::string_view& rest, int depth) {
  constexpr int depth_max = 100;
  if (rest.empty()) return std::nullopt;
  const char kind = rest[0];
  if (std::string_view("+-:$*_#,(!=%~>").find(kind) == rest.npos || depth > depth_max)
    refuse_bytes(rest);
  const std::size_t end = rest.find("\r\n");
  if (end == rest.npos) return std::nullopt;
  const std::string_view line = rest.substr(1, end - 1);
  rest.remove_prefix(end + 2);
  if (kind == '_') return json();
  if (kind == '-') return json{{"error", line}};
  if (std::string_view("+#,(").find(kind) != rest.npos) return json(line);
  std::int64_t number = 0;
  if (std::from_chars(line.begin(), line.end(), number).ec != std::errc()) refuse_bytes(line);
  if (kind == ':') return json(number);
  if (number < 0) return json();
  const auto size = static_cast<std::size_t>(number);
  if (kind == '$' || kind == '=' || kind == '!') {
    if (rest.size() < size + 2) return std::nullopt;
    return json(std::exchange(rest, rest.substr(size + 2)).substr(0, size));
  }
  json list = json::array();
  while (list.size() < (kind == '%' ? 2 * size : size)) {
    std::optional<json> part = cut_value(rest, depth + 1);
    if (!part) return std::nullopt;
    list.push_back(*std::move(part));
  }
  return list;
}

// A client that is written by hand may send a plain line. We read no escapes inside its quotes.
std::optional<Command> inline_command_in(std::string_view bytes) {
  static const RE2 start(R"([A-Za-z][ -~]*\r?)"), of_http(R"( HTTP/\d)"),
      word(R"re((?:"([^"\\]*)"|'([^'\\]*)'|([^\s"']+))(?:\s+|$))re");
  const std::string line(bytes.substr(0, bytes.find('\n')));
  if (!RE2::FullMatch(line, start) || RE2::PartialMatch(line, of_http)) refuse_bytes(bytes);
  if (line.size() == bytes.size()) return std::nullopt;
  Words words;
  for (re2::StringPiece rest(line); !rest.empty();) {
    std::string in_double, in_single, bare;
    if (!RE2::Consume(&rest, word, &in_double, &in_single, &bare)) refuse_bytes(bytes);
    words.push_back(words.empty() ? in_capitals(bare) : in_double.append(in_single).append(bare));
  }
  return Command{line.size() + 1, std::move(words)};
}

}  // namespace

std::optional<Value> value_in(std::string_view bytes) {
  std::string_view rest = bytes;
  std::optional<json> plain = cut_value(rest, 0);
  if (!plain) return std::nullopt;
  return Value{std::string(bytes.substr(0, bytes.size() - rest.size())), *std::move(plain)};
}

std::optional<Command> command_in(std::string_view bytes) {
  if (!bytes.empty() && bytes[0] != '*') return inline_command_in(bytes);
  const std::optional<Value> value = value_in(bytes);
  if (!value) return std::nullopt;
  if (value->plain.empty() || !std::ranges::all_of(value->plain, &json::is_string))
    refuse_bytes(value->bytes);
  auto words = value->plain.get<Words>();
  words[0] = in_capitals(words[0]);
  return Command{value->bytes.size(), std::move(words)};
}

std::string bytes_of(const Words& command) {
  std::string bytes = fmt::format("*{}\r\n", command.size());
  for (const std::string& word : command) bytes += fmt::format("${}\r\n{}\r\n", word.size(), word);
  return bytes;
}

std::string in_capitals(std::string word) {
  for (char& one : word) one = one >= 'a' && one <= 'z' ? static_cast<char>(one - 'a' + 'A') : one;
  return word;
}

bool has_word(const Words& command, std::size_t place, std::string_view capitals) {
  return place < command.size() && command[place].size() == capitals.size() &&
         in_capitals(command[place]) == capitals;
}

std::string_view script_of(const Words& command) {
  if (command.size() > 1 && (command[0] == "EVAL" || command[0] == "EVAL_RO")) return command[1];
  const bool loads = command[0] == "SCRIPT" || command[0] == "FUNCTION";
  return loads && has_word(command, 1, "LOAD") ? std::string_view(command.back()) : "";
}

Words commands_in(std::string_view script) {
  static const RE2 call(R"(redis\.p?call\(\s*["'](\w+)["']\s*[,)])", RE2::Latin1);
  Words names;
  re2::StringPiece rest(script.data(), script.size());
  for (std::string name; RE2::FindAndConsume(&rest, call, &name);) {
    if (std::ranges::count(names, in_capitals(name)) == 0) names.push_back(in_capitals(name));
  }
  return names;
}

std::string escaped(const std::string& bytes) {
  const auto written = [&](json::error_handler_t way) {
    return json(bytes).dump(-1, ' ', false, way);
  };
  const bool is_text =
      std::ranges::all_of(bytes, [](char one) { return (one & 0x80) == 0; }) ||
      written(json::error_handler_t::ignore) == written(json::error_handler_t::replace);
  if (is_text && !bytes.starts_with(hex_mark)) return bytes;
  return std::string(hex_mark) + boost::algorithm::hex_lower(bytes);
}

std::string unescaped(const std::string& text) try {
  return text.starts_with(hex_mark) ? boost::algorithm::unhex(text.substr(hex_mark.size())) : text;
} catch (const boost::algorithm::hex_decode_error&) {
  return text;
}

json with_escapes(json plain) {
  if (plain.is_string()) return escaped(plain.get_ref<const std::string&>());
  if (!plain.is_structured()) return plain;
  for (json& part : plain) part = with_escapes(std::move(part));
  return plain;
}

std::string label_of_command(const Words& command) {
  std::string label = escaped(command[0]);
  for (std::size_t k = 1; k < command.size() && command[0] != "AUTH"; ++k) {
    if (command[0] == "HELLO" && k > 1) break;  // A password may follow.
    if (command[k].data() == script_of(command).data()) {
      label += fmt::format(" ({})", fmt::join(commands_in(command[k]), " "));
    } else {
      label += " " + node::beginning_of(escaped(command[k]), 40);
    }
  }
  return printable(label);
}

std::string label_of_reply(const json& plain) {
  const json shown = with_escapes(plain.is_object() ? plain.at("error") : plain);
  return printable(
      node::beginning_of(shown.is_string() ? shown.get<std::string>() : shown.dump(), 60));
}

}  // namespace scrutineer::redis
