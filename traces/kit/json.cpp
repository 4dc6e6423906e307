// States and actions of any protocol of the kit as JSON, by the lists of its members, and read
// back.
#include <algorithm>

#include <fmt/format.h>

#include "model/kit/actions.h"
#include "traces/json/fields.h"
#include "traces/kit/phrases.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::served {
namespace {

// Of an action that all nodes take together.
constexpr kit::FieldText chosen_field{"chosen", kit::FieldKind::servers};

void add_members(std::span<const kit::FieldPlace> fields, kit::Value value, Json& json) {
  std::uint64_t type = 0;
  for (const kit::FieldPlace& field : fields) {
    if (field.name == "type") type = field.number_in(value);
  }
  for (const kit::FieldPlace& field : fields) {
    if (!field.is_of(static_cast<unsigned>(type))) continue;
    json[std::string(field.name)] = number_json(field, field.number_in(value));
  }
}

// The place of a name in the list, or that of its synonym.
std::size_t read_name(const JsonPlace& place, std::span<const std::string_view> names,
                      const Settings& settings) {
  const std::string_view other =
      place.is_string() ? settings.rulebook->phrases.synonym_of(kit::lower(place.string())) : "";
  for (std::size_t k = 0; k < names.size() && !other.empty(); ++k) {
    if (kit::lower(names[k]) == other) return k;
  }
  return place.choice(names);
}

kit::Value read_members(std::span<const kit::FieldPlace> fields, const JsonPlace& place,
                        const Settings& settings, std::vector<std::string_view> others) {
  const kit::Extent extent = extent_of(settings);
  kit::ValueEditor editor;
  std::uint64_t type = 0;
  for (const kit::FieldPlace& field : fields) {
    if (!field.is_of(static_cast<unsigned>(type))) continue;
    const bool is_type = field.name == "type";  // the first of a message's members
    const JsonPlace member = place.member(field.name);
    const std::uint64_t number = is_type && field.kind == kit::FieldKind::choice
                                     ? read_name(member, field.words_in(extent), settings)
                                     : read_number(member, field, *settings.rules);
    if (is_type) type = number;
    editor.set(field, number);
    others.push_back(field.name);
  }
  place.allow_members(others);
  return editor.value();
}

Json links_json(const kit::LinkSet& links, int servers) {
  Json json = Json::array();
  for (const auto& [from, to] : kit::all_links(servers)) {
    if (links.contains(from, to)) json.push_back(Json::array({from, to}));
  }
  return json;
}

kit::LinkSet read_links(const JsonPlace& place, int servers) {
  constexpr std::string_view pair = "two different servers [from, to]";
  kit::LinkSet links;
  place.for_each_sorted("an array of links [from, to]", [&](const JsonPlace& element) {
    if (element.size(pair) != 2) element.reject(pair);
    const ServerId from = element.element(0).integer(1, servers);
    const ServerId to = element.element(1).integer(1, servers);
    if (from == to) element.reject(pair);
    links.insert(from, to);
    return std::pair{from, to};
  });
  return links;
}

Json message_json(const kit::Protocol& protocol, kit::Value message) {
  Json json = Json::object();
  add_members(protocol.message_fields(), message, json);
  return json;
}

kit::Value read_message(const JsonPlace& place, const Settings& settings) {
  return read_members(settings.machine->protocol().message_fields(), place, settings, {});
}

// Who each thing happened to that is recorded: there is one a term.
Json records_json(const State& state, const kit::Protocol& protocol) {
  Json json = Json::array();
  for (unsigned k = 0; k < protocol.records(); ++k) {
    Json servers = Json::array();
    for (ServerId i = 1; i <= protocol.servers(); ++i) {
      if (((state.records[at(i)] >> k) & 1U) != 0) servers.push_back(i);
    }
    json.push_back({{"term", protocol.term_of_record(k)}, {"servers", std::move(servers)}});
  }
  return json;
}

void read_records(const JsonPlace& place, const kit::Protocol& protocol, State& state) {
  const std::string accepted = fmt::format("an array of {}, one a term", protocol.records());
  if (place.size(accepted) != protocol.records()) place.reject(accepted);
  for (unsigned k = 0; k < protocol.records(); ++k) {
    const JsonPlace record = place.element(k);
    record.allow_members(std::vector<std::string_view>{"term", "servers"});
    const int term = protocol.term_of_record(k);
    (void)record.member("term").integer(term, term);
    record.member("servers").for_each_sorted("an array of servers", [&](const JsonPlace& element) {
      const ServerId i = element.integer(1, protocol.servers());
      state.records[at(i)] |= 1U << k;
      return i;
    });
  }
}

void read_spent(const JsonPlace& place, const kit::Bounds& bounds, State& state) {
  std::vector<std::string_view> names;
  for (const auto& [name, most] : bounds.max_inputs) {
    state.spent.at(names.size()) = static_cast<std::uint8_t>(place.member(name).integer(0, most));
    names.push_back(name);
  }
  if (!names.empty()) place.allow_members(names);
}

Json marks_json(const State& state, const kit::Protocol& protocol) {
  Json json = Json::array();
  for (const kit::Value mark : state.marks) {
    json.push_back(Json::object());
    add_members(protocol.mark_fields(), mark, json.back());
  }
  return json;
}

}  // namespace

