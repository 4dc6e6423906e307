// Reads and writes RESP, the protocol of Redis, in its versions 2 and 3.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

namespace scrutineer::redis {

/// The name of a command, in capitals, and then its arguments.
using Words = std::vector<std::string>;

struct Value {
  std::string bytes;
  /// This is null, a number, any bytes, {"error": text}, or a list. A map becomes a flat list.
  nlohmann::json plain;
};

struct Command {
  std::size_t size = 0;  // The command has taken this many bytes.
  Words words = {};
};

/// Returns the first value, or nothing until it is complete. Throws kit::Refusal if it is not RESP.
[[nodiscard]] std::optional<Value> value_in(std::string_view bytes);
/// Does the same for a client's first command, which may also be a plain line.
[[nodiscard]] std::optional<Command> command_in(std::string_view bytes);
[[nodiscard]] std::string bytes_of(const Words& command);
[[nodiscard]] std::string in_capitals(std::string word);
/// Says whether the word at this place is the one in `capitals`, in any case.
[[nodiscard]] bool has_word(const Words& command, std::size_t place, std::string_view capitals);
/// Returns the text of the script that the command runs or loads, or "".
[[nodiscard]] std::string_view script_of(const Words& command);
/// Returns the commands that the script calls by name, in capitals.
[[nodiscard]] Words commands_in(std::string_view script);

/// JSON can only carry UTF-8, so other bytes become "hex:" and their digits.
[[nodiscard]] std::string escaped(const std::string& bytes);
[[nodiscard]] std::string unescaped(const std::string& text);
[[nodiscard]] nlohmann::json with_escapes(nlohmann::json plain);

/// These return what a trace shows, such as "SET lock n1 NX PX 15000" and "OK".
[[nodiscard]] std::string label_of_command(const Words& command);
[[nodiscard]] std::string label_of_reply(const nlohmann::json& plain);

}  // namespace scrutineer::redis
