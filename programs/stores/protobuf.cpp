#include "programs/stores/protobuf.h"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>
#include <boost/beast/core/detail/base64.hpp>
#include <nlohmann/json.hpp>
#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>

#include "model/contract.h"
#include "model/kit/condition.h"

namespace scrutineer::stores::protobuf {

using nlohmann::json;
namespace base64 = boost::beast::detail::base64;

std::string to_base64(std::string_view bytes) {
  std::string text(base64::encoded_size(bytes.size()), '\0');
  base64::encode(text.data(), bytes.data(), bytes.size());
  return text;
}

std::string from_base64(std::string_view text) {
  std::string bytes(text.size(), '\0');
  bytes.resize(base64::decode(bytes.data(), text.data(), text.size()).first);
  return bytes;
}

Schema::Schema(std::string_view table) {
  std::istringstream words{std::string(table)};
  for (std::string message, word; words >> message >> word;) {
    SCRUTINEER_REQUIRES(word == "{");
    std::vector<Field>& fields = messages_[message];
    while (words >> word && word != "}") {
      Field& field = fields.emplace_back();
      field.number = static_cast<std::uint32_t>(std::stoul(word));
      words >> field.name >> word;
      field.is_map = word.starts_with("map[]");
      field.repeats = word.starts_with("[]");
      field.type = field.repeats ? word.substr(2) : word;
      if (field.is_map)
        messages_[word] = {{1, "key", "string", {}}, {2, "value", word.substr(5), {}}};
      std::istringstream choices(field.type);
      while (field.type.find('|') != std::string::npos && std::getline(choices, word, '|'))
        field.choices.push_back(word);
    }
  }
}

const std::vector<Schema::Field>& Schema::fields_of(std::string_view message) const {
  const auto found = messages_.find(message);
  SCRUTINEER_REQUIRES(found != messages_.end());
  return found->second;
}

json Schema::value_of(const Field& field, std::int64_t number) {
  if (field.type == "bool") return number != 0;
  const auto place = static_cast<std::size_t>(number);
  return place < field.choices.size() ? json(field.choices[place]) : json(number);
}

json Schema::decode(std::string_view message, std::string_view bytes) const try {
  using protozero::pbf_wire_type;
  const std::vector<Field>& fields = fields_of(message);
  json object = json::object();
  std::string unknown;
  protozero::pbf_reader reader(bytes.data(), bytes.size());
  for (std::string_view rest = bytes; reader.next();
       rest = bytes.substr(bytes.size() - reader.length())) {
    const auto field = std::ranges::find(fields, reader.tag(), &Field::number);
    const bool has_length = reader.wire_type() == pbf_wire_type::length_delimited;
    const auto take = [&](json value) {
      if (field->is_map)
        object[field->name][value.value("key", "")] = value.value("value", json(""));
      else if (field->repeats)
        object[field->name].push_back(std::move(value));
      else
        object[field->name] = std::move(value);
    };
    if (field != fields.end() && field->is_number() &&
        reader.wire_type() == pbf_wire_type::varint) {
      take(value_of(*field, reader.get_int64()));
    } else if (field == fields.end() || !has_length) {
      reader.skip();
      unknown += rest.substr(0, rest.size() - reader.length());
    } else if (field->is_number()) {
      for (const std::int64_t one : reader.get_packed_int64()) take(value_of(*field, one));
    } else {
      const std::string text = reader.get_string();
      take(field->type == "string"  ? json(text)
           : field->type == "bytes" ? json(to_base64(text))
                                    : decode(field->type, text));
    }
  }
  if (!unknown.empty()) object[unknown_fields] = to_base64(unknown);
  return object;
} catch (const protozero::exception& error) {
  throw kit::Refusal(fmt::format("the store cannot read a message {} ({}); accepted: protobuf",
                                 message, error.what()));
}

void Schema::append(std::string& bytes, const Field& field, const json& value) const {
  protozero::pbf_writer writer(bytes);
  if (field.type == "bool") {
    writer.add_bool(field.number, value.get<bool>());
  } else if (!field.choices.empty() && value.is_string()) {
    const auto found = std::ranges::find(field.choices, value.get<std::string>());
    writer.add_int64(field.number, found - field.choices.begin());
  } else if (field.is_number()) {
    writer.add_int64(field.number, value.get<std::int64_t>());
  } else {
    writer.add_string(field.number, field.type == "string"  ? value.get<std::string>()
                                    : field.type == "bytes" ? from_base64(value.get<std::string>())
                                                            : encode(field.type, value));
  }
}

std::string Schema::encode(std::string_view message, const json& object) const {
  std::string bytes;
  for (const Field& field : fields_of(message)) {
    const auto found = object.find(field.name);
    if (found == object.end() || found->is_null()) continue;
    if (field.is_map) {
      for (const auto& [key, one] : found->items())
        append(bytes, field, {{"key", key}, {"value", one}});
    } else if (field.repeats) {
      for (const json& one : *found) append(bytes, field, one);
    } else {
      append(bytes, field, *found);
    }
  }
  return object.is_null() ? bytes : bytes + from_base64(object.value(unknown_fields, ""));
}

}  // namespace scrutineer::stores::protobuf
