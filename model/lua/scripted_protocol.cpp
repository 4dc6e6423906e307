#include "model/lua/scripted_protocol.h"

#include <fmt/format.h>

#include "model/kit/condition.h"
#include "model/kit/texts.h"
#include "model/kit/why.h"
#include "model/lua/declarations.h"
#include "model/user_text.h"

namespace scrutineer::script {
namespace {

// What is in front of the members that a file gives to messages.
constexpr std::size_t envelope_size = 3;

// The member at a place of the table on the top of the stack; as it is made if there is none.
std::uint64_t number_at(lua_State* state, const kit::FieldPlace& field, lua_Integer place) {
  const bool is_there = lua_rawgeti(state, -1, place) == LUA_TNUMBER;
  const auto number = static_cast<std::uint64_t>(lua_tointeger(state, -1));
  lua_pop(state, 1);
  return is_there ? number : field.made;
}

// The struct whose members are in the table on the top of the stack.
kit::Value packed(lua_State* state, std::span<const kit::FieldPlace> places) {
  kit::ValueEditor editor;
  lua_Integer place = 0;
  for (const kit::FieldPlace& field : places) editor.set(field, number_at(state, field, ++place));
  return editor.value();
}

// The members that the last handler read, and those that every handler knows.
kit::FieldSet members_read(const Interpreter& lua, std::span<const kit::FieldPlace> places) {
  kit::FieldSet read;
  lua_State* const state = lua.state();
  lua.push("turn");
  lua.push("read_in");
  for (const kit::FieldPlace& field : places) {
    lua_getfield(state, -1, std::string(field.member.empty() ? field.name : field.member).c_str());
    const bool is_envelope = field.kind == kit::FieldKind::peer || field.name == "type";
    if (is_envelope || lua_rawequal(state, -1, -3) != 0) read.insert(field);
    lua_pop(state, 1);
  }
  lua_pop(state, 2);
  return read;
}

}  // namespace

std::vector<kit::FieldPlace> places_of(const std::vector<kit::FieldText>& fields,
                                       const kit::Extent& extent) {
  std::vector<kit::FieldPlace> places;
  for (const kit::FieldText& field : fields) {
    kit::FieldPlace& place = places.emplace_back();
    static_cast<kit::FieldText&>(place) = field;
    place.limit = field.greatest(extent);
    place.made = field.name == "up" ? 1 : 0;
  }
  kit::lay_out(places);
  return places;
}

void push_numbers(lua_State* state, std::span<const kit::FieldPlace> places, kit::Value value) {
  lua_createtable(state, static_cast<int>(places.size()), 0);
  lua_Integer place = 0;
  for (const kit::FieldPlace& field : places) {
    lua_pushinteger(state, static_cast<lua_Integer>(field.number_in(value)));
    lua_rawseti(state, -2, ++place);
  }
}

void show_node(Interpreter& lua, std::size_t k, ServerId id, std::uint32_t records,
               std::span<const kit::FieldPlace> places, kit::Value node) {
  lua_State* const state = lua.state();
  lua.push("show_node");
  lua_pushinteger(state, static_cast<lua_Integer>(k) + 1);
  lua_pushinteger(state, id);
  lua_pushboolean(state, places.back().number_in(node) != 0 ? 1 : 0);
  lua_pushinteger(state, records);
  push_numbers(state, places, node);
  (void)lua.call(5, 0);
}

ScriptedProtocol::ScriptedProtocol(const std::shared_ptr<const Script>& script,
                                   const Configuration& configuration)
    : extent_(extent_of(configuration)),
      interpreters_(script, configuration),
      said_(declarations_of(*interpreters_.borrow())),
      node_(places_of(said_.node, extent_)),
      message_(places_of(said_.message, extent_)) {
  // As texts show them: terms first, then who writes to whom.
  shown_ = {message_.front()};
  for (const bool is_term : {true, false}) {
    for (const kit::FieldPlace& field : std::span(message_).subspan(1)) {
      const bool is_own_term = field.kind == kit::FieldKind::term && field.member.empty();
      if (is_own_term == is_term) shown_.push_back(field);
    }
  }
  for (const Declarations::Service& service : said_.services) {
    service_fields_.push_back(places_of(service.fields, extent_));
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
  for (const FreeName& one : script->rewritten.free_names) {
    if (one.name == "turn_of") term_period_ = extent_.servers;
  }
}

// It is remembered as a restart, for which no function runs.
kit::Outcome ScriptedProtocol::begin(ServerId node) const {
  return remembered_.turn(node, 0, {kit::Event::Kind::restart}, [&] {
    const InterpreterPool::Loan lua = interpreters_.borrow();
    lua_State* const state = lua->state();
    push_numbers(state, node_, 0);
    lua->push("take_start");
    lua_pushinteger(state, node);
    lua_pushvalue(state, -3);
    if (!lua->call(2, 1)) {
      throw kit::RuleFault(
          fmt::format("{}: `initially` gives n{} a term above {}; accepted: a higher max_term",
                      lua->script().places.file, node, extent_.terms));
    }
    kit::Outcome outcome;
    read_outcome(*lua, outcome);
    outcome.is_wanted = true;
    return outcome;
  });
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
  if (me == no_server) {
    outcome = own_turn(event);
    if (notes == nullptr) return outcome;
    const std::string_view name = services_[at(said_.inputs[event.number].service)].name;
    notes->wants.push_back(kit::told(fmt::format("{} changes", name),
                                     fmt::format("{} stays as it is", name), outcome.is_wanted));
    return outcome;
  }
  if (is_input && said_.inputs[event.number].is_common && !is_up(node)) {  // it takes no part
    outcome.is_possible = !event.chosen.is_me;
    outcome.node = node;
    outcome.is_wanted = false;
    return outcome;
  }
  outcome.is_possible = is_up(node) != (event.kind == kit::Event::Kind::restart);
  if (!outcome.is_possible) return outcome;
  if (event.kind == kit::Event::Kind::restart) {
    outcome.node = kit::ValueEditor(node).set(node_.back(), 1).value();
    return outcome;
  }
  const auto take = [&] {
    kit::Outcome taken = run(me, node, event, notes);
    if (!taken.is_possible || !is_input || !said_.inputs[event.number].is_common ||
        service_in(event).empty()) {
      return taken;
    }
    const kit::Outcome own = own_turn(event);
    if (own.is_possible && own.service == taken.service) return taken;
    throw kit::RuleFault(fmt::format(
        "{}: all nodes take {} together, so it changes {} once; accepted: a change that depends on "
        "neither `me` nor `late` ({})",
        interpreters_.borrow()->script().places.file, said_.inputs[event.number].name,
        services_[at(said_.inputs[event.number].service)].name, told(me, node, event)));
  };
  return notes != nullptr ? take() : remembered_.turn(me, node, event, take);
}

// What an input of all nodes does to its service. That is a use for the input, like `wants`.
kit::Outcome ScriptedProtocol::own_turn(const kit::Event& given) const {
  const kit::Event event{.kind = given.kind, .number = given.number, .service = given.service};
  return remembered_.turn(no_server, 0, event, [&] {
    const InterpreterPool::Loan lua = interpreters_.borrow();
    lua_State* const state = lua->state();
    lua_pushboolean(state, 0);
    lua_setfield(state, 1, "notes");
    push_numbers(state, service_in(event), event.service);
    lua->push("take_own_turn");
    lua_pushinteger(state, event.number + 1);
    push_numbers(state, node_, 0);
    lua_pushvalue(state, -4);
    kit::Outcome outcome;
    outcome.is_possible = lua->call(3, 0);
    if (outcome.is_possible) outcome.service = packed(state, service_in(event));
    outcome.is_wanted = outcome.service != event.service;
    return outcome;
  });
}

kit::Outcome ScriptedProtocol::run(ServerId me, kit::Value node, const kit::Event& event,
                                   kit::TurnNotes* notes) const {
  const InterpreterPool::Loan lua = interpreters_.borrow();
  lua_State* const state = lua->state();
  notes == nullptr ? lua_pushboolean(state, 0) : lua_newtable(state);
  lua_setfield(state, 1, "notes");
  kit::Outcome outcome;
  try {
    {
      const std::lock_guard lock(runaways_mutex_);
      if (const Runaway* known = runaway_like(me, node, event)) throw kit::RuleFault(known->fault);
    }
    outcome.is_possible = run_handler(*lua, me, node, event);
    note_terms_ahead(*lua);
  } catch (const kit::RuleFault& fault) {
    // Notes take memory too, so a turn with notes says nothing of a turn without.
    const std::lock_guard lock(runaways_mutex_);
    if (notes == nullptr && lua->has_run_away() && runaway_like(me, node, event) == nullptr) {
      runaways_.push_back({members_read(*lua, node_), members_read(*lua, message_),
                           members_read(*lua, service_in(event)), me, node, event, fault.what()});
    }
    throw kit::RuleFault(fmt::format("{} ({})", fault.what(), told(me, node, event)));
  }
  if (outcome.is_possible) read_outcome(*lua, outcome);
  const bool is_input = event.kind == kit::Event::Kind::input;
  if (!is_input || !said_.inputs[event.number].is_common) outcome.is_wanted = true;
  if (event.kind == kit::Event::Kind::crash) {
    outcome.node = kit::ValueEditor(outcome.node).set(node_.back(), 0).value();
  }
  lua_pop(state, 1);
  const std::span<const kit::FieldPlace> service = service_in(event);
  outcome.service = service.empty() ? event.service : packed(state, service);
  if (notes == nullptr) return outcome;
  read_notes(*lua, *notes);
  if (!is_input || !said_.inputs[event.number].is_common) return outcome;
  for (std::vector<kit::Condition>* const list : {&notes->needs, &notes->wants}) {
    for (kit::Condition& one : *list) {  // which stand side by side with those of other nodes
      one.text = fmt::format("n{}: {}", me, one.text);
      one.denial = fmt::format("n{}: {}", me, one.denial);
    }
  }
  return outcome;
}

void ScriptedProtocol::note_terms_ahead(const Interpreter& lua) const {
  lua.push("terms_ahead");
  const auto ahead = static_cast<int>(lua_tointeger(lua.state(), -1));
  lua.push("looks_beyond");
  if (lua_toboolean(lua.state(), -1) != 0) has_looked_beyond_ = true;
  lua_pop(lua.state(), 2);
  int known = terms_ahead_;
  while (known < ahead && !terms_ahead_.compare_exchange_weak(known, ahead)) {
  }
}

// A turn with notes leaves in them, by the name of each member, the line that assigned it.
std::string ScriptedProtocol::line_of(ServerId me, kit::Value node, const kit::Event& event,
                                      std::string_view member) const {
  if (event.kind == kit::Event::Kind::restart) return {};
  const InterpreterPool::Loan lua = interpreters_.borrow();
  lua_State* const state = lua->state();
  lua_newtable(state);
  lua_setfield(state, 1, "notes");
  (void)kit::fault_in([&] { (void)run_handler(*lua, me, node, event); });
  lua->push("notes");
  if (lua_getfield(state, -1, std::string(member).c_str()) == LUA_TNUMBER) {
    return fmt::format("line {}", lua_tointeger(state, -1));
  }
  std::string step = "Crash";
  if (event.kind == kit::Event::Kind::input) step = said_.inputs[event.number].name;
  if (event.kind == kit::Event::Kind::delivery) {
    step = fmt::format("Receive{}", said_.types[envelope(event.message).type]);
  }
  const auto found = std::ranges::find(said_.steps, step, &NamedText::name);
  return found == said_.steps.end() ? "" : fmt::format("line {}", found->line);
}

std::size_t ScriptedProtocol::runaways() const {
  const std::lock_guard lock(runaways_mutex_);
  return runaways_.size();
}

// REQUIRES: the lock.
const ScriptedProtocol::Runaway* ScriptedProtocol::runaway_like(ServerId me, kit::Value node,
                                                                const kit::Event& event) const {
  for (const Runaway& known : runaways_) {
    kit::Event alike = event;
    alike.message = known.event.message;
    alike.service = known.event.service;
    if (me == known.me && alike == known.event &&
        known.of_node.of(node) == known.of_node.of(known.node) &&
        known.of_message.of(event.message) == known.of_message.of(alike.message) &&
        known.of_service.of(event.service) == known.of_service.of(alike.service)) {
      return &known;
    }
  }
  return nullptr;
}

std::span<const kit::FieldPlace> ScriptedProtocol::service_in(const kit::Event& event) const {
  if (event.kind != kit::Event::Kind::input || said_.inputs[event.number].service < 0) return {};
  return service_fields_[static_cast<std::size_t>(said_.inputs[event.number].service)];
}

// Leaves the tables of the service and of the node on the top of the stack, and above them, if the
// event is possible, what became history.
bool ScriptedProtocol::run_handler(Interpreter& lua, ServerId me, kit::Value node,
                                   const kit::Event& event) const {
  lua_State* const state = lua.state();
  push_numbers(state, service_in(event), event.service);
  push_numbers(state, node_, node);  // the node as the handler will leave it
  const int top = lua_gettop(state);
  const bool is_input = event.kind == kit::Event::Kind::input;
  if (is_input) {
    lua.push("take_input");
    lua_pushinteger(state, event.number + 1);
  } else {
    lua.push(event.kind == kit::Event::Kind::crash ? "take_crash" : "take_message");
  }
  lua_pushinteger(state, me);
  lua_pushvalue(state, top);
  if (is_input) {
    lua_pushinteger(state, event.peer);
    lua_pushboolean(state, event.chosen.is_me ? 1 : 0);
    lua_pushvalue(state, top - 1);
  }
  if (event.kind == kit::Event::Kind::delivery) {
    push_numbers(state, message_, event.message);
    lua_pushboolean(state, event.hears ? 1 : 0);
  }
  return lua.call(lua_gettop(state) - top - 1, 1);
}

void ScriptedProtocol::read_outcome(const Interpreter& lua, kit::Outcome& outcome) const {
  lua_State* const state = lua.state();
  outcome.records = static_cast<std::uint32_t>(lua_tointeger(state, -1));
  lua_pop(state, 1);
  outcome.node = packed(state, node_);
  lua.push("is_wanted");
  outcome.is_wanted = lua_toboolean(state, -1) != 0;
  lua_pop(state, 1);
  lua.push("sent");
  for (lua_Integer k = 1; lua_rawgeti(state, -1, k) == LUA_TTABLE; ++k) {
    outcome.sent.push_back(pack_sent(state));
    lua_pop(state, 1);
  }
  lua_pop(state, 2);
}

// A message is {type, from, to, {its members}}.
kit::Value ScriptedProtocol::pack_sent(lua_State* state) const {
  kit::ValueEditor message;
  for (std::size_t k = 0; k < envelope_size; ++k) {
    message.set(message_[k], number_at(state, message_[k], static_cast<lua_Integer>(k) + 1));
  }
  lua_rawgeti(state, -1, envelope_size + 1);
  for (std::size_t k = envelope_size; k < message_.size(); ++k) {
    const auto place = static_cast<lua_Integer>(k - envelope_size) + 1;
    message.set(message_[k], number_at(state, message_[k], place));
  }
  lua_pop(state, 1);
  return message.value();
}

// A list of {site, {{text, denial, holds}, ...}}; site 0 is what the event needs, -1 what it wants.
void ScriptedProtocol::read_notes(const Interpreter& lua, kit::TurnNotes& notes) const {
  lua_State* const state = lua.state();
  const auto text_at = [&](lua_Integer place) {
    lua_rawgeti(state, -1, place);
    std::string text = printable(lua_tostring(state, -1));
    lua_pop(state, 1);
    return text;
  };
  lua.push("notes");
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
    notes.decisions.push_back(
        {site_names_[place],
         fmt::format("{}: {}", site_names_[place], lua.script().rewritten.sites[place].text),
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

int ScriptedProtocol::signal(ServerId me, kit::Value node) const {
  return remembered_.signal(me, node, [&] {
    const InterpreterPool::Loan lua = interpreters_.borrow();
    lua_State* const state = lua->state();
    lua->push("signal");
    lua_pushinteger(state, me);
    push_numbers(state, node_, node);
    const bool has_signal = lua->call(2, 1);
    note_terms_ahead(*lua);
    return has_signal ? static_cast<int>(lua_tointeger(state, -1)) : 0;
  });
}

kit::Heed ScriptedProtocol::heeds(ServerId me, kit::Value node) const {
  return remembered_.heeds(me, node, [&]() -> kit::Heed {
    const InterpreterPool::Loan lua = interpreters_.borrow();
    lua_State* const state = lua->state();
    lua->push("heeds");
    lua_pushinteger(state, me);
    push_numbers(state, node_, node);
    const bool heeds_any = lua->call(2, 2);
    note_terms_ahead(*lua);
    if (!heeds_any) return {};
    return {static_cast<int>(lua_tointeger(state, -2)),
            ServerSet::from_mask(static_cast<std::uint64_t>(lua_tointeger(state, -1)))};
  });
}

bool ScriptedProtocol::is_electable(std::span<const kit::Value> nodes, ServerId me,
                                    ServerSet company) const {
  if (!said_.has_own_quorums) return Protocol::is_electable(nodes, me, company);
  const InterpreterPool::Loan lua = interpreters_.borrow();
  std::size_t shown = 0;
  show_node(*lua, shown++, me, 0, node_, nodes[at(me)]);
  for (ServerId i = 1; i <= servers(); ++i) {
    if (i != me && company.contains(i)) show_node(*lua, shown++, i, 0, node_, nodes[at(i)]);
  }
  lua->push("is_electable");
  lua_pushinteger(lua->state(), static_cast<lua_Integer>(shown));
  return lua->call(1, 1) && lua_toboolean(lua->state(), -1) != 0;
}

}  // namespace scrutineer::script
