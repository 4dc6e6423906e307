#include "model/kit/texts.h"

#include <algorithm>
#include <iterator>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace scrutineer::kit {
namespace {

using Fields = std::span<const FieldPlace>;

bool is_as_made(Fields fields, Value value) {
  return std::all_of(fields.begin(), fields.end(),
                     [&](const FieldPlace& field) { return field.number_in(value) == field.made; });
}

// The first of the fields, and those after it that are parts of the same.
Fields parts_of_first(Fields fields, std::string_view name) {
  std::size_t size = 1;
  while (size < fields.size() && fields[size].name.starts_with(name) &&
         std::string_view(".[").find(fields[size].name[name.size()]) != std::string_view::npos) {
    ++size;
  }
  return fields.first(size);
}

// Of a list "n1 n3"; of a record "{node n1, term 2}" and of values by node "{n1:2, n3:1}", both
// without what is as it is made. `prefix`: how much of their names is the name of the whole.
std::string parts_text(Fields fields, std::size_t prefix, Value value) {
  if (fields.front().name.size() == prefix) {
    return text_of(fields.front(), fields.front().number_in(value));
  }
  const bool is_by_node = fields.front().name[prefix] == '[';
  const bool is_list = !is_by_node && fields.size() > 1 && fields[1].name[prefix] == '[';
  const std::uint64_t size = is_list ? fields.front().number_in(value) : fields.size();
  std::vector<std::string> texts;
  fields = fields.subspan(is_list ? 1 : 0);
  while (!fields.empty() && texts.size() < size) {
    const std::string_view name =
        fields.front().name.substr(0, fields.front().name.find_first_of(".[", prefix + 1));
    const Fields parts = parts_of_first(fields, name);
    const std::string text = parts_text(parts, name.size(), value);
    if (is_list) texts.push_back(text);
    if (!is_list && !is_as_made(parts, value)) {
      const std::string_view key = name.substr(prefix + 1);
      texts.push_back(is_by_node ? fmt::format("{}:{}", key.substr(0, key.find(']')), text)
                                 : fmt::format("{} {}", key, text));
    }
    fields = fields.subspan(parts.size());
  }
  return is_list ? fmt::format("{}", fmt::join(texts, " "))
                 : fmt::format("{{{}}}", fmt::join(texts, ", "));
}

// The member whose first part is there, after a space: nothing for any other, and where it is as it
// is made.
std::string member_text(Fields fields, std::size_t k, Value value) {
  const std::string_view member = fields[k].member;
  if (k > 0 && fields[k - 1].member == member) return "";
  const Fields parts = parts_of_first(fields.subspan(k), member);
  return is_as_made(parts, value) ? "" : fmt::format(" {} {}", member, text_of(fields, k, value));
}

// The members but the type, after a space each: " t1 n1>n2 granted".
std::string parameters(const Protocol& protocol, Value message) {
  const Envelope envelope = protocol.envelope(message);
  const Fields fields = protocol.message_fields();
  std::string text;
  for (std::size_t k = 0; k < fields.size(); ++k) {
    const FieldPlace& field = fields[k];
    const std::uint64_t number = field.number_in(message);
    if (!field.is_of(envelope.type) || field.name == "type" || field.name == "to") continue;
    if (!field.member.empty()) {
      text += member_text(fields, k, message);
      continue;
    }
    if (field.is_quiet && number == field.made) continue;
    if (field.kind == FieldKind::datum) {
      const OpaqueValues* const opaque = protocol.abilities().opaque_values;
      const std::string body = opaque == nullptr ? "" : opaque->body_text(number);
      if (!body.empty()) text += " " + body;
    } else if (field.name == "from") {
      text += " " + way_of(protocol, message);
    } else if (field.kind == FieldKind::term) {
      text += field.phrase.empty() ? fmt::format(" t{}", number)
                                   : fmt::format(" {} t{}", field.phrase, number);
    } else if (!field.words.empty()) {
      text += " " + text_of(field, number);
    } else {
      text += fmt::format(" {} {}", field.called(), text_of(field, number));
    }
  }
  return text;
}

}  // namespace

std::string text_of(Fields fields, std::size_t k, Value value) {
  const std::string_view member = fields[k].member;
  if (member.empty()) return text_of(fields[k], fields[k].number_in(value));
  const std::string text =
      parts_text(parts_of_first(fields.subspan(k), member), member.size(), value);
  return text.empty() ? "empty" : text;
}

