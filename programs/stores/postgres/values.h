// The values in rows, arguments and replies.
//
// A timestamp near the present is kept as its distance from now, so that states repeat. Every other
// value is kept as PostgreSQL prints it.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "programs/stores/postgres/connection.h"

namespace scrutineer::postgres {

using Milliseconds = std::int64_t;
inline constexpr Milliseconds one_day = 86'400'000;

namespace types {
inline constexpr Oid boolean = 16, bytea = 17, int8 = 20, int2 = 21, int4 = 23, timestamp = 1114,
                     timestamptz = 1184, float4 = 700, float8 = 701, interval = 1186,
                     numeric = 1700;

[[nodiscard]] constexpr bool is_number(Oid type) {
  return type == int2 || type == int4 || type == int8 || type == numeric;
}
[[nodiscard]] constexpr bool is_amount(Oid type) {
  return is_number(type) || type == float4 || type == float8 || type == interval;
}
}  // namespace types

struct Value {
  /// The text of `bytes` is meant literally if its parameter turns out to be a bytea.
  enum class Kind : std::uint8_t { null, text, bytes, timestamp, timestamptz };
  Kind kind = Kind::null;
  std::string text = {};
  Milliseconds from_now = 0;
  int microseconds = 0;  // They order the timestamps of one millisecond (`ties.h`).

  [[nodiscard]] bool is_time() const { return kind >= Kind::timestamp; }
  auto operator<=>(const Value&) const = default;

  /// `present` is the Unix time of the server's clock.
  [[nodiscard]] static Value of(const Text& text, Oid type, Milliseconds present);
  [[nodiscard]] Text text_at(Milliseconds present) const;
  /// Returns a text for traces, such as "'n1'", "7" or "now + 3 s".
  [[nodiscard]] std::string shown() const;
};
using Row = std::vector<Value>;

/// On the wire, a value is null, or a text as PostgreSQL prints it. A timestamp within two years of
/// the present is {"now":SECONDS,"form":"aware"}, or "naive" without a zone. SECONDS counts from
/// the moment of sending, so the receiver subtracts the `age` of the `deliver`. An argument
/// {"bytes":TEXT} is meant literally in a `bytea`. Reading throws nlohmann's exceptions.
void to_json(nlohmann::json& json, const Value& value);
void from_json(const nlohmann::json& json, Value& value);

[[nodiscard]] std::vector<Row> rows_of(const Result& result, Milliseconds present);
/// Returns a text such as "('n1', 7)".
[[nodiscard]] std::string shown(const Row& row);

}  // namespace scrutineer::postgres
