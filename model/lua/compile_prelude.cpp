// Run by the build: compiles the prelude of protocol files, and writes it as a source.
//
// To parse its text takes a tenth of a small check. Lua's own form of it is read in no time; it
// goes with one version of Lua, which is the one that both this and the program are linked to.
#include <fstream>
#include <iterator>
#include <memory>
#include <new>
#include <stdexcept>
#include <string>

#include <fmt/format.h>
#include <lua.hpp>

namespace {

int append(lua_State*, const void* part, std::size_t size, void* all) {
  static_cast<std::string*>(all)->append(static_cast<const char*>(part), size);
  return 0;
}

std::string compiled(const std::string& text) {
  const std::unique_ptr<lua_State, void (*)(lua_State*)> state(luaL_newstate(), lua_close);
  if (state == nullptr) throw std::bad_alloc();
  if (luaL_loadbufferx(state.get(), text.data(), text.size(), "=prelude", "t") != LUA_OK) {
    throw std::runtime_error(lua_tostring(state.get(), -1));
  }
  std::string all;
  lua_dump(state.get(), append, &all, 1);  // without names for a debugger
  return all;
}

}  // namespace

// compile_prelude OUT FILE...: the files are parts of one text. What is wrong ends the build.
int main(int argc, char** argv) {  // NOLINT(bugprone-exception-escape)
  std::string text;
  for (int k = 2; k < argc; ++k) {
    std::ifstream part(argv[k]);
    if (!part) throw std::runtime_error(fmt::format("{} cannot be read", argv[k]));
    text.append(std::istreambuf_iterator<char>(part), {});
  }
  std::string source =
      "// Written by model/lua/compile_prelude.cpp.\n"
      "#include \"model/lua/prelude.h\"\n\n"
      "namespace scrutineer::script {\n\nstd::string_view prelude() {\n"
      "  static constexpr unsigned char bytes[] = {";
  for (const char c : compiled(text)) {
    source += fmt::format("{},", static_cast<unsigned char>(c));
  }
  source +=
      "};\n  return {reinterpret_cast<const char*>(bytes), sizeof bytes};\n}\n\n"
      "}  // namespace scrutineer::script\n";
  std::ofstream out(argv[1]);
  out << source;
  out.close();
  return out ? 0 : 1;
}