std::string text_of_part(Fields fields, std::string_view name, Value value) {
  while (!fields.front().name.starts_with(name)) fields = fields.subspan(1);
  return parts_text(parts_of_first(fields, name), name.size(), value);
}

std::string way_of(const Protocol& protocol, Value message) {
  const Envelope envelope = protocol.envelope(message);
  const int service = protocol.service_of(envelope.type);
  if (service < 0) return fmt::format("n{}>n{}", envelope.from, envelope.to);
  return fmt::format("n{}>{}", envelope.from,
                     protocol.services()[static_cast<std::size_t>(service)].name);
}

std::string describe(const Protocol& protocol, Value message) {
  return std::string(protocol.types()[protocol.envelope(message).type]) +
         parameters(protocol, message);
}

std::string describe(std::string_view name, std::span<const FieldPlace> fields, Value value) {
  std::string text(name);
  for (std::size_t k = 0; k < fields.size(); ++k) {
    const FieldPlace& field = fields[k];
    const std::uint64_t number = field.number_in(value);
    if (field.is_hidden) continue;
    if (!field.member.empty()) {
      text += member_text(fields, k, value);
    } else if (field.kind == FieldKind::choice) {
      text += " " + text_of(field, number);
    } else if (field.kind == FieldKind::term && field.phrase.empty()) {
      text += fmt::format(" t{}", number);
    } else if (number != field.made) {
      const bool says_all = field.kind == FieldKind::flag && !field.words.empty();
      text += " ";
      if (!says_all) text += fmt::format("{} ", field.called());
      if (field.kind == FieldKind::term) text += "t";
      text += text_of(field, number);
    }
  }
  return text;
}

std::string describe(const Protocol& protocol, ServerId i, Value node) {
  return describe(fmt::format("n{}", i), protocol.node_fields(), node);
}

namespace {

constexpr std::string_view type_mark = ", type ";

bool tears_several_types(const Protocol& protocol) {
  int count = 0;
  for (unsigned type = 0; type < protocol.types().size(); ++type) count += protocol.tears(type);
  return count > 1;
}

}  // namespace

std::string without_type(std::string action) {
  const std::size_t mark = action.rfind(type_mark);
  const bool ends_so = mark != std::string::npos &&
                       action.find_first_of(" \"", mark + type_mark.size()) == std::string::npos;
  return ends_so ? action.erase(mark) + ")" : action;
}

bool is_same_action(const std::string& one, const std::string& other) {
  return one == other || one == without_type(other) || without_type(one) == other;
}

std::string describe(const Machine& machine, const Action& action) {
  const ActionKinds& kinds = machine.kinds();
  const int servers = machine.bounds().servers;
  const std::string& name = kinds.names.at(action.kind);
  if (kinds.is_delivery(action.kind)) {
    const Protocol& protocol = machine.protocol();
    std::string text = parameters(protocol, action.message);
    if (action.kind >= kinds.torn &&
        (protocol.has_opaque_values() || tears_several_types(protocol))) {
      text +=
          fmt::format("{}{}", type_mark, protocol.types()[protocol.envelope(action.message).type]);
    }
    return fmt::format("{}({})", name, text.substr(1));
  }
  if (action.kind == kinds.partition) {
    const bool heals = action.links.is_empty();
    return fmt::format("{}({})", name, heals ? "healed" : groups_text(action.links, servers));
  }
  if (action.kind == kinds.cut_link || action.kind == kinds.heal_link) {
    return fmt::format("{}({})", name, links_text(action.links, servers));
  }
  const InputText* const common = machine.common_input(action);
  if (common == nullptr && action.peer != no_server) {
    return fmt::format("{}(n{} n{})", name, action.server, action.peer);
  }
  const bool has_amount = common == nullptr && kinds.is_input(action.kind) &&
                          machine.protocol().inputs()[kinds.input_of(action.kind)].amounts > 0;
  if (has_amount) return fmt::format("{}(n{} {})", name, action.server, action.amount);
  if (common == nullptr) return fmt::format("{}(n{})", name, action.server);
  std::string chosen;
  for (ServerId i = 1; i <= servers; ++i) {
    if (action.chosen.contains(i)) chosen += fmt::format("n{} ", i);
  }
  return fmt::format("{}({})", name, chosen.empty() ? "" : chosen.append(common->chosen));
}

