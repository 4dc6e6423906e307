#include "programs/stores/postgres/protocol.h"

#include <algorithm>
#include <bit>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/kit/condition.h"
#include "programs/stores/postgres/server.h"

namespace scrutineer::postgres {
namespace {

using namespace std::string_view_literals;

constexpr std::int64_t startup_size_max = 10'000;
constexpr Milliseconds year_2000 = 946'684'800'000;  // Binary timestamps count from then.

[[noreturn]] void refuse_bytes() {
  throw kit::Refusal(
      "a node sends bytes to the store that are not PostgreSQL's protocol; every address that no "
      "node has is the store's, so let the adapter replace the clients of other servers");
}

// Only traces show these values. A message does not say their types, so we guess.
Value value_in(std::string_view bytes, Milliseconds present) {
  if (std::ranges::all_of(bytes, [](char c) { return c == '\n' || (c >= ' ' && c <= '~'); }))
    return Value::of(std::string(bytes), types::timestamptz, present);
  if (bytes.size() == 1) return {Value::Kind::text, bytes[0] == 0 ? "f" : "t"};
  if (bytes.size() > 8 || !std::has_single_bit(bytes.size()))
    return {Value::Kind::text, fmt::format("\\x{:02x}", fmt::join(bytes, ""))};
  const std::int64_t number = Fields{bytes}.number(bytes.size());
  const Milliseconds from_now = number / 1000 + year_2000 - present;
  if (std::abs(from_now) < one_day) return {Value::Kind::timestamptz, "", from_now};
  const auto fraction = std::bit_cast<double>(number);
  const bool is_fraction = std::abs(fraction) > 1e-6 && std::abs(fraction) < 1e12;
  return {Value::Kind::text, is_fraction ? fmt::to_string(fraction) : fmt::to_string(number)};
}

}  // namespace

std::string_view Fields::bytes(std::size_t size) {
  if (size > rest.size()) refuse_bytes();
  return std::exchange(rest, rest.substr(size)).substr(0, size);
}

std::int64_t Fields::number(std::size_t size) {
  const std::string_view own = bytes(size);
  std::uint64_t number = static_cast<signed char>(own[0]) < 0 ? ~0ULL : 0;
  for (const char c : own) number = number << 8U | static_cast<unsigned char>(c);
  return static_cast<std::int64_t>(number);
}

std::string_view Fields::text() {
  const std::string_view own = bytes(rest.find('\0'));
  bytes(1);
  return own;
}

Row Fields::values(Milliseconds present) {
  Row row;
  for (std::int64_t left = number(2); left > 0; --left) {
    const std::int64_t size = number(4);
    row.push_back(size < 0 ? Value() : value_in(bytes(static_cast<std::size_t>(size)), present));
  }
  return row;
}

std::optional<Message> take_message(std::string_view& bytes) {
  if (bytes.size() < 5) return std::nullopt;
  const char type = bytes[0];
  const std::size_t head = type == 0 ? 0 : 1;
  const std::int64_t length = Fields{bytes.substr(head)}.number(4);
  if (length < 4 || (type == 0 && length > startup_size_max)) refuse_bytes();
  const std::size_t size = head + static_cast<std::size_t>(length);
  if (size > bytes.size()) return std::nullopt;
  const std::string_view whole = std::exchange(bytes, bytes.substr(size)).substr(0, size);
  return Message{type, whole.substr(head + 4), whole};
}

std::optional<stores::Frame> first_request(std::string_view written) {
  bool runs_sql = false;
  for (std::string_view rest = written; !rest.empty();) {
    // Text such as "GET / HTTP" would otherwise pass for the beginning of a long message.
    if ("\0QSHXFcfPBDECd"sv.find(rest[0]) == rest.npos || (rest.size() > 1 && rest[1] >= ' '))
      refuse_bytes();
    const std::optional<Message> one = take_message(rest);
    if (!one) break;
    runs_sql |= "QEFcf"sv.find(one->type) != rest.npos;
    if ("PBDECd"sv.find(one->type) != rest.npos) continue;
    const bool is_cancel = one->type == 0 && Code(Fields{one->body}.number(4)) == Code::cancel;
    const bool is_lone_flush = written[0] == 'H';
    // A driver may prepare a statement first, but to its user that is one call.
    return stores::Frame{written.size() - rest.size(), !runs_sql && !is_cancel && one->type != 'X',
                         one->type != 'X' && !is_lone_flush};
  }
  return std::nullopt;
}

std::string bytes_of(std::int64_t number) {
  std::string bytes;
  for (const unsigned shift : {24U, 16U, 8U, 0U})
    bytes += static_cast<char>(static_cast<std::uint64_t>(number) >> shift);
  return bytes;
}

std::string message(char type, std::string_view body) {
  return fmt::format("{}{}{}", type, bytes_of(std::ssize(body) + 4), body);
}

std::string error_message(std::string_view severity, std::string_view code, std::string_view text) {
  return message('E', fmt::format("S{1}{0}V{1}{0}C{2}{0}M{3}{0}{0}", '\0', severity, code, text));
}

Error error_in(const Message& message) {
  Error error;
  for (Fields fields{message.body}; fields.rest.size() > 1;) {
    const std::string_view field = fields.text();
    if (field.starts_with('C')) error["code"] = field.substr(1);
    if (field.starts_with('M')) error["message"] = field.substr(1);
  }
  return error;
}

std::string own_startup(const Message& startup) {
  Fields fields{startup.body};
  std::string body =
      fmt::format("{1}user{0}{2}{0}database{0}postgres{0}", '\0', fields.bytes(4), users_role);
  for (std::string_view name; !(name = fields.text()).empty();) {
    const std::string_view value = fields.text();
    if (name != "user" && name != "database")
      body += fmt::format("{1}{0}{2}{0}", '\0', name, value);
  }
  return message(0, body + '\0').substr(1);
}

}  // namespace scrutineer::postgres
