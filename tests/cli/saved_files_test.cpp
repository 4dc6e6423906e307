// A file gives the same result in each encoding, and with each kind of line end.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/cli/json_run.h"
#include "tests/paths.h"
#include "tests/saved_text.h"

namespace scrutineer::test {
namespace {

const std::string switch_protocol = R"(-- Größe
protocol("p", "s")
volatile { on = flag }
function input.Go(me) me.on = true end
invariant("never_on", "s", function(a) return not a.on end)
)";

// Saves `text` in every way, and runs `command` with the file in the place of {}.
void expect_as_clean(const TemporaryFolder& folder, const std::string& ending,
                     const std::string& text, const std::string& command, int status,
                     const std::string& found) {
  int number = 0;
  for (const SavedText& saved : ways_to_save(text)) {
    CAPTURE(command);
    CAPTURE(saved.way);
    const std::string file = folder.write(fmt::format("{}{}", ++number, ending), saved.bytes);
    const ProgramResult result =
        run_inside(words_of(fmt::format(fmt::runtime(command), file)), saved.bytes);
    CHECK(result.exit_status == status);
    CHECK_MESSAGE(has(result.out + result.err, found), result.out, result.err);
  }
}

}  // namespace

TEST_CASE("saved files: every kind, in every encoding, with an ending in capitals") {
  const TemporaryFolder folder;
  const std::string lua = folder.write("p.LUA", switch_protocol);
  const std::string settings = "# Größe\nprotocol = \"p.LUA\"\nservers = 2\n";
  expect_as_clean(folder, ".LUA", switch_protocol, "check {}:p --servers 1", 1,
                  "never_on in 1 step");
  expect_as_clean(folder, ".Lua", switch_protocol + "\nx = = 1\n", "check {}", 65, ".Lua:7: ");
  expect_as_clean(folder, ".TOML", settings, "check {}", 1, "within servers 2");
  expect_as_clean(folder, ".Toml", "[[run]]\n" + settings, "suite {} --no-cache", 3, "1 failed");

  const std::string here = "cd " + folder.path() + " && " + test_paths::program();
  CHECK(run_shell(here + " check p.LUA --trace t; " + here + " replay t").exit_status == 0);

  const std::string trace = folder.path() + "/trace";
  const std::string result = run_line("check " + lua + " --quiet --json - --trace " + trace).out;
  expect_as_clean(folder, ".JSON", read_file(trace), "replay {}", 0, "never_on");
  expect_as_clean(folder, ".txt", result, "show -", 0, "Go(n1)");
  expect_as_clean(folder, ".txt", "1\n\nhistory\n", "explore " + trace, 0, ">   2  Go(");

  const std::string gate =
      "suite " + folder.write("gate.toml", "[[run]]\n" + settings) + " --no-cache --baseline ";
  (void)run_line(gate + folder.path() + "/known --update-baseline");
  expect_as_clean(folder, ".baseline", read_file(folder.path() + "/known") + "  \n", gate + "{}", 0,
                  "KNOWN BUGS ONLY");
}

TEST_CASE("saved files: an empty file is never a pass") {
  const TemporaryFolder folder;
  for (const std::string text : {"", " \n\t\n", "# servers = 5\n"}) {
    expect_as_clean(folder, ".toml", text, "check {}", 65, ".toml: is empty");
    expect_as_clean(folder, ".toml", text, "suite {}", 65, ".toml: is empty");
  }
  expect_as_clean(folder, ".json", " \n", "replay {}", 65, ".json: is empty");
}

}  // namespace scrutineer::test
