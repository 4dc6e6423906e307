// Structs that the program stores as JSON and reads back: checkpoints and cached results.
//
// One list of fields serves both directions, so a writer and its reader cannot drift apart:
//
//   template <>
//   struct Record<Limits> {
//     static void fields(auto& limits, const auto& field) { field("states_max", limits.states_max);
//     }
//   };
//
// An empty std::optional is left out. Only source files include this header; the search itself
// does not know JSON.
#pragma once

#include <chrono>
#include <optional>
#include <type_traits>
#include <vector>

#include <nlohmann/json.hpp>

namespace scrutineer {

template <class T>
struct Record;

template <class T>
concept HasRecord = requires { sizeof(Record<T>); };

template <class T>
concept RecordList = HasRecord<typename T::value_type>;

/// Marks a field that older files lack. A reader then keeps the value that the struct has.
inline constexpr bool may_be_missing = true;

template <class T>
[[nodiscard]] nlohmann::ordered_json write_record(const T& value);

/// Throws nlohmann::json::exception for a field that is missing or has another type.
template <class T>
void read_record(const nlohmann::ordered_json& json, T& value);

struct FieldWriter {
  nlohmann::ordered_json& json;

  template <class T>
  void operator()(const char* key, const T& value, bool /*is_optional*/ = false) const {
    json[key] = write_record(value);
  }
  template <class T>
  void operator()(const char* key, const std::optional<T>& value) const {
    if (value) json[key] = write_record(*value);
  }
};

struct FieldReader {
  const nlohmann::ordered_json& json;

  template <class T>
  void operator()(const char* key, T& value, bool is_optional = false) const {
    if (!is_optional || json.contains(key)) read_record(json.at(key), value);
  }
  template <class T>
  void operator()(const char* key, std::optional<T>& value) const {
    if (json.contains(key)) read_record(json.at(key), value.emplace());
  }
};

template <class T>
nlohmann::ordered_json write_record(const T& value) {
  if constexpr (HasRecord<T>) {
    auto json = nlohmann::ordered_json::object();
    Record<T>::fields(value, FieldWriter{json});
    return json;
  } else if constexpr (RecordList<T>) {
    auto json = nlohmann::ordered_json::array();
    for (const auto& element : value) json.push_back(write_record(element));
    return json;
  } else if constexpr (std::is_same_v<T, std::chrono::milliseconds>) {
    return value.count();
  } else {
    return value;
  }
}

template <class T>
void read_record(const nlohmann::ordered_json& json, T& value) {
  if constexpr (HasRecord<T>) {
    Record<T>::fields(value, FieldReader{json});
  } else if constexpr (RecordList<T>) {
    value.clear();
    for (const auto& element : json) read_record(element, value.emplace_back());
  } else if constexpr (std::is_same_v<T, std::chrono::milliseconds>) {
    value = T(json.get<typename T::rep>());
  } else {
    json.get_to(value);
  }
}

}  // namespace scrutineer