std::string describe_for_report(const Machine& machine, const Action& action) {
  std::string text = describe(machine, action);
  const OpaqueValues* const opaque = machine.protocol().abilities().opaque_values;
  if (opaque == nullptr || !machine.kinds().is_delivery(action.kind)) return text;
  const std::uint64_t body = machine.protocol().message_fields().back().number_in(action.message);
  const std::string whole = opaque->body_text(body);
  const std::string shown = opaque->shown_body_text(body);
  if (whole.empty()) return text;
  return text.replace(text.rfind(" " + whole), whole.size() + 1, shown.empty() ? "" : " " + shown);
}

const FieldPlace* first_difference(std::span<const FieldPlace> fields, Value one, Value other) {
  const auto found = std::ranges::find_if(fields, [&](const FieldPlace& field) {
    return field.number_in(one) != field.number_in(other);
  });
  return found == fields.end() ? nullptr : &*found;
}

std::string describe_turn(const Protocol& protocol, ServerId i, Value node, const Event& event,
                          const FieldPlace* member) {
  std::string what = event.kind == Event::Kind::crash ? "Crash" : "Restart";
  if (event.kind == Event::Kind::input) what = protocol.inputs()[event.number].name;
  if (event.kind == Event::Kind::delivery) what = describe(protocol, event.message);
  std::vector<std::string> places;
  std::string_view name;
  if (member != nullptr) {
    name = member->member.empty() ? member->name : member->member;
    places.push_back(fmt::format("member {}", name));
  }
  if (std::string line = protocol.line_of(i, node, event, name); !line.empty()) {
    places.push_back(std::move(line));
  }
  const std::string where = places.empty() ? "" : fmt::format(" ({})", fmt::join(places, ", "));
  return fmt::format("{} at {}{}", what, describe(protocol, i, node), where);
}

std::string describe(const Machine& machine, const World& world) {
  const Protocol& protocol = machine.protocol();
  const Bounds& bounds = machine.bounds();
  std::vector<std::string> parts;
  for (ServerId i = 1; i <= bounds.servers; ++i) {
    parts.push_back(describe(protocol, i, world.node[static_cast<std::size_t>(i)]));
  }
  for (std::size_t k = 0; k < protocol.services().size(); ++k) {
    const ServiceText& service = protocol.services()[k];
    parts.push_back(describe(service.name, service.fields, world.service[k]));
  }
  for (std::size_t k = 0; k < protocol.sights().size(); ++k) {
    if (((world.seen >> k) & 1U) != 0) parts.emplace_back(protocol.sights()[k]);
  }
  for (const Value mark : world.marks) {
    parts.push_back(describe(protocol.mark_name(), protocol.mark_fields(), mark));
  }
  if (!world.cut.is_empty()) {
    parts.push_back("cut " + describe(world.cut, bounds.cut, bounds.servers));
  }
  for (const Value message : world.messages) {
    parts.push_back(describe(protocol, message));
  }
  return fmt::format("{}", fmt::join(parts, "; "));
}

namespace {

using Changes = std::vector<Change>;

void add(Changes& changes, std::string what, std::string before, std::string after,
         bool is_about_up = false) {
  if (before == after) return;
  changes.push_back({std::move(what), std::move(before), std::move(after), is_about_up});
}

void add_fields(std::string_view name, std::span<const FieldPlace> fields, Value before,
                Value after, Changes& changes) {
  const std::size_t known = changes.size();
  for (std::size_t k = 0; k < fields.size(); ++k) {
    const std::string_view member = fields[k].member;
    if (!member.empty() && k > 0 && fields[k - 1].member == member)
      continue;  // told with the first
    if (fields[k].is_hidden) {
      if (changes.size() > known || before == after) continue;  // else it is the only change
      changes.push_back({fmt::format("the private state of {}", name), "one", "another"});
    } else if (is_named_by_its_words(fields[k])) {
      const auto truth = [&](Value value) { return fields[k].number_in(value) != 0; };
      add(changes, fmt::format("the flag {} of {}", fields[k].name, name),
          fmt::to_string(truth(before)), fmt::to_string(truth(after)));
    } else {
      const std::string_view called = member.empty() ? fields[k].called() : member;
      const bool is_about_up = called == "up";
      add(changes,
          is_about_up ? fmt::format("whether {} is up", name)
                      : fmt::format("the {} of {}", called, name),
          text_of(fields, k, before), text_of(fields, k, after), is_about_up);
    }
  }
}

ServerSet recorded(const World& world, unsigned what) {
  ServerSet nodes;
  for (ServerId i = 1; i <= servers_max; ++i) {
    if (((world.records[static_cast<std::size_t>(i)] >> what) & 1U) != 0) nodes.insert(i);
  }
  return nodes;
}

// In the order of messages: those that went and those that came.
void add_messages(const Protocol& protocol, const std::vector<Value>& before,
                  const std::vector<Value>& after, Changes& changes) {
  std::vector<Value> changed;
  std::set_symmetric_difference(before.begin(), before.end(), after.begin(), after.end(),
                                std::back_inserter(changed));
  for (const Value message : changed) {
    const bool is_new = std::binary_search(after.begin(), after.end(), message);
    add(changes, describe(protocol, message), is_new ? "not in flight" : "in flight",
        is_new ? "in flight" : "not in flight");
  }
}

// Of links that are queues, as a whole. (What is on its way to a service is in no queue.)
void add_queues(const Protocol& protocol, int servers, const World& before, const World& after,
                Changes& changes) {
  const auto content = [&](const World& world, ServerId from, ServerId to) {
    std::vector<std::string> texts;
    for (const Value message : world.messages) {
      const Envelope envelope = protocol.envelope(message);
      if (envelope.from == from && envelope.to == to) texts.push_back(describe(protocol, message));
    }
    return texts.empty() ? std::string("empty") : fmt::format("{}", fmt::join(texts, ", "));
  };
  for (const auto& [from, to] : all_links(servers)) {
    add(changes, fmt::format("the queue n{}>n{}", from, to), content(before, from, to),
        content(after, from, to));
  }
}

}  // namespace