Json state_json(const State& state, const Settings& settings) {
  const kit::Protocol& protocol = settings.machine->protocol();
  const int servers = settings.machine->bounds().servers;
  Json json = Json::object();
  json["servers"] = Json::array();
  for (ServerId i = 1; i <= servers; ++i) {
    json["servers"].push_back({{"id", i}});
    add_members(protocol.node_fields(), state.node[at(i)], json["servers"].back());
  }
  if (!protocol.services().empty()) json["services"] = Json::object();
  for (std::size_t k = 0; k < protocol.services().size(); ++k) {
    const kit::ServiceText& service = protocol.services()[k];
    Json& told = json["services"][std::string(service.name)] = Json::object();
    add_members(service.fields, state.service[k], told);
  }
  json["messages"] = Json::array();
  for (const kit::Value message : state.messages) {
    json["messages"].push_back(message_json(protocol, message));
  }
  json["cut"] = links_json(state.cut, servers);
  json["crashes"] = state.crashes;
  json["cuts"] = state.cuts;
  const auto& budgets = settings.machine->bounds().max_inputs;
  for (std::size_t k = 0; k < budgets.size(); ++k)
    json["inputs"][budgets[k].first] = state.spent[k];
  if (protocol.records() > 0) {
    json[std::string(protocol.record_name())] = records_json(state, protocol);
  }
  if (!protocol.mark_fields().empty()) {
    json[std::string(protocol.mark_name())] = marks_json(state, protocol);
  }
  for (std::size_t k = 0; k < protocol.sights().size(); ++k) {
    json["seen"][std::string(protocol.sights()[k])] = ((state.seen >> k) & 1U) != 0;
  }
  return json;
}

State read_state(const JsonPlace& place, const Settings& settings) {
  std::vector<std::string_view> members = {"servers", "messages", "cut", "crashes", "cuts"};
  const std::span<const kit::ServiceText> services = settings.rules->services();
  if (!services.empty()) members.emplace_back("services");
  if (!settings.rules->sights().empty()) members.emplace_back("seen");
  const bool has_records = settings.rules->records() > 0;
  const bool has_marks = !settings.rules->mark_fields().empty();
  if (has_records) members.push_back(settings.rules->record_name());
  if (has_marks) members.push_back(settings.rules->mark_name());
  const kit::Bounds& bounds = settings.machine->bounds();
  if (!bounds.max_inputs.empty()) members.emplace_back("inputs");
  place.allow_members(members);
  const JsonPlace servers = place.member("servers");
  const std::string accepted = fmt::format("an array of {}, one a server", bounds.servers);
  if (servers.size(accepted) != static_cast<std::size_t>(bounds.servers)) servers.reject(accepted);
  State state;
  read_spent(place.member("inputs"), bounds, state);
  for (ServerId i = 1; i <= bounds.servers; ++i) {
    const JsonPlace one = servers.element(at(i) - 1);
    (void)one.member("id").integer(i, i);
    state.node[at(i)] =
        read_members(settings.machine->protocol().node_fields(), one, settings, {"id"});
  }
  std::vector<std::string_view> names;
  for (std::size_t k = 0; k < services.size(); ++k) {
    names.push_back(services[k].name);
    state.service[k] = read_members(
        services[k].fields, place.member("services").member(services[k].name), settings, {});
  }
  if (!services.empty()) place.member("services").allow_members(names);
  const std::span<const std::string_view> sights = settings.rules->sights();
  for (std::size_t k = 0; k < sights.size(); ++k) {
    const bool is_seen = place.member("seen").member(sights[k]).boolean();
    state.seen = static_cast<std::uint8_t>(state.seen | (is_seen ? 1U : 0U) << k);
  }
  if (!sights.empty()) place.member("seen").allow_members(sights);
  for_each_message(place.member("messages"), bounds.network, [&](const JsonPlace& element) {
    state.messages.push_back(read_message(element, settings));
    return state.messages.back();
  });
  if (has_records) {
    read_records(place.member(settings.rules->record_name()), *settings.rules, state);
  }
  if (has_marks) {
    place.member(settings.rules->mark_name())
        .for_each_sorted("an array of what happened", [&](const JsonPlace& element) {
          state.marks.push_back(read_members(settings.rules->mark_fields(), element, settings, {}));
          return state.marks.back();
        });
  }
  state.cut = read_links(place.member("cut"), bounds.servers);
  const auto count = [&](std::string_view name, int max) {
    return static_cast<std::uint8_t>(place.member(name).integer(0, max));
  };
  state.crashes = count("crashes", bounds.max_crashes);
  state.cuts = count("cuts", bounds.max_cuts);
  return state;
}

