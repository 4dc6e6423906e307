#include "programs/stores/postgres/values.h"

#include <cmath>
#include <cstdio>
#include <ctime>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "programs/wire/plain_text.h"

namespace scrutineer::postgres {
namespace {

// A timestamp that is further from the present is a constant, such as 'epoch' or '2999-01-01'.
constexpr Milliseconds reach = 730 * one_day;

// Reads a text such as "2137-03-15 12:00:00.25+05:30" as a Unix time in microseconds.
std::optional<std::int64_t> time_in(const std::string& text) {
  std::tm parts{};
  const char* rest = strptime(text.c_str(), "%Y-%m-%d %H:%M:%S", &parts);
  if (rest == nullptr) return std::nullopt;
  std::int64_t time = timegm(&parts) * 1'000'000;
  char* end = nullptr;
  if (*rest == '.') {
    time += std::llround(std::strtod(rest, &end) * 1'000'000);
    rest = end;
  }
  const std::int64_t sign = *rest == '-' ? -1 : 1;
  for (std::int64_t unit = 3'600'000'000; *rest == '+' || *rest == '-' || *rest == ':';
       unit /= 60) {
    time -= sign * unit * std::strtol(rest + 1, &end, 10);
    rest = end;
  }
  return *rest == '\0' ? std::optional(time) : std::nullopt;
}

}  // namespace

Value Value::of(const Text& text, Oid type, Milliseconds present) {
  if (!text) return {};
  const bool has_zone = type == types::timestamptz;
  const auto time = has_zone || type == types::timestamp ? time_in(*text) : std::nullopt;
  if (!time || std::abs(*time / 1000 - present) > reach) return {Kind::text, *text};
  const Milliseconds whole = (*time + 500) / 1000;
  return {has_zone ? Kind::timestamptz : Kind::timestamp, "", whole - present,
          static_cast<int>(*time - whole * 1000)};
}

Text Value::text_at(Milliseconds present) const {
  if (!is_time()) return kind == Kind::null ? Text() : text;
  const std::int64_t time = (present + from_now) * 1000 + microseconds;
  const std::time_t seconds = time / 1'000'000;
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  const std::string fraction = fmt::format("{:06}", time % 1'000'000);
  return fmt::format("{}-{:02}-{:02} {:02}:{:02}:{:02}.{}{}", 1900 + parts.tm_year,
                     1 + parts.tm_mon, parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec,
                     fraction.substr(0, microseconds == 0 ? 3 : 6),
                     kind == Kind::timestamptz ? "+00" : "");
}

std::string Value::shown() const {
  if (kind == Kind::null) return "NULL";
  if (is_time() && from_now == 0) return "now";
  if (is_time()) {
    return fmt::format("now {} {:.9g} s", from_now < 0 ? '-' : '+',
                       static_cast<double>(std::abs(from_now)) / 1000);
  }
  const bool is_number = !text.empty() && text.find_first_not_of("-.0123456789") == text.npos;
  return is_number ? text : literal_of(node::beginning_of(text, 60));
}

void to_json(nlohmann::json& made, const Value& value) {
  if (value.kind == Value::Kind::text) made = value.text;
  if (value.kind == Value::Kind::bytes) made = {{"bytes", value.text}};
  if (!value.is_time()) return;
  made = {{"now", value.from_now / 1000},
          {"form", value.kind == Value::Kind::timestamptz ? "aware" : "naive"}};
  if (value.from_now % 1000 != 0) made["now"] = static_cast<double>(value.from_now) / 1000;
  if (value.microseconds != 0) made["microseconds"] = value.microseconds;
}

void from_json(const nlohmann::json& made, Value& value) {
  if (made.is_null()) {
    value = {};
  } else if (!made.is_object()) {
    value = {Value::Kind::text, made.get<std::string>()};
  } else if (made.contains("bytes")) {
    value = {Value::Kind::bytes, made["bytes"].get<std::string>()};
  } else {
    value = {made.at("form") == "naive" ? Value::Kind::timestamp : Value::Kind::timestamptz, "",
             std::llround(made.at("now").get<double>() * 1000)};
  }
}

std::vector<Row> rows_of(const Result& result, Milliseconds present) {
  std::vector<Row> rows;
  for (const std::vector<Text>& texts : result.rows) {
    Row& row = rows.emplace_back();
    for (std::size_t k = 0; k < texts.size(); ++k)
      row.push_back(Value::of(texts[k], result.columns.value()[k].type, present));
  }
  return rows;
}

std::string shown(const Row& row) {
  std::vector<std::string> parts;
  for (const Value& one : row) parts.push_back(one.shown());
  return fmt::format("({})", fmt::join(parts, ", "));
}

}  // namespace scrutineer::postgres
