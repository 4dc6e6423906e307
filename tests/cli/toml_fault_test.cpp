// What is refused before the TOML library sees it is no TOML, and what the library sees it can
// take.
#include <doctest/doctest.h>

#include <functional>
#include <string>
#include <vector>

#include <toml++/toml.h>

#include "cli/files/toml_file.h"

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

}  // namespace scrutineer::test
