#include "model/packed/projection.h"

#include <algorithm>
#include <map>
#include <utility>

namespace scrutineer::kit {

namespace {

bool is_named(std::string_view name, std::span<const std::string_view> names) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

}  // namespace

std::vector<std::uint32_t> local_groups(const Tables& tables, ServerId i,
                                        std::span<const std::string_view> names) {
  Value members = 0;
  for (const FieldPlace& field : tables.protocol().node_fields()) {
    if (is_named(field.name, names)) members |= field.mask() << field.shift;
  }
  std::map<std::pair<Value, bool>, std::uint32_t> known;
  std::vector<std::uint32_t> groups;
  for (const Value node : tables.locals(i)) {
    const std::pair read(node & members, tables.protocol().is_up(node));
    const auto next = static_cast<std::uint32_t>(known.size());
    groups.push_back(known.try_emplace(read, next).first->second);
  }
  return groups;
}

Projection::Projection(const Tables& tables, std::span<const std::string_view> names) {
  for (ServerId i = 1; i <= tables.bounds().servers; ++i) {
    std::vector<std::uint32_t> groups = local_groups(tables, i, names);
    const auto width =
        static_cast<unsigned>(bits_for(*std::max_element(groups.begin(), groups.end())));
    bits_ += width;
    if (width > 0) nodes_.push_back({{tables.layout().node[at(i)], width}, std::move(groups)});
  }
  const Protocol& protocol = tables.protocol();
  for (const BitLayout::Field& field : tables.layout().bits.fields()) {
    std::string_view name = field.name;
    if (field.name == "record") name = protocol.record_name();
    if (field.name == "mark") name = protocol.mark_name();
    const bool is_implied = field.name == "service" || field.name == "seen" || field.name == "cut";
    if (is_implied || is_named(name, names)) add_field(field.place);
  }
}

// Neighbouring fields are read at once.
void Projection::add_field(BitField place) {
  if (place.width == 0) return;
  bits_ += place.width;
  if (!fields_.empty()) {
    const BitField last = fields_.back().place;
    if (last.word == place.word && last.shift + last.width == place.shift) {
      place = {last.word, last.shift, static_cast<std::uint8_t>(last.width + place.width)};
      fields_.pop_back();
    }
  }
  fields_.push_back({place, place.width});
}

}  // namespace scrutineer::kit
