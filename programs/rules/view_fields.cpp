#include "programs/rules/view_fields.h"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "programs/wire/wire.h"

namespace scrutineer::node {
namespace {

// Renames the servers in a JSON value. A list of server names counts as a set, so it is sorted.
nlohmann::json renamed_json(nlohmann::json value, std::span<const std::uint8_t> to) {
  const auto name_in = [](const nlohmann::json& one) {
    return one.is_string() ? server_named(one.get<std::string>()) : no_server;
  };
  const auto new_name = [&](ServerId i) { return fmt::format("n{}", to.empty() ? i : to[at(i)]); };
  if (const ServerId i = name_in(value); i != no_server) return new_name(i);
  if (!value.is_structured()) return value;
  nlohmann::json other(value.type());
  for (const auto& [key, one] : value.items()) {
    const ServerId i = server_named(key);
    if (value.is_array()) other.push_back(renamed_json(one, to));
    if (value.is_object()) other[i == no_server ? key : new_name(i)] = renamed_json(one, to);
  }
  if (other.is_array() && std::ranges::all_of(other, name_in))
    std::sort(other.begin(), other.end());
  return other;
}

}  // namespace

kit::FieldPlace field_of(std::string_view name, kit::FieldKind kind, const kit::Extent& extent,
                         std::span<const std::string_view> words) {
  kit::FieldPlace field;
  field.name = name;
  field.kind = kind;
  field.words = words;
  // A node that is down may show any term, and the layout must not depend on max_term.
  if (kind == kit::FieldKind::term || kind == kit::FieldKind::number) field.most = term_limit;
  field.limit = field.most > 0 ? field.most : field.greatest(extent);
  return field;
}

// Names that trace files or Lua reserve get the prefix "view_".
std::string field_name(const std::string& member, std::span<const kit::FieldPlace> others) {
  constexpr std::string_view taken =
      " id up reaches elected decided panic state and break do else elseif end false for function "
      "goto if in local nil not or repeat return then true until while ";
  std::string name = identifier_of(member);
  if (taken.find(" " + name + " ") != std::string_view::npos) name.insert(0, "view_");
  while (std::ranges::count(others, name, &kit::FieldPlace::name) > 0) name += "_";
  return name;
}

bool is_renamed_view(std::span<const kit::FieldPlace> fields, kit::Value value, kit::Value image,
                     std::span<const std::uint8_t> to) {
  return std::ranges::all_of(fields, [&](const kit::FieldPlace& field) {
    if (field.is_hidden) return true;
    const std::uint64_t here = field.number_in(value);
    const std::uint64_t there = field.number_in(image);
    if (field.kind == kit::FieldKind::server) return to[here] == there;
    if (field.kind != kit::FieldKind::datum) return here == there;
    if (here == there && kit::datum_of(here).json.find("\"n") == std::string::npos) return true;
    return renamed_json(nlohmann::json::parse(kit::datum_of(here).json), to) ==
           renamed_json(nlohmann::json::parse(kit::datum_of(there).json), {});
  });
}

}  // namespace scrutineer::node
