#include "traces/value.h"

#include <utility>

namespace scrutineer::values {

Value set_of(const ServerSet& servers) {
  Value::Set set;
  for (ServerId i = 1; i <= servers_max; ++i) {
    if (servers.contains(i)) set.elements.push_back(integer(i));
  }
  return {std::move(set)};
}

Value link(ServerId from, ServerId to) { return {Value::Tuple{{integer(from), integer(to)}}}; }

Value set_of(const kit::LinkSet& links, int servers) {
  Value::Set set;
  for (const auto& [from, to] : kit::all_links(servers)) {
    if (links.contains(from, to)) set.elements.push_back(link(from, to));
  }
  return {std::move(set)};
}

Value of_field(const kit::FieldText& field, std::uint64_t number) {
  switch (field.kind) {
    case kit::FieldKind::flag: return truth(number != 0);
    case kit::FieldKind::choice:
      return text((field.signs.empty() ? field.words : field.signs)[number]);
    case kit::FieldKind::servers: return set_of(ServerSet::from_mask(number));
    case kit::FieldKind::entries: {
      const kit::Entries entries = kit::Entries::from_mask(number);
      Value::Sequence sequence;
      for (int k = 1; k <= entries.size(); ++k) {
        sequence.elements.push_back({Value::Record{
            {{"term", integer(entries[k].term)}, {"writer", integer(entries[k].writer)}}}});
      }
      return {std::move(sequence)};
    }
    case kit::FieldKind::counts: {
      const kit::Counts counts = kit::Counts::from_mask(number);
      return function(1, field.counted, [&](ServerId i) { return integer(counts.of(i)); });
    }
    case kit::FieldKind::datum:
      return text(field.is_hidden ? kit::text_of(field, number) : kit::datum_of(number).json);
    case kit::FieldKind::term:
    case kit::FieldKind::number:
    case kit::FieldKind::server:
    case kit::FieldKind::peer: break;
  }
  return integer(static_cast<std::int64_t>(number));
}

Value of_messages(const kit::Bounds& bounds, std::vector<Carried> messages) {
  if (!bounds.has_queues()) {
    Value::Set set;
    for (Carried& one : messages) set.elements.push_back(std::move(one.message));
    return {std::move(set)};
  }
  Value::Function queues;
  for (const auto& [from, to] : kit::all_links(bounds.servers)) {
    Value::Sequence queue;
    for (Carried& one : messages) {
      if (one.from == from && one.to == to) queue.elements.push_back(std::move(one.message));
    }
    queues.pairs.push_back({link(from, to), {std::move(queue)}});
  }
  return {std::move(queues)};
}

std::string messages_type(const kit::Bounds& bounds, const std::string& message) {
  return bounds.has_queues() ? "<<Int, Int>> -> Seq(" + message + ")" : "Set(" + message + ")";
}

std::string variable_name(std::string_view member) {
  std::string result;
  bool is_capital = false;
  for (const char c : member) {  // "vote_epoch", "vote.epoch", "queue[1]"
    const bool is_letter = c >= 'a' && c <= 'z';
    const bool is_part = is_letter || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    if (is_part) result += is_capital && is_letter ? static_cast<char>(c - 'a' + 'A') : c;
    is_capital = !is_part && !result.empty();
  }
  return result;
}

std::string variable_type(kit::FieldKind kind) {
  switch (kind) {
    case kit::FieldKind::flag: return "Int -> Bool";
    case kit::FieldKind::choice:
    case kit::FieldKind::datum: return "Int -> Str";
    case kit::FieldKind::servers: return "Int -> Set(Int)";
    case kit::FieldKind::entries: return "Int -> Seq({ term: Int, writer: Int })";
    case kit::FieldKind::counts: return "Int -> (Int -> Int)";
    case kit::FieldKind::term:
    case kit::FieldKind::number:
    case kit::FieldKind::server:
    case kit::FieldKind::peer: break;
  }
  return "Int -> Int";
}

}  // namespace scrutineer::values
