// What is refused before the TOML library sees it is no TOML, and what the library sees it can
// take.
#include <doctest/doctest.h>

#include <functional>

#include <toml++/toml.h>

#include "cli/files/toml_file.h"
#include "tests/cli/json_run.h"

namespace scrutineer::test {
namespace {

// Whether the library reads the text. Only for texts that it can take.
bool is_toml(const std::string& text) {
  try {
    (void)toml::parse(text);
    return true;
  } catch (const toml::parse_error&) {
    return false;
  }
}

// Every text of `length` of these pieces.
void for_each_text(const std::vector<std::string>& pieces, int length, const std::string& begin,
                   const std::function<void(const std::string&)>& f) {
  if (length == 0) return f(begin);
  for (const std::string& piece : pieces) for_each_text(pieces, length - 1, begin + piece, f);
}

}  // namespace

TEST_CASE("toml: all that TOML has is taken") {
  for (const std::string text :
       {"", "# with CRLF\r\na = 1\r\n", "# é\na = 'é'  # é\n",
        "[a]\n[ a . 'b c' ]\n[a.\"d]\"]\n[[e]]\n[[ e ]]\n[e.f]\n",
        "a.b.c = 1\n'é'.b = 2\n\"\" = 3\n", "a = [[1, 2], [], [\n  3, # [\n]]\n[b]\n",
        "a = { b = [{ c = 1 }], d.e = '}' }\n",
        "a = \"\"\"\n[#\nx\\\n  y\"\"\"\"\"\nb = '''[\n'x'''''\nc = \"\\\"[\"\n",
        "a = 1979-05-27T07:32:00.999999-07:00\nb = 1979-05-27 07:32:00\nc = +1.5e-3\nd = inf\n",
        "a = 0xdead_beef\nb = -0\nc = true\n"}) {
    CAPTURE(text);
    CHECK_FALSE(cli::toml_fault(text));
    CHECK(is_toml(text));
  }
}

// In a build with assertions the tests end here if the library is shown what it cannot take.
TEST_CASE("toml: short texts of every kind are read or refused") {
  std::size_t taken = 0;
  std::size_t good = 0;
  const auto read = [&](const std::string& text) {
    if (cli::toml_fault(text)) return;
    ++taken;
    if (is_toml(text)) ++good;
  };
  for_each_text({"[", "]", "{", "}", "=", ".", ",", "a", "'", "\"", "#", "\n", " ", "é", "1", "\v"},
                4, "", read);
  for_each_text({"[", "]", "=", "a", "\"", "\n"}, 6, "", read);
  CHECK(taken > 10'000);
  CHECK(good > 1'000);
}

TEST_CASE("toml: what the library cannot take is told with its line") {
  const TemporaryFolder folder;
  std::string parts = "a";
  for (int k = 0; k < 16; ++k) parts += ".a";
  for (const auto& [text, reason] : std::vector<std::pair<std::string, std::string>>{
           {"servers = 3\n[[", "2: a table has no name; accepted: [name] or [[name]]"},
           {"[[#", "1: a table has no name"},
           {"[\n", "1: a table has no name"},
           {"a = [\n1}", "2: '[' is closed by '}'"},
           {"\né = 1", "2: a non-ASCII character, 'é', is outside quotes"},
           {"servers = é", "1: a non-ASCII character"},
           {"servers = 3 \u00a0", "1: a non-ASCII character"},
           {parts + " = 1", "1: a key has more than 16 parts"},
           {"a = '''\n\n", "1: a string is not closed"},
           {"a = 1'é'", "1: a word has a quote inside it"}}) {
    const std::string file = folder.write("x.toml", text);
    for (const std::string command : {"check ", "suite "}) {
      const ProgramResult result = run_line(command + file);
      CHECK(result.exit_status == 65);
      CHECK_MESSAGE(result.err.starts_with("scrutineer: " + file + ":" + reason), result.err);
    }
  }
}

}  // namespace scrutineer::test
