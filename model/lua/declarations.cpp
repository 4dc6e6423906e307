#include "model/lua/declarations.h"

#include <algorithm>
#include <array>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/servers.h"
#include "model/user_text.h"

namespace scrutineer::script {
namespace {

constexpr std::array<std::string_view, 2> up_words = {"down", "up"};
constexpr std::array<std::string_view, 2> truth_words = {"false", "true"};

// Reads the table on the top of the stack.
class Table {
 public:
  explicit Table(lua_State* state) : state_(state) {}

  // Pushes the member and returns its type; no metatable has a say.
  int push(const char* key) const {  // NOLINT(modernize-use-nodiscard): it is pushed
    lua_pushstring(state_, key);
    return lua_rawget(state_, -2);
  }

  [[nodiscard]] std::string text(const char* key) const {
    push(key);
    std::string text;
    if (lua_type(state_, -1) == LUA_TSTRING) text = lua_tostring(state_, -1);
    lua_pop(state_, 1);
    return text;
  }
  [[nodiscard]] int number(const char* key) const {
    push(key);
    const auto number = static_cast<int>(lua_tointeger(state_, -1));
    lua_pop(state_, 1);
    return number;
  }
  [[nodiscard]] bool flag(const char* key) const {
    push(key);
    const bool flag = lua_toboolean(state_, -1) != 0;
    lua_pop(state_, 1);
    return flag;
  }
  // f() for each element of the list there, which is on the top of the stack meanwhile.
  template <class F>
  void each(const char* key, const F& f) const {
    if (push(key) == LUA_TTABLE) {
      for (lua_Integer k = 1; lua_rawgeti(state_, -1, k) != LUA_TNIL; ++k) {
        f();
        lua_pop(state_, 1);
      }
      lua_pop(state_, 1);
    }
    lua_pop(state_, 1);
  }
  // Words and names stand in states, actions and settings, which every command prints. So they are
  // escaped here, once. Sentences stay as they are for JSON.
  [[nodiscard]] std::vector<std::string> texts(const char* key) const {
    std::vector<std::string> all;
    each(key, [&] { all.push_back(printable(lua_tostring(state_, -1))); });
    return all;
  }
  [[nodiscard]] NamedText named() const {
    return {printable(text("name")), text("sentence"), text("source"), number("line")};
  }