bool is_named_by_its_words(const FieldPlace& field) {
  return field.kind == FieldKind::flag && field.member.empty() && field.words.size() == 2 &&
         field.words[1] == field.name && field.words[0] == fmt::format("not {}", field.name);
}

std::vector<Change> changes_between(const Machine& machine, const World& before,
                                    const World& after) {
  const Bounds& bounds = machine.bounds();
  const Protocol& protocol = machine.protocol();
  Changes changes;
  for (ServerId i = 1; i <= bounds.servers; ++i) {
    const auto at = static_cast<std::size_t>(i);
    add_fields(fmt::format("n{}", i), protocol.node_fields(), before.node[at], after.node[at],
               changes);
  }
  for (std::size_t k = 0; k < protocol.services().size(); ++k) {
    const ServiceText& service = protocol.services()[k];
    add_fields(fmt::format("the {}", service.name), service.fields, before.service[k],
               after.service[k], changes);
  }
  for (unsigned k = 0; k < protocol.records(); ++k) {
    add(changes, fmt::format("who was {}", protocol.record_text(k)), names_in(recorded(before, k)),
        names_in(recorded(after, k)));
  }
  for (std::size_t k = 0; k < protocol.sights().size(); ++k) {
    const auto is_seen = [&](const World& world) { return ((world.seen >> k) & 1U) != 0; };
    add(changes, fmt::format("whether ever {}", protocol.sights()[k]),
        is_seen(before) ? "yes" : "no", is_seen(after) ? "yes" : "no");
  }
  std::vector<Value> marks;
  std::set_difference(after.marks.begin(), after.marks.end(), before.marks.begin(),
                      before.marks.end(), std::back_inserter(marks));
  for (const Value mark : marks) {
    add(changes, "whether ever " + describe(protocol.mark_name(), protocol.mark_fields(), mark),
        "no", "yes");
  }
  if (before.cut != after.cut) {
    changes.push_back({"the failed links", describe(before.cut, bounds.cut, bounds.servers),
                       describe(after.cut, bounds.cut, bounds.servers)});
  }
  add(changes, "the number of crashes", std::to_string(before.crashes),
      std::to_string(after.crashes));
  add(changes, "the number of cuts", std::to_string(before.cuts), std::to_string(after.cuts));
  for (std::size_t k = 0; k < bounds.max_inputs.size(); ++k) {
    add(changes, "the number of " + budget_text(bounds.max_inputs[k].first),
        std::to_string(before.spent[k]), std::to_string(after.spent[k]));
  }
  if (!bounds.has_queues()) {
    add_messages(protocol, before.messages, after.messages, changes);
    return changes;
  }
  add_queues(protocol, bounds.servers, before, after, changes);
  const auto posts = [&](const World& world) {
    std::vector<Value> all = world.messages;
    std::erase_if(all,
                  [&](Value one) { return protocol.service_of(protocol.envelope(one).type) < 0; });
    return all;
  };
  add_messages(protocol, posts(before), posts(after), changes);
  return changes;
}

}  // namespace scrutineer::kit
