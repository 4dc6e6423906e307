// Reads and writes jute, the encoding of ZooKeeper's protocol. Numbers are big-endian. A text or a
// list begins with its length, which is -1 for null.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/kit/condition.h"

namespace scrutineer::stores::zookeeper {

/// The functions throw kit::Refusal if the bytes end too soon.
class Reader {
 public:
  explicit Reader(std::string_view bytes) : rest(bytes) {}

  bool flag() { return take(1)[0] != 0; }
  std::int32_t int32() { return static_cast<std::int32_t>(number(4)); }
  std::int64_t int64() { return static_cast<std::int64_t>(number(8)); }

  std::optional<std::string> buffer() {
    const std::int32_t size = int32();
    if (size < 0) return std::nullopt;
    return std::string(take(static_cast<std::size_t>(size)));
  }
  std::string text() { return buffer().value_or(""); }
  std::vector<std::string> texts() {
    std::vector<std::string> all;
    for (std::int32_t left = int32(); left > 0; --left) all.push_back(text());
    return all;
  }

  std::string_view rest;

 private:
  std::string_view take(std::size_t size) {
    if (size > rest.size()) throw kit::Refusal("a request to ZooKeeper ends too soon");
    const std::string_view taken = rest.substr(0, size);
    rest.remove_prefix(size);
    return taken;
  }
  std::uint64_t number(std::size_t size) {
    std::uint64_t value = 0;
    for (const char byte : take(size)) value = value << 8U | static_cast<unsigned char>(byte);
    return value;
  }
};

class Writer {
 public:
  Writer& flag(bool value) { return number(value ? 1 : 0, 1); }
  Writer& int32(std::int64_t value) { return number(value, 4); }
  Writer& int64(std::int64_t value) { return number(value, 8); }
  Writer& raw(std::string_view more) {
    bytes += more;
    return *this;
  }
  Writer& text(std::string_view value) { return int32(std::ssize(value)).raw(value); }
  Writer& buffer(const std::optional<std::string>& value) {
    return value ? text(*value) : int32(-1);
  }
  Writer& texts(const std::vector<std::string>& all) {
    int32(std::ssize(all));
    for (const std::string& one : all) text(one);
    return *this;
  }

  std::string bytes;

 private:
  Writer& number(std::int64_t value, int size) {
    while (size-- > 0) bytes += static_cast<char>(value >> (8 * size));
    return *this;
  }
};

}  // namespace scrutineer::stores::zookeeper
