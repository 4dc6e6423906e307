#include "model/lua/scripted_protocol.h"

#include <bit>

#include <fmt/format.h>

#include "model/kit/condition.h"
#include "model/kit/texts.h"
#include "model/lua/declarations.h"
#include "model/user_text.h"

namespace scrutineer::script {
namespace {

// What is in front of the members that a file gives to messages.
constexpr std::size_t envelope_size = 3;

void push_numbers(lua_State* state, std::span<const kit::FieldPlace> places, kit::Value value) {
  lua_createtable(state, static_cast<int>(places.size()), 0);
  lua_Integer place = 0;
  for (const kit::FieldPlace& field : places) {
    lua_pushinteger(state, static_cast<lua_Integer>(field.number_in(value)));
    lua_rawseti(state, -2, ++place);
  }
}

// The member at a place of the table on the top of the stack; as it is made if there is none.
std::uint64_t number_at(lua_State* state, const kit::FieldPlace& field, lua_Integer place) {
  const bool is_there = lua_rawgeti(state, -1, place) == LUA_TNUMBER;
  const auto number = static_cast<std::uint64_t>(lua_tointeger(state, -1));
  lua_pop(state, 1);
  return is_there ? number : field.made;
}

// The struct whose members are in the table on the top of the stack.
kit::Value packed(lua_State* state, std::span<const kit::FieldPlace> places) {
  kit::Value value = 0;
  lua_Integer place = 0;
  for (const kit::FieldPlace& field : places) {
    value |= (number_at(state, field, ++place) ^ field.made) << field.shift;
  }
  return value;
}

}  // namespace

std::vector<kit::FieldPlace> places_of(std::string_view whose,
                                       const std::vector<kit::FieldText>& fields,
                                       const kit::Extent& extent, const std::string& file) {
  std::vector<kit::FieldPlace> places;
  unsigned bits = 0;
  for (const kit::FieldText& field : fields) {
    kit::FieldPlace& place = places.emplace_back();
    static_cast<kit::FieldText&>(place) = field;
    place.limit = field.greatest(extent);
    place.made = field.name == "up" ? 1 : 0;
    bits += static_cast<unsigned>(std::bit_width(place.limit));
  }
  if (bits > 64) {
    throw kit::RuleFault(fmt::format(
        "{}: {} needs {} bits; accepted: 64, so fewer or smaller members", file, whose, bits));
  }
  for (kit::FieldPlace& place : places) {
    place.shift = bits -= static_cast<unsigned>(std::bit_width(place.limit));
  }
  return places;
}

ScriptedProtocol::ScriptedProtocol(const std::shared_ptr<const Script>& script,
                                   const Configuration& configuration)
    : extent_(extent_of(configuration)),
      interpreter_(script, configuration),
      said_(declarations_of(interpreter_)),
      node_(places_of("a node", said_.node, extent_, script->places.file)),
      message_(places_of("a message", said_.message, extent_, script->places.file)) {
  // As texts show them: terms first, then who writes to whom.
  shown_ = {message_.front()};
  for (const bool is_term : {true, false}) {
    for (const kit::FieldPlace& field : std::span(message_).subspan(1)) {
      const bool is_own_term = field.kind == kit::FieldKind::term && field.member.empty();
      if (is_own_term == is_term) shown_.push_back(field);
    }
  }
  for (const Declarations::Service& service : said_.services) {
    service_fields_.push_back(
        places_of(service.name, service.fields, extent_, script->places.file));
  }
  if (service_fields_.size() > kit::services_max) {
    throw kit::RuleFault(fmt::format("{}: it has {} services; accepted: {}", script->places.file,
                                     service_fields_.size(), kit::services_max));
  }
  for (std::size_t k = 0; k < service_fields_.size(); ++k) {
    services_.push_back({said_.services[k].name, service_fields_[k]});
  }
  for (const Site& site : script->rewritten.sites) {
    site_names_.push_back(fmt::format("line {}", site.line));
  }
}

unsigned ScriptedProtocol::records() const {
  return said_.history.empty() ? 0 : static_cast<unsigned>(extent_.terms);
}
std::string ScriptedProtocol::record_text(unsigned k) const {
  return fmt::format("{} in term {}", said_.history, k + 1);
}

kit::Envelope ScriptedProtocol::envelope(kit::Value message) const {
  return {static_cast<unsigned>(message_[0].number_in(message)),
          static_cast<ServerId>(message_[1].number_in(message)),
          static_cast<ServerId>(message_[2].number_in(message))};
}

kit::Outcome ScriptedProtocol::turn(ServerId me, kit::Value node, const kit::Event& event,
                                    kit::TurnNotes* notes) const {
  kit::Outcome outcome;
  outcome.service = event.service;
  const bool is_input = event.kind == kit::Event::Kind::input;
  if (is_input && said_.inputs[event.number].is_common && !is_up(node)) {  // it takes no part
    outcome.is_possible = !event.chosen.is_me;
    outcome.node = node;
    outcome.is_wanted = false;
    return outcome;
  }
  outcome.is_possible = is_up(node) != (event.kind == kit::Event::Kind::restart);
  if (!outcome.is_possible) return outcome;
  if (event.kind == kit::Event::Kind::restart) {
    outcome.node = node ^ kit::Value{1} << node_.back().shift;
    return outcome;
  }
  if (notes != nullptr) return run(me, node, event, notes);
  const Asked asked{me, node, event};
  {
    const std::shared_lock lock(knowing_);
    const auto found = known_.find(asked);
    if (found != known_.end()) return found->second;
  }
  outcome = run(me, node, event, nullptr);
  constexpr std::size_t known_max = 300'000;  // some hundred megabytes
  const std::unique_lock lock(knowing_);
  if (known_.size() < known_max) known_.emplace(asked, outcome);
  return outcome;
}

kit::Outcome ScriptedProtocol::run(ServerId me, kit::Value node, const kit::Event& event,
                                   kit::TurnNotes* notes) const {
  const std::unique_lock lock(running_);
  lua_State* const state = interpreter_.state();
  interpreter_.push("begin_notes");
  lua_pushboolean(state, notes != nullptr ? 1 : 0);
  (void)interpreter_.call(1, 0);
  kit::Outcome outcome;
  const std::vector<kit::FieldPlace>* const service = service_in(event);
  if (service == nullptr) {
    lua_pushnil(state);
  } else {
    push_numbers(state, *service, event.service);
  }
  push_numbers(state, node_, node);  // the node as the handler will leave it
  try {
    outcome.is_possible = run_handler(me, event);
  } catch (const kit::RuleFault& fault) {
    lua_settop(state, 1);
    throw kit::RuleFault(fmt::format("{} ({})", fault.what(), told(me, node, event)));
  }
  if (outcome.is_possible) read_outcome(outcome);
  const bool is_input = event.kind == kit::Event::Kind::input;
  if (!is_input || !said_.inputs[event.number].is_common) outcome.is_wanted = true;
  if (event.kind == kit::Event::Kind::crash) outcome.node ^= kit::Value{1} << node_.back().shift;
  lua_pop(state, 1);
  outcome.service = service == nullptr ? event.service : packed(state, *service);
  lua_pop(state, 1);
  if (notes == nullptr) return outcome;
  read_notes(*notes);
  if (!is_input || !said_.inputs[event.number].is_common) return outcome;
  for (std::vector<kit::Condition>* const list : {&notes->needs, &notes->wants}) {
    for (kit::Condition& one : *list) {  // which stand side by side with those of other nodes
      one.text = fmt::format("n{}: {}", me, one.text);
      one.denial = fmt::format("n{}: {}", me, one.denial);
    }
  }
  return outcome;
}

const std::vector<kit::FieldPlace>* ScriptedProtocol::service_in(const kit::Event& event) const {
  if (event.kind != kit::Event::Kind::input) return nullptr;
  const int service = said_.inputs[event.number].service;
  return service < 0 ? nullptr : &service_fields_[static_cast<std::size_t>(service)];
}

// Leaves the tables of the service and of the node on the top of the stack, and above them, if the
// event is possible, what became history.
bool ScriptedProtocol::run_handler(ServerId me, const kit::Event& event) const {
  lua_State* const state = interpreter_.state();
  const int node = lua_gettop(state);
  const bool is_input = event.kind == kit::Event::Kind::input;
  if (is_input) {
    interpreter_.push("take_input");
    lua_pushinteger(state, event.number + 1);
  } else {
    interpreter_.push(event.kind == kit::Event::Kind::crash ? "take_crash" : "take_message");
  }
  lua_pushinteger(state, me);
  lua_pushvalue(state, node);
  if (is_input) {
    lua_pushinteger(state, event.peer);
    lua_pushboolean(state, event.chosen.is_me ? 1 : 0);
    lua_pushvalue(state, node - 1);
  }
  if (event.kind == kit::Event::Kind::delivery) {
    push_numbers(state, message_, event.message);
    lua_pushboolean(state, event.hears ? 1 : 0);
  }
  return interpreter_.call(lua_gettop(state) - node - 1, 1);
}

void ScriptedProtocol::read_outcome(kit::Outcome& outcome) const {
  lua_State* const state = interpreter_.state();
  outcome.records = static_cast<std::uint32_t>(lua_tointeger(state, -1));
  lua_pop(state, 1);
  outcome.node = packed(state, node_);
  interpreter_.push("is_wanted");
  outcome.is_wanted = lua_toboolean(state, -1) != 0;
  lua_pop(state, 1);
  interpreter_.push("sent");
  for (lua_Integer k = 1; lua_rawgeti(state, -1, k) == LUA_TTABLE; ++k) {
    outcome.sent.push_back(pack_sent());
    lua_pop(state, 1);
  }
  lua_pop(state, 2);
}

// A message is {type, from, to, {its members}}.
kit::Value ScriptedProtocol::pack_sent() const {
  lua_State* const state = interpreter_.state();
  kit::Value message = 0;
  for (std::size_t k = 0; k < envelope_size; ++k) {
    message |= number_at(state, message_[k], static_cast<lua_Integer>(k) + 1) << message_[k].shift;
  }
  lua_rawgeti(state, -1, envelope_size + 1);
  for (std::size_t k = envelope_size; k < message_.size(); ++k) {
    const auto place = static_cast<lua_Integer>(k - envelope_size) + 1;
    message |= number_at(state, message_[k], place) << message_[k].shift;
  }
  lua_pop(state, 1);
  return message;
}

// A list of {site, {{text, denial, holds}, ...}}; site 0 is what the event needs, -1 what it wants.
void ScriptedProtocol::read_notes(kit::TurnNotes& notes) const {
  lua_State* const state = interpreter_.state();
  const auto text_at = [&](lua_Integer place) {
    lua_rawgeti(state, -1, place);
    std::string text = printable(lua_tostring(state, -1));
    lua_pop(state, 1);
    return text;
  };
  interpreter_.push("notes");
  for (lua_Integer k = 1; lua_rawgeti(state, -1, k) == LUA_TTABLE; ++k) {
    lua_rawgeti(state, -1, 1);
    const auto site = lua_tointeger(state, -1);
    lua_pop(state, 1);
    std::vector<kit::Condition> conditions;
    lua_rawgeti(state, -1, 2);
    for (lua_Integer j = 1; lua_rawgeti(state, -1, j) == LUA_TTABLE; ++j) {
      kit::Condition& one = conditions.emplace_back();
      one.text = text_at(1);
      one.denial = text_at(2);
      lua_rawgeti(state, -1, 3);
      one.holds = lua_toboolean(state, -1) != 0;
      lua_pop(state, 1);
      if (lua_rawgeti(state, -1, 4) == LUA_TSTRING) one.setting = "max_term";  // the only one
      lua_pop(state, 2);
    }
    lua_pop(state, 3);
    if (site <= 0) {
      std::vector<kit::Condition>& list = site == 0 ? notes.needs : notes.wants;
      list.insert(list.end(), conditions.begin(), conditions.end());
      continue;
    }
    const auto place = static_cast<std::size_t>(site) - 1;
    notes.decisions.push_back({site_names_[place],
                               fmt::format("{}: {}", site_names_[place],
                                           interpreter_.script().rewritten.sites[place].text),
                               std::move(conditions)});
  }
  lua_pop(state, 2);
}

std::string ScriptedProtocol::told(ServerId me, kit::Value node, const kit::Event& event) const {
  const std::string where = kit::describe(*this, me, node);
  if (event.kind == kit::Event::Kind::delivery) {
    return fmt::format("{}, which receives {}", where, kit::describe(*this, event.message));
  }
  return fmt::format(
      "{}, {}", where,
      event.kind == kit::Event::Kind::crash ? "which crashes" : said_.inputs[event.number].name);
}

int ScriptedProtocol::signal(kit::Value node) const {
  const std::unique_lock lock(running_);
  const auto [place, is_new] = signals_.emplace(node, 0);
  if (!is_new) return place->second;
  lua_State* const state = interpreter_.state();
  interpreter_.push("signal");
  lua_pushinteger(state, 0);
  push_numbers(state, node_, node);
  if (interpreter_.call(2, 1)) {
    place->second = static_cast<int>(lua_tointeger(state, -1));
    lua_pop(state, 1);
  }
  return place->second;
}

kit::Heed ScriptedProtocol::heeds(ServerId me, kit::Value node) const {
  const std::unique_lock lock(running_);
  const auto [place, is_new] = heeds_.emplace(std::pair(me, node), kit::Heed{});
  if (!is_new) return place->second;
  lua_State* const state = interpreter_.state();
  interpreter_.push("heeds");
  lua_pushinteger(state, me);
  push_numbers(state, node_, node);
  if (interpreter_.call(2, 2)) {
    place->second = {static_cast<int>(lua_tointeger(state, -2)),
                     ServerSet::from_mask(static_cast<std::uint64_t>(lua_tointeger(state, -1)))};
    lua_pop(state, 2);
  }
  return place->second;
}

}  // namespace scrutineer::script
