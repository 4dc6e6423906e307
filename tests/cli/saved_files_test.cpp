// Files as people save them give the result of the clean file, or a message with the true cause.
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

void expect_refused_file(const std::string& name, const std::string& text, const std::string& why) {
  const TemporaryFolder folder;
  const ProgramResult result =
      run_inside({name.ends_with(".json") ? "replay" : "check", folder.write(name, text)});
  CHECK(result.exit_status == 65);
  CHECK_MESSAGE(has(result.err, name + why), result.err);
}

std::string nested_in(std::size_t depth, const std::string& open, const std::string& core,
                      const std::string& close) {
  std::string text = core;
  for (std::size_t k = 0; k < depth; ++k) text = open + text + close;
  return text;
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
  expect_refused_file("p.lua", "-- nothing\n", ": the file has no protocol(");
  folder.write("empty.toml", "");
  const ProgramResult result =
      run_inside({"suite", folder.write("gate.toml", "[[run]]\nfile = \"empty.toml\"\n")});
  CHECK(result.exit_status == 65);
  CHECK(has(result.err, "empty.toml: is empty"));
}

TEST_CASE("saved files: a file that cannot be read is refused for its true cause") {
  expect_refused_file("a.toml", "servers = 2\n# Gr\xF6\xDF\n", ":2: the line is not UTF-8");
  expect_refused_file("a.toml", "variant = “raft”\n", ":1: a non-ASCII character, '“', ");
  expect_refused_file("a.toml", encoded_as<char16_t>("servers = 2\n", false) + "x",
                      ": its UTF-16 ends in the middle");
  expect_refused_file("a.json", "\x1f\x8b\x08", ": is compressed");
}

TEST_CASE("saved files: nesting and the length of a line have limits") {
  expect_refused_file("a.toml", "\nservers = " + nested_in(33, "[", "", "]"),
                      ":2: nested too deep");
  expect_refused_file("a.toml", "\nservers = " + nested_in(32, "[", "", "]"),
                      ":2: servers is an array");
  expect_refused_file("a.json", nested_in(257, "[", "", "]"), ": is nested deeper than 256");
  // Lua accepts the last text as it is written, but not after its conditions are rewritten.
  for (const std::string& deep :
       {"local x = " + nested_in(250, "(", "1", ")"), nested_in(250, "do ", "", " end"),
        "local x = " + nested_in(80, "not (", "true", ")")}) {
    expect_refused_file("a.lua", switch_protocol + deep + "\n\n", ":6: nested too deep");
  }
  // A parser that goes back at each second argument would never end.
  expect_refused_file("a.lua", switch_protocol + nested_in(40, "needs(function() ", "", " end, 1)"),
                      ":6: ");
  const std::string longest(65536, '-');
  expect_refused_file("a.lua", switch_protocol + longest + "-\n", ":6: the line is too long");
  expect_refused_file("a.toml", "servers = 2\n#" + longest + "\n", ":2: the line is too long");
  const TemporaryFolder folder;
  const std::string deep = nested_in(25, "not (false == (", "a.up", "))");
  const std::string file = folder.write("a.lua", switch_protocol + longest + "\n");
  CHECK(run_inside({"check", file, "--holds", deep}).exit_status == 0);
  CHECK(has(run_inside({"check", "raft", "--holds", nested_in(250, "(", "a.up", ")")}).err,
            ": nested too deep"));
  CHECK(has(
      run_inside({"check", "raft", "--holds", "a.up" + std::string(65536, ' ') + "or true"}).err,
      ": the line is too long"));
}

TEST_CASE("protocol files: memory that runs out while Lua's stack grows is refused at its line") {
  expect_refused_file("a.lua", R"(protocol("deep", "s")
volatile { on = flag }
local function deep(n) return 1 + deep(n + 1) end
function input.Go(me)
  local text, kept = "x", {}
  for _ = 1, 20 do text = text .. text end
  for k = 1, 240 do kept[k] = text .. k end
  me.on = deep(1) > #kept
end
invariant("any", "s", function(a) return true end)
)",
                      ":3: not enough memory");
}

TEST_CASE("protocol files: a file may name any node that the check has") {
  const TemporaryFolder folder;
  int number = 0;
  for (const std::string usual : {"usual { servers = 5 }\n", ""}) {
    const std::string file =
        folder.write(fmt::format("{}.lua", ++number), usual + R"(protocol("five", "s")
volatile { leads = flag }
function input.Lead(me) needs(me.id == n5) me.leads = true end
reachable("leader", "some node leads", function(a) return a.leads end)
)");
    const ProgramResult five = run_line("check " + file + " --servers 5");
    CHECK_MESSAGE(five.exit_status == 0, five.err);
    CHECK(has(five.out, "witness after 1 step"));
    CHECK(run_line("check " + file + " --holds a.up").exit_status == 0);
    CHECK(has(run_line("check " + file + " --servers 4").err, "n5 is not a node; there are 4"));
  }
}

TEST_CASE("protocol files: a list fits any list that has room for it") {
  const auto protocol = [](int kept) {
    return fmt::format(R"(protocol("lists", "s") local W = list_of(up_to(3), 4)
volatile {{ long = list_of(up_to(3), 3), short = list_of(up_to(3), 2) }} volatile {{ wide = W }}
function input.Add(me) needs(#me.long < 3) me.long = me.long + (#me.long + 1) end
function input.Copy(me) needs(#me.long == 3) me.short, me.wide = me.long:first({}), me.long end
invariant("copied", "s", function(a)
  return #a.short == 0 or a.short[2] == 2 and a.short == a.long:first(2) and a.wide == a.long
    and a.long:first(2) == a.short and a.short ~= a.long and a.long ~= a.short
end)
reachable("copies", "s", function(a) return #a.short == 2 end)
)",
                       kept);
  };
  const TemporaryFolder folder;
  const ProgramResult result = run_line("check --servers 1 " + folder.write("a.lua", protocol(2)));
  CHECK_MESSAGE(has(result.out, "HOLDS: copied; witnessed: copies"), result.err);
  expect_refused_file("a.lua", protocol(3), ":4: a list has 3 elements; accepted: 2");
}

}  // namespace scrutineer::test
