#include "model/packed/reading.h"

#include <algorithm>
#include <unordered_map>

namespace scrutineer::kit {

Reading::Reading(const Tables& tables, std::span<const std::string_view> names) {
  const auto has = [&](std::string_view name) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  const Protocol& protocol = tables.protocol();
  for (const BitLayout::Field& field : tables.layout().bits.fields()) {
    if (has(field.name == "record" ? protocol.record_name() : field.name)) add(field.place);
    const bool is_read = std::any_of(protocol.sights().begin(), protocol.sights().end(), has);
    if (field.name == "seen" && is_read) add(field.place);
    if (field.name == "mark" && has(protocol.mark_name())) add(field.place);
  }
  Value members = 0;  // of a node, those with these names
  for (const FieldPlace& field : protocol.node_fields()) {
    if (has(field.name)) members |= field.mask() << field.shift;
  }
  for (std::size_t k = 0; k < protocol.services().size(); ++k) {
    Value read = 0;  // of the service
    for (const FieldPlace& field : protocol.services()[k].fields) {
      if (has(field.name)) read |= field.mask() << field.shift;
    }
    if (read == 0) continue;
    std::vector<std::uint64_t> said;
    for (const Value state : tables.service_states(k)) said.push_back(state & read);
    add(tables.layout().service[k], said);
  }
  for (std::size_t i = 1; members != 0 && i <= static_cast<std::size_t>(tables.bounds().servers);
       ++i) {
    std::vector<std::uint64_t> read;
    for (const Value node : tables.locals(static_cast<ServerId>(i))) read.push_back(node & members);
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

}  // namespace scrutineer::kit
