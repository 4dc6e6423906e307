// Reads and writes the messages of PostgreSQL's protocol, version 3.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "programs/stores/postgres/statements.h"
#include "programs/stores/store.h"

namespace scrutineer::postgres {

/// Reads the fields of a body from the front. The functions throw kit::Refusal at its end.
struct Fields {
  std::string_view rest;

  std::string_view bytes(std::size_t size);
  /// Reads a signed number of so many bytes.
  std::int64_t number(std::size_t size);
  /// Reads up to a zero byte.
  std::string_view text();
  /// Reads a count, and so many values with their lengths. `present` is a Unix time.
  Row values(Milliseconds present);
};

struct Message {
  char type = 0;  // The first messages of a connection have none, and begin with a `Code`.
  std::string_view body, whole;
};

enum class Code : std::int32_t { cancel = 80877102, tls, gss };

/// Removes the first message from the bytes, if it is complete. Throws kit::Refusal.
[[nodiscard]] std::optional<Message> take_message(std::string_view& bytes);
/// A request ends with the first message that makes the server send its replies.
[[nodiscard]] std::optional<stores::Frame> first_request(std::string_view written);

[[nodiscard]] std::string message(char type, std::string_view body);
[[nodiscard]] std::string bytes_of(std::int64_t number);  // It returns four bytes.
/// `severity` is ERROR or FATAL.
[[nodiscard]] std::string error_message(std::string_view severity, std::string_view code,
                                        std::string_view text);
/// Returns the code and the message.
[[nodiscard]] Error error_in(const Message& message);
/// Returns the client's first message with our user and database in the place of its own.
[[nodiscard]] std::string own_startup(const Message& startup);

}  // namespace scrutineer::postgres
