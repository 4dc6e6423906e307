#include "model/packed/reading.h"

#include <algorithm>
#include <map>
#include <unordered_map>
#include <utility>

namespace scrutineer::kit {
namespace {

bool is_named(std::string_view name, std::span<const std::string_view> names) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

FieldSet members_named(std::span<const FieldPlace> fields,
                       std::span<const std::string_view> names) {
  FieldSet members;
  for (const FieldPlace& field : fields) {
    if (is_named(field.name, names)) members.insert(field);
  }
  return members;
}

}  // namespace

Reading::Reading(const Tables& tables, std::span<const std::string_view> names) {
  const auto has = [&](std::string_view name) { return is_named(name, names); };
  const Protocol& protocol = tables.protocol();
  for (const BitLayout::Field& field : tables.layout().bits.fields()) {
    if (has(field.name == "record" ? protocol.record_name() : field.name)) add(field.place);
    const bool is_read = std::any_of(protocol.sights().begin(), protocol.sights().end(), has);
    if (field.name == "seen" && is_read) add(field.place);
    if (field.name == "mark" && has(protocol.mark_name())) add(field.place);
  }
  const FieldSet members = members_named(protocol.node_fields(), names);
  for (std::size_t k = 0; k < protocol.services().size(); ++k) {
    const FieldSet read = members_named(protocol.services()[k].fields, names);
    if (read.is_empty()) continue;
    std::vector<std::uint64_t> said;
    for (const Value state : tables.service_states(k)) said.push_back(read.of(state));
    add(tables.layout().service[k], said);
  }
  for (std::size_t i = 1;
       !members.is_empty() && i <= static_cast<std::size_t>(tables.bounds().servers); ++i) {
    std::vector<std::uint64_t> read;
    for (const Value node : tables.locals(static_cast<ServerId>(i)))
      read.push_back(members.of(node));
    add(tables.layout().node[i], read);
  }
}

Reading Reading::of_all(const Tables& tables, std::span<const std::string_view> names) {
  for (const std::string_view& name : names) {
    if (Reading(tables, {&name, 1}).is_empty()) return {};
  }
  return {tables, names};
}

void Reading::add(const BitField& field) {
  is_empty_ = false;
  mask_.at(field.word) |= field.mask() << field.shift;
}

void Reading::add(const BitField& node, const std::vector<std::uint64_t>& said) {
  is_empty_ = false;
  nodes_.push_back({node.word, node.shift, node.mask(), said_.size()});
  // States that say the same get the same small number.
  std::unordered_map<std::uint64_t, std::uint32_t> known;
  for (const std::uint64_t one : said) {
    const auto number = static_cast<std::uint32_t>(known.size());
    said_.push_back(known.try_emplace(one, number).first->second);
  }
}

std::vector<std::uint32_t> local_groups(const Tables& tables, ServerId i,
                                        std::span<const std::string_view> names) {
  const FieldSet members = members_named(tables.protocol().node_fields(), names);
  std::map<std::pair<Value, bool>, std::uint32_t> known;
  std::vector<std::uint32_t> groups;
  for (const Value node : tables.locals(i)) {
    const std::pair read(members.of(node), tables.protocol().is_up(node));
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
