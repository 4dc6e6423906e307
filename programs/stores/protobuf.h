// Converts protocol buffers to JSON and back, by a small table of the fields that a store needs.
// The table has this form, in which any white space may separate the words:
//
//   Event { 1 type PUT|DELETE  2 kv KeyValue }
//   KeyValue { 1 key bytes  3 mod_revision int  7 owners []string  8 labels map[]string }
//
// A type is `string`, `bytes`, `int` (32 or 64 bits), `bool`, the names of an enumeration from 0
// on, or a message. `[]` repeats it, and `map[]` makes it the values of a map whose keys are
// strings.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

namespace scrutineer::stores::protobuf {

/// The fields that the table lacks survive in this member, as their bytes in Base64.
inline constexpr const char* unknown_fields = "(protobuf)";

[[nodiscard]] std::string to_base64(std::string_view bytes);
/// Stops at the padding, or at the first foreign character.
[[nodiscard]] std::string from_base64(std::string_view text);

/// The class is thread-safe. Its functions REQUIRE that `message` is in the table.
class Schema {
 public:
  explicit Schema(std::string_view table);

  /// Returns an object with the fields that the bytes have, even those with a default value. The
  /// type `bytes` becomes Base64, a `string` keeps any bytes, and an enumeration becomes its name.
  /// Throws kit::Refusal if the bytes are malformed.
  [[nodiscard]] nlohmann::json decode(std::string_view message, std::string_view bytes) const;
  /// Skips the members that are null, or not in the table. Throws nlohmann::json::exception if a
  /// value has the wrong type.
  [[nodiscard]] std::string encode(std::string_view message, const nlohmann::json& object) const;

 private:
  struct Field {
    std::uint32_t number = 0;
    std::string name;
    std::string type;
    std::vector<std::string> choices;  // Only an enumeration has these.
    bool repeats = false;
    bool is_map = false;  // The type then is the message of one entry.

    [[nodiscard]] bool is_number() const {
      return type == "int" || type == "bool" || !choices.empty();
    }
  };

  [[nodiscard]] const std::vector<Field>& fields_of(std::string_view message) const;
  [[nodiscard]] static nlohmann::json value_of(const Field& field, std::int64_t number);
  void append(std::string& bytes, const Field& field, const nlohmann::json& value) const;

  std::map<std::string, std::vector<Field>, std::less<>> messages_;
};

}  // namespace scrutineer::stores::protobuf