Json action_json(const Action& action, const Settings& settings) {
  const kit::Machine& machine = *settings.machine;
  const kit::ActionKinds& kinds = machine.kinds();
  Json json = {{"name", kinds.names.at(action.kind)}, {"text", describe(action, settings)}};
  if (kinds.is_delivery(action.kind)) {
    json["message"] = message_json(machine.protocol(), action.message);
  } else if (kinds.is_of_links(action.kind)) {
    json["links"] = links_json(action.links, machine.bounds().servers);
  } else if (machine.common_input(action) != nullptr) {
    json["chosen"] = number_json(chosen_field, action.chosen.mask());
  } else {
    json["server"] = action.server;
    if (action.peer != no_server) json["peer"] = action.peer;
    const bool has_amount = kinds.is_input(action.kind) &&
                            settings.rules->inputs()[kinds.input_of(action.kind)].amounts > 0;
    if (has_amount) json["amount"] = action.amount;
  }
  return json;
}

Action read_action(const JsonPlace& place, const Settings& settings) {
  const kit::Machine& machine = *settings.machine;
  const kit::ActionKinds& kinds = machine.kinds();
  Action action;
  action.kind = static_cast<unsigned>(read_name(place.member("name"), kinds.all_names(), settings));
  const bool is_common = machine.common_input(action) != nullptr;
  std::string_view parameter = is_common ? "chosen" : "server";
  if (kinds.is_delivery(action.kind)) parameter = "message";
  if (kinds.is_of_links(action.kind)) parameter = "links";
  kit::InputText input;
  if (kinds.is_input(action.kind)) input = settings.rules->inputs()[kinds.input_of(action.kind)];
  std::vector<std::string_view> members = {"name", "text", parameter};
  if (input.has_peer) members.emplace_back("peer");
  // One of two names for an input has a number, and the other one means 0.
  const bool is_synonym = place.member("name").string() != kinds.names[action.kind];
  const bool has_amount = is_synonym ? !place.member("amount").is_missing() : input.amounts > 0;
  if (has_amount) members.emplace_back("amount");
  place.allow_members(members);
  const JsonPlace value = place.member(parameter);
  if (parameter == "server") {
    action.server = value.integer(1, machine.bounds().servers);
    if (input.has_peer) action.peer = place.member("peer").integer(1, machine.bounds().servers);
    if (has_amount)
      action.amount = place.member("amount").integer(0, std::max(input.amounts - 1, 0));
  } else if (is_common) {
    action.chosen = ServerSet::from_mask(read_number(value, chosen_field, *settings.rules));
  } else if (parameter == "links") {
    action.links = read_links(value, machine.bounds().servers);
    if (action.kind != kinds.partition && value.size("") != 1) value.reject("one link");
  } else {
    action.message = read_message(value, settings);
    const unsigned type = machine.protocol().envelope(action.message).type;
    if (kinds.delivery_of(type) != action.kind && action.kind < kinds.torn) {
      value.member("type").reject(fmt::format("the message of {}", kinds.names[action.kind]));
    }
  }
  return action;
}

}  // namespace scrutineer::served