 private:
  lua_State* state_;
};

// A flag says yes or no by its own name; a part stands behind its name anyway.
std::span<const std::string_view> words_of(const kit::FieldText& field, const Table& type,
                                           Declarations& all) {
  std::vector<std::string> own = type.texts("words");
  const bool is_plain_flag = field.kind == kit::FieldKind::flag && own.empty();
  if (is_plain_flag && !field.member.empty()) return truth_words;
  if (is_plain_flag) {
    const std::string& denial = all.texts.emplace_back("not " + std::string(field.name));
    return all.words.emplace_back(std::vector<std::string_view>{denial, field.name});
  }
  std::vector<std::string_view> words;
  for (std::string& word : own) {
    words.push_back(all.texts.emplace_back(std::move(word)));
  }
  return all.words.emplace_back(std::move(words));
}

void add_field(lua_State* state, const Table& table, Declarations& all,
               std::vector<kit::FieldText>& list) {
  kit::FieldText field{all.texts.emplace_back(table.text("name")), kit::FieldKind::flag};
  field.types = static_cast<std::uint32_t>(table.number("types"));
  if (table.flag("is_part")) {
    field.phrase = field.name;
    field.member = all.texts.emplace_back(table.text("member"));
    field.is_quiet = true;
    field.of_node = static_cast<unsigned>(table.number("of_node"));
    field.per_node = static_cast<unsigned>(table.number("per_node"));
  }
  table.push("type");
  field.kind = static_cast<kit::FieldKind>(table.number("kind"));
  field.most = static_cast<std::uint64_t>(table.number("most"));
  field.words = words_of(field, table, all);
  lua_pop(state, 1);
  list.push_back(field);
}

// "t1" needs no name, where there is one term. Where there are several, each has its own.
void name_terms(std::vector<kit::FieldText>& fields) {
  const auto is_term = [](const kit::FieldText& one) { return one.kind == kit::FieldKind::term; };
  if (std::count_if(fields.begin(), fields.end(), is_term) < 2) return;
  for (kit::FieldText& one : fields) {
    if (is_term(one) && one.name != "term") one.phrase = one.name;
  }
}

}  // namespace

Declarations declarations_of(const Interpreter& interpreter) {
  lua_State* const state = interpreter.state();
  interpreter.push("said");
  const Table said(state);
  Declarations all;
  all.protocol = said.named();
  all.signaller = printable(said.text("signaller"));
  all.company = said.number("company");
  all.history = said.text("history");
  all.has_own_quorums = said.flag("electable");
  said.each("steps", [&] { all.steps.push_back(said.named()); });
  said.each("guards", [&] { all.guards.push_back(said.named()); });
  said.each("settings", [&] {
    all.settings.push_back({said.named(), said.number("usual"), said.number("least"),
                            said.number("most"), said.texts("words")});
  });
  said.each("properties", [&] {
    all.properties.push_back({said.named(), said.number("kind"), said.number("parameters"),
                              said.flag("has_others"), said.flag("has_links"),
                              said.flag("has_message"), said.texts("reads"),
                              said.flag("has_services"), said.text("premise_of")});
  });
  said.each("questions",
            [&] { all.questions.push_back({said.named(), printable(said.text("asks"))}); });
  said.each("variants", [&] {
    all.variants.push_back({said.named(), said.texts("keys"), said.texts("values"),
                            said.text("violated"), said.number("length"), said.text("kept")});
  });
  if (said.push("usual") == LUA_TTABLE) {
    all.usual.line = said.number("line");
    all.usual.keys = said.texts("keys");
    all.usual.values = said.texts("values");
  }
  lua_pop(state, 1);
  said.each("inputs", [&] {
    kit::InputText input;
    input.name = all.texts.emplace_back(said.text("name"));
    input.waits_for_silence = said.flag("waits");
    input.waits_for_isolation = said.flag("is_isolated");
    input.service = said.number("service") - 1;
    input.has_peer = said.flag("has_peer");
    input.is_common = said.flag("is_common");
    input.is_no_help = said.flag("is_no_help");
    if (input.is_common) input.chosen = "late";
    input.shows_service = true;
    all.inputs.push_back(input);
  });
  said.each("types", [&] {
    all.types.push_back(all.texts.emplace_back(said.text("name")));
    all.hears.push_back(said.flag("hears"));
  });
  said.each("services", [&] {
    Declarations::Service& service = all.services.emplace_back();
    service.name = said.text("name");
    said.each("fields", [&] { add_field(state, said, all, service.fields); });
  });
  said.each("node", [&] { add_field(state, said, all, all.node); });
  all.node.push_back({"up", kit::FieldKind::flag, up_words});
  all.message = {{"type", kit::FieldKind::choice, all.types},
                 {"from", kit::FieldKind::peer},
                 {"to", kit::FieldKind::peer}};
  if (all.types.empty()) all.message.front().kind = kit::FieldKind::flag;  // there are none
  said.each("message", [&] { add_field(state, said, all, all.message); });
  name_terms(all.node);
  name_terms(all.message);
  for (Declarations::Service& service : all.services) name_terms(service.fields);
  lua_pop(state, 1);
  return all;
}

namespace {

using Choices = std::pair<std::vector<std::string>, std::map<std::string, int>>;

struct Known {
  std::mutex mutex;
  std::map<Choices, unsigned> numbers;
  std::vector<const Choices*> all;  // by number, less 1
};
Known& known() {
  static Known all;
  return all;
}

}  // namespace

kit::Extent extent_of(const Configuration& configuration) {
  kit::Extent extent{configuration.servers, configuration.max_term};
  if (configuration.guards_off.empty() && configuration.settings.empty()) return extent;
  const std::lock_guard lock(known().mutex);
  const auto next = static_cast<unsigned>(known().all.size()) + 1;
  const auto [place, is_new] =
      known().numbers.emplace(Choices(configuration.guards_off, configuration.settings), next);
  if (is_new) known().all.push_back(&place->first);
  extent.parts = place->second;
  return extent;
}

Configuration configuration_of(const kit::Extent& extent) {
  Configuration configuration{extent.servers, extent.terms, {}, {}};
  if (extent.parts == kit::all_parts) configuration.named = servers_max;
  if (extent.parts == 0 || extent.parts == kit::all_parts) return configuration;
  const std::lock_guard lock(known().mutex);
  const Choices& choices = *known().all.at(extent.parts - 1);
  configuration.guards_off = choices.first;
  configuration.settings = choices.second;
  return configuration;
}

}  // namespace scrutineer::script
