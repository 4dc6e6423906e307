#include "model/lua/interpreter.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>
#include <new>
#include <stdexcept>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/kit/condition.h"
#include "model/kit/fields.h"
#include "model/lua/prelude.h"
#include "model/user_text.h"

namespace scrutineer::script {
namespace {

constexpr std::size_t bytes_max = std::size_t{256} << 20U;  // of one interpreter
constexpr std::size_t line_bytes_max = 65536;
constexpr const char* file_name = "=f";  // what Lua calls the file, so that it cuts no path short

// What those write first who know other languages, and what Lua has for it. The first that is in
// the line is meant.
std::string advice_for(std::string_view line) {
  struct Habit {
    std::string_view written;
    std::string_view accepted;
  };
  constexpr std::array habits = {Habit{"else if", "elseif"},
                                 Habit{"continue", "goto, and a label at the end of the loop"},
                                 Habit{"func ", "function"},
                                 Habit{"def ", "function"},
                                 Habit{"var ", "local"},
                                 Habit{"let ", "local"},
                                 Habit{"!=", "~="},
                                 Habit{"||", "or"},
                                 Habit{"&&", "and"},
                                 Habit{"+=", "x = x + 1"},
                                 Habit{"-=", "x = x - 1"},
                                 Habit{"++", "x = x + 1"},
                                 Habit{":=", "local x ="},
                                 Habit{"/*", "-- for a comment"},
                                 Habit{"//", "-- for a comment"},
                                 Habit{"!", "not"}};
  for (const Habit& one : habits) {
    const std::size_t place = line.find(one.written);
    const bool is_division = one.written == "//" && place > 0;
    if (place == std::string_view::npos || is_division) continue;
    return fmt::format("; accepted for {}: {}", one.written, one.accepted);
  }
  const bool is_plain = std::all_of(line.begin(), line.end(), [](char c) { return c >= 0; });
  return is_plain ? "" : "; accepted in names: letters without accents, digits and _";
}

// Lua's own compiler says "f:12: why".
std::string with_place(std::string_view message, const Places& places, std::string_view text = {}) {
  int line = 0;
  std::size_t at = 2;
  for (; at < message.size() && message[at] >= '0' && message[at] <= '9'; ++at) {
    line = line * 10 + (message[at] - '0');
  }
  if (message.substr(0, 2) != "f:") return fmt::format("{}: {}", places.file, message);
  const std::string place = places.of(line) + std::string(message.substr(at));
  if (text.empty() || message.find("; accepted: ") != std::string_view::npos) return place;
  const std::string wrong = line_of(text, line);
  if (line > places.lines) return place + advice_for(wrong);
  return fmt::format("{}{}, in: {}", place, advice_for(wrong), wrong);
}

// Pushes the compiled text, or returns Lua's message. Lua names no line where a text is nested too
// deep, so it gets one line at a time. It gets no line that is longer than `longest`.
std::string compile_lines(lua_State* state, std::string_view text, std::size_t longest) {
  struct Lines {
    std::string_view rest;
    std::size_t longest;
    int number = 0;
    bool is_too_long = false;
  } lines{text, longest};
  const lua_Reader next_line = [](lua_State*, void* data, std::size_t* size) {
    Lines& from = *static_cast<Lines*>(data);
    const std::size_t length = std::min(from.rest.find('\n'), from.rest.size());
    from.is_too_long = length > from.longest;
    *size = from.is_too_long ? 0 : std::min(length + 1, from.rest.size());
    if (*size > 0) ++from.number;
    return std::exchange(from.rest, from.rest.substr(*size)).data();
  };
  const int status = lua_load(state, next_line, &lines, file_name, "t");
  if (lines.is_too_long) {
    return fmt::format("f:{}: the line is too long; accepted: {} bytes", lines.number + 1, longest);
  }
  if (status == LUA_OK) return "";
  const std::string message = lua_tostring(state, -1);
  if (!message.ends_with("C stack overflow")) return message;
  return fmt::format(
      "f:{}: nested too deep; accepted: fewer brackets, blocks and functions within each other",
      lines.number);
}

void set(lua_State* state, const char* key, lua_Integer value) {
  lua_pushinteger(state, value);
  lua_setfield(state, -2, key);
}
void set(lua_State* state, const char* key, const std::string& value) {
  if (value.empty()) return;
  lua_pushlstring(state, value.data(), value.size());
  lua_setfield(state, -2, key);
}

// Pushes a list of tables, of which push_members(one) sets the members.
template <class One, class PushMembers>
void push_each(lua_State* state, const std::vector<One>& list, const PushMembers& push_members) {
  lua_newtable(state);
  lua_Integer place = 0;
  for (const One& one : list) {
    lua_newtable(state);
    push_members(one);
    lua_rawseti(state, -2, ++place);
  }
}

std::string text_at(lua_State* state, int index) {
  std::size_t size = 0;
  const char* const text = lua_tolstring(state, index, &size);
  return text == nullptr ? "" : std::string(text, size);
}

// Where Lua's own words would show how it works.
constexpr std::array<std::pair<std::string_view, std::string_view>, 5> plain_words = {
    std::pair{"for iterator",
              "a loop over a list is `for _, one in ipairs(LIST) do`, over a set "
              "`for one in each(SET) do`"},
    {"stack overflow", "a function calls itself endlessly"},
    {"attempt to index a function value",
     "a function has no members; accepted: settings.NAME, guards.NAME"},
    {"attempt to index a nil value", "the value is nil, so it has no members"},
    {"attempt to call a nil value", "the value is nil, so it cannot be called"}};

// A name that is unknown comes as a table: what it should be, the name, those that are accepted.
std::string text_of_error(lua_State* state) {
  if (lua_type(state, -1) != LUA_TTABLE) return text_at(state, -1);
  lua_rawgeti(state, -1, 1);
  lua_rawgeti(state, -2, 2);
  lua_rawgeti(state, -3, 3);
  std::vector<std::string> accepted;
  for (lua_Integer k = 1; lua_rawgeti(state, -1, k) == LUA_TSTRING; ++k) {
    accepted.push_back(text_at(state, -1));
    lua_pop(state, 1);
  }
  const std::string what = text_at(state, -4);
  const std::string name = text_at(state, -3);
  lua_pop(state, 4);
  const std::vector<std::string_view> names(accepted.begin(), accepted.end());
  const std::string all =
      names.empty() ? "" : fmt::format("; accepted: {}", fmt::join(names, ", "));
  return fmt::format("unknown {} '{}'{}{}", what, name, did_you_mean(name, names), all);
}

}  // namespace

std::shared_ptr<const Script> read_script(std::string file, std::string text,
                                          std::span<const AddedText> more) {
  const auto lines_in = [](const std::string& all) {
    return static_cast<std::size_t>(std::count(all.begin(), all.end(), '\n'));
  };
  if (!text.empty() && text.back() != '\n') text += '\n';
  Places places{std::move(file), static_cast<int>(lines_in(text))};
  for (const AddedText& one : more) {
    text += one.text + "\n";
    places.more.insert(places.more.end(), lines_in(one.text) + 1, one.called);
  }
  const std::unique_ptr<lua_State, void (*)(lua_State*)> state(luaL_newstate(), lua_close);
  if (state == nullptr) throw std::bad_alloc();
  const std::string fault = compile_lines(state.get(), text, line_bytes_max);
  if (!fault.empty()) throw kit::RuleFault(with_place(fault, places, text));
  Rewritten rewritten_text = rewritten(places, text);
  return std::make_shared<const Script>(Script{places, std::move(text), std::move(rewritten_text)});
}

Interpreter::Interpreter(std::shared_ptr<const Script> script, const Configuration& configuration)
    : script_(std::move(script)), state_(lua_newstate(allocate, this)) {
  if (state_ == nullptr) throw std::bad_alloc();
  *static_cast<Interpreter**>(lua_getextraspace(state_)) = this;
  try {
    luaL_requiref(state_, LUA_GNAME, luaopen_base, 1);
    luaL_requiref(state_, LUA_STRLIBNAME, luaopen_string, 1);
    luaL_requiref(state_, LUA_TABLIBNAME, luaopen_table, 1);
    luaL_requiref(state_, LUA_MATHLIBNAME, luaopen_math, 1);
    luaL_requiref(state_, LUA_DBLIBNAME, luaopen_debug, 1);
    lua_settop(state_, 0);
    if (luaL_loadbufferx(state_, prelude().data(), prelude().size(), "=prelude", "b") != LUA_OK) {
      throw kit::RuleFault(with_place(text_at(state_, -1), script_->places));
    }
    push_host(configuration);
    (void)call(1, 1);  // it stays at the bottom of the stack
    run_file();
    worn_bytes_ = 3 * bytes_ + (std::size_t{4} << 20U);
  } catch (...) {
    lua_close(state_);
    throw;
  }
}

Interpreter::~Interpreter() { lua_close(state_); }

void Interpreter::push(const char* name) const { lua_getfield(state_, 1, name); }

bool Interpreter::call(int arguments, int results) {
  const int place = lua_gettop(state_) - arguments;
  lua_pushcfunction(state_, note_place);
  lua_insert(state_, place);
  line_ = 0;
  is_limited_ = true;
  const int status = lua_pcall(state_, arguments, results, place);
  is_limited_ = false;
  lua_sethook(state_, nullptr, 0, 0);
  lua_remove(state_, place);
  if (status == LUA_OK) return true;
  if (lua_type(state_, 1) == LUA_TTABLE) {
    push("withheld");
    const bool is_withheld = lua_rawequal(state_, -1, -2) != 0;
    lua_pop(state_, 1);
    if (is_withheld) {
      lua_pop(state_, 1);
      return false;
    }
  }
  fail();
}

void Interpreter::fail() {
  if (lua_type(state_, 1) == LUA_TTABLE) {  // the prelude may know the line, of this failure only
    push("line");
    if (line_ == 0) line_ = static_cast<int>(lua_tointeger(state_, -1));
    lua_pushnil(state_);
    lua_setfield(state_, 1, "line");
    lua_pop(state_, 1);
  }
  std::string text = text_of_error(state_);
  lua_pop(state_, 1);
  for (const char* limit : {"million rounds", "stack overflow", "not enough memory"}) {
    if (text.find(limit) != std::string::npos) worn_bytes_ = 0;
  }
  for (const auto& [lua, ours] : plain_words) {
    if (text.find(lua) != std::string::npos) text = ours;
  }
  if (text.starts_with("f:")) text.erase(0, text.find(": ") + 2);  // the line is told below
  const Places& places = script_->places;
  text = fmt::format("{}: {}", line_ == 0 ? places.file : places.of(line_), text);
  if (line_ != 0 && line_ <= places.lines) text += ", in: " + line_of(script_->text, line_);
  throw kit::RuleFault(text);
}

// The innermost line of the file. Nothing here has a destructor.
int Interpreter::note_place(lua_State* state) {
  int& line = (*static_cast<Interpreter**>(lua_getextraspace(state)))->line_;
  line = 0;
  lua_Debug frame;
  for (int level = 0; line == 0 && lua_getstack(state, level, &frame) != 0; ++level) {
    if (lua_getinfo(state, "Sl", &frame) == 0) break;
    if (std::strcmp(frame.source, file_name) == 0) line = frame.currentline;
  }
  return 1;
}

void Interpreter::note_line(lua_State* state, lua_Debug* frame) {
  if (lua_getinfo(state, "S", frame) == 0 || std::strcmp(frame->source, file_name) != 0) return;
  (*static_cast<Interpreter**>(lua_getextraspace(state)))->line_ = frame->currentline;
}

void* Interpreter::allocate(void* self, void* block, std::size_t old_size, std::size_t new_size) {
  auto& bytes = static_cast<Interpreter*>(self)->bytes_;
  if (block == nullptr) old_size = 0;  // it is a kind of object then
  if (new_size == 0) {
    std::free(block);
    bytes -= old_size;
    return nullptr;
  }
  const bool is_limited = static_cast<Interpreter*>(self)->is_limited_;
  if (is_limited && new_size > old_size && bytes + new_size - old_size > bytes_max / 8) {
    // Lua calls no handler when memory runs out, and an allocator must not look at the stack, which
    // may be the block that moves. So a hook notes each line well before the limit. Lua allows
    // lua_sethook at any moment, even in a signal handler, but it visits every active call.
    lua_State* const state = static_cast<Interpreter*>(self)->state_;
    if (lua_gethook(state) == nullptr) lua_sethook(state, note_line, LUA_MASKLINE, 0);
    if (bytes + new_size - old_size > bytes_max) return nullptr;
  }
  void* const other = std::realloc(block, new_size);
  if (other != nullptr) bytes += new_size - old_size;
  return other;
}

void Interpreter::push_host(const Configuration& configuration) {
  lua_newtable(state_);
  set(state_, "servers", configuration.servers);
  set(state_, "max_term", configuration.max_term);
  set(state_, "named", configuration.named);
  lua_pushcfunction(state_, [](lua_State* state) {
    const std::string& json =
        kit::datum_of(static_cast<std::uint64_t>(lua_tointeger(state, 1))).json;
    lua_pushlstring(state, json.data(), json.size());
    return 1;
  });
  lua_setfield(state_, -2, "json_of");
  lua_newtable(state_);
  for (const std::string& guard : configuration.guards_off) set(state_, guard.c_str(), 1);
  lua_setfield(state_, -2, "off");
  lua_newtable(state_);
  for (const auto& [key, value] : configuration.settings) set(state_, key.c_str(), value);
  lua_setfield(state_, -2, "settings");
  lua_newtable(state_);
  lua_Integer line = 0;
  for (std::string_view rest = script_->rewritten.bare; !rest.empty();) {
    const std::size_t end = std::min(rest.find('\n'), rest.size() - 1) + 1;
    lua_pushlstring(state_, rest.data(), end);
    lua_rawseti(state_, -2, ++line);
    rest = rest.substr(end);
  }
  lua_setfield(state_, -2, "lines");
  lua_newtable(state_);
  lua_Integer place = 0;
  for (const Site& site : script_->rewritten.sites) {
    lua_newtable(state_);
    set(state_, "line", site.line);
    set(state_, "text", site.text);
    set(state_, "denial", site.denial);
    set(state_, "op", site.comparator);
    set(state_, "left", site.left);
    set(state_, "right", site.right);
    set(state_, "last", site.last);
    lua_rawseti(state_, -2, ++place);
  }
  lua_setfield(state_, -2, "sites");
}

void Interpreter::run_file() {
  const std::string fault = compile_lines(state_, script_->rewritten.text, bytes_max);
  if (!fault.empty()) throw kit::RuleFault(with_place(fault, script_->places));
  push("environment");
  lua_setupvalue(state_, -2, 1);  // _ENV
  for (const char* name :
       {"compare", "check", "ask", "decide", "in_order", "round", "new_table", "pass"})
    push(name);
  (void)call(8, 0);
  push("finish");
  const auto push_name = [this](const FreeName& one) {
    set(state_, "name", one.name);
    set(state_, "line", one.line);
    lua_pushboolean(state_, one.is_assigned ? 1 : 0);
    lua_setfield(state_, -2, "is_assigned");
  };
  push_each(state_, script_->rewritten.free_names, push_name);
  push_each(state_, script_->rewritten.own_names, push_name);
  push_each(state_, script_->rewritten.members, [this](const ReadMember& one) {
    set(state_, "name", one.name);
    set(state_, "line", one.line);
    set(state_, "of", one.function_line);
    set(state_, "parameter", one.parameter);
  });
  (void)call(3, 0);
}

InterpreterPool::Loan InterpreterPool::borrow() {
  std::unique_lock lock(mutex_);
  idle_.reserve(++lent_ + idle_.size());  // so that giving back cannot throw
  if (idle_.empty()) {
    lock.unlock();
    return {new Interpreter(script_, configuration_), {this}};
  }
  Loan loan(idle_.back().release(), {this});
  idle_.pop_back();
  return loan;
}

void InterpreterPool::GiveBack::operator()(Interpreter* interpreter) const {
  std::unique_ptr<Interpreter> own(interpreter);
  lua_settop(own->state(), 1);  // a call that failed leaves its tables there
  const std::lock_guard lock(pool->mutex_);
  --pool->lent_;
  if (!own->is_worn()) pool->idle_.push_back(std::move(own));
}

}  // namespace scrutineer::script
