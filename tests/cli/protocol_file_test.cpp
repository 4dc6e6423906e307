// Protocol files on the command line: what a wrong one is told, and what the program keeps of one.
#include <doctest/doctest.h>

#include <algorithm>
#include <sstream>

#include "tests/cli/json_run.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

const std::string examples = SCRUTINEER_SOURCE_DIR "/examples/protocols/";

struct WrongFile {
  std::string part;  // of the file that is right
  std::string by;
  std::string says;
};

std::string with_line_ends(std::string text) {
  for (std::size_t at = text.find("\\n"); at != std::string::npos; at = text.find("\\n", at)) {
    text.replace(at, 2, "\n");
  }
  return text;
}

// The file that is right, and the wrong ones: see wrong_files.txt.
std::vector<WrongFile> wrong_files(std::string& right) {
  std::istringstream lines(read_file(SCRUTINEER_SOURCE_DIR "/tests/cli/wrong_files.txt"));
  std::vector<WrongFile> all;
  constexpr std::size_t key_size = 8;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("  ")) right += line.substr(2) + "\n";
    if (line.starts_with("replace "))
      all.push_back({with_line_ends(line.substr(key_size)), "", ""});
    if (line.starts_with("by      ")) all.back().by = with_line_ends(line.substr(key_size));
    if (line.starts_with("says    ")) all.back().says = line.substr(key_size);
  }
  return all;
}

}  // namespace

TEST_CASE("protocol file: each wrong one is told its line and the reason") {
  std::string right;
  const std::vector<WrongFile> wrong = wrong_files(right);
  CHECK(wrong.size() >= 60);
  const TemporaryFolder folder;
  CHECK(run_inside({"check", folder.write("right.lua", right), "--quiet"}).exit_status != 65);
  std::size_t number = 0;
  for (const WrongFile& one : wrong) {
    const std::size_t place = right.find(one.part);
    REQUIRE_MESSAGE(place != std::string::npos, one.part);
    std::string text = right;
    text.replace(place, one.part.size(), one.by);
    const std::string name = std::to_string(++number) + "-wrong.lua";
    const auto result = run_inside({"check", folder.write(name, text), "--quiet"});
    CHECK(result.exit_status == 65);
    const std::string says = "/" + std::to_string(number) + "-" + one.says;
    CHECK_MESSAGE(result.err.find(says) != std::string::npos, one.by << "\n" << result.err << says);
    CHECK(std::count(result.err.begin(), result.err.end(), '\n') == 1);
  }
}

TEST_CASE("protocol file: what init writes holds, and functions lists all that a file may use") {
  const TemporaryFolder folder;
  for (const char* name : {"", "raft"}) {
    const auto words =
        *name == '\0' ? std::vector<std::string>{"init"} : std::vector<std::string>{"init", name};
    const std::string file = folder.write(std::string(name) + "-copy.lua", run_inside(words).out);
    CHECK(run_inside({"check", file, "--quiet"}).exit_status == 0);
  }
  CHECK(run_inside({"init", "raf"}).err.find("did you mean 'raft'?") != std::string::npos);

  // An unknown name is told all that are known.
  const auto unknown = run_inside({"check", folder.write("x.lua", "protocol(\"x\", xyz)\n")});
  const std::string accepted = unknown.err.substr(unknown.err.find("accepted: ") + 10);
  const std::string reference = run_inside({"list", "functions"}).out;
  const std::string page = test::read_file(SCRUTINEER_SOURCE_DIR "/docs/protocol-files.md");
  std::istringstream names(accepted.substr(0, accepted.find(", in: ")));
  std::size_t count = 0;
  for (std::string name; names >> name; ++count) {
    if (name.back() == ',') name.pop_back();
    const bool is_told = reference.find("\nfunction " + name + "(") != std::string::npos ||
                         reference.find("\n" + name + " ") != std::string::npos;
    CHECK_MESSAGE(is_told, name);
    CHECK_MESSAGE(page.find("`" + name + "`") != std::string::npos, name);
  }
  CHECK(count > 30);
}

TEST_CASE("protocol file: a message shows a record whose first member says nothing") {
  const TemporaryFolder folder;
  const std::string file = folder.write("pair.lua", R"(
protocol("pair", "nobody is told")
volatile { got = node_or_none }
message "Tell" { pair = record_of { a = node_or_none, b = node_or_none } }
function input.Say(me) broadcast(Tell { pair = { a = none, b = me.id } }) end
function receive.Tell(me, m) me.got = m.pair.b end
invariant("quiet", "nobody is told", function(a) return a.got == none end)
)");
  CHECK(has(run_inside({"check", file}).out, "sends Tell pair {b n1}"));
}

TEST_CASE("protocol file: a trace is read with its file, and replays") {
  const TemporaryFolder folder;
  const std::string ring = folder.write("ring.lua", read_file(examples + "ring.lua"));
  const std::string trace = folder.path() + "/trace.json";
  const std::string variant = ring + ":pass-on-everything";
  CHECK(run_inside({"check", variant, "--trace", trace, "--quiet"}).exit_status == 1);
  CHECK(run_inside({"replay", trace}).exit_status == 0);
  CHECK(run_inside({"show", trace}).out.find("one_leader IS VIOLATED") != std::string::npos);
  const auto why = run_inside({"why-not", trace, "--step", "1", "Stand(n1)"});
  CHECK(why.out.find("me.leader == none") != std::string::npos);
}

TEST_CASE("protocol file: a check is not resumed with another text") {
  const TemporaryFolder folder;
  const std::string text = read_file(examples + "ring.lua");
  const std::string file = folder.write("ring.lua", text);
  const std::string job = folder.path() + "/job";
  const std::string program = SCRUTINEER_PROGRAM;
  const auto run = [&](const std::string& words) { return run_shell(program + " " + words); };
  CHECK(run("check " + file + " --checkpoint " + job + " --quiet").exit_status == 0);
  CHECK(run("resume " + job + " --quiet").exit_status == 0);
  folder.write("ring.lua", text + "-- other\n");
  const auto refused = run("resume " + job + " --quiet");
  CHECK(refused.exit_status == 65);
  CHECK(refused.err.find("ring.lua has changed since") != std::string::npos);
}

TEST_CASE("protocol file: a settings file names one, and one of its variants") {
  const TemporaryFolder folder;
  folder.write("lock.lua", read_file(examples + "lease-lock.lua"));
  const auto status = [&](const std::string& text) {
    return run_inside({"check", folder.write("mine.toml", text), "--quiet"}).exit_status;
  };
  const std::string protocol = "protocol = 'lock.lua'\n";
  CHECK(status(protocol) == 0);
  CHECK(status(protocol + "variant = 'blind-writes'\n") == 1);
  CHECK(status(protocol + "variant = 'split-brain'\n") == 65);
  CHECK(status(protocol + "[questions.seen]\nreaches = 'a.leads'\nsentence = 'one leads'\n") == 0);
}

TEST_CASE("protocol file: a dry run tries a crash, and a trace to start from has its protocol") {
  const TemporaryFolder folder;
  const std::string text = read_file(examples + "new.lua");
  const std::string file = folder.write("late.lua", text + "function crash(me) me.foo = 1 end\n");
  const ProgramResult dry = run_inside({"check", file, "--dry-run"});
  CHECK(dry.exit_status == 65);
  CHECK_MESSAGE(dry.err.find("unknown member of a node 'foo'") != std::string::npos, dry.err);
  const std::string trace = folder.path() + "/two.json";
  CHECK(run_inside({"check", "split-brain", "--trace", trace, "--quiet"}).exit_status == 1);
  CHECK(run_inside({"check", file, "--start", trace}).exit_status == 64);
  CHECK(run_inside({"check", "--start", trace, "--quiet"}).exit_status == 1);
}

TEST_CASE("protocol file: inputs wait, wherever the file has them") {
  const std::string wait =
      "function input.Stand(me) me.stands = true end\n"
      "waits_for_silence(\"Stand\", \"leader\")\n";
  for (const char* parameter : {"peer", "late", "lock"}) {
    const std::string ask = "function input.Ask(me, " + std::string(parameter) + ")" +
                            (std::string(parameter) == "late" ? " wants(not me.asked)" : "") +
                            " me.asked = true end\n";
    for (const std::string& inputs : {wait + ask, ask + wait}) {
      CAPTURE(inputs);
      const TemporaryFolder folder;  // a file is read once
      const std::string file = folder.write("wait.lua", R"(protocol("wait", "-")
usual { timeouts = "suspect" }
service "lock" { taken = flag }
volatile { stands = flag, asked = flag }
function signal(me) return true end
function heeds(me) return all_nodes - me.id end
)" + inputs + R"(invariant("never", "no node stands", function(a) return not a.stands end)
reachable("asked", "somebody asks", function(a) return a.asked end)
)");
      CHECK(run_inside({"check", file, "--quiet"}).out.starts_with("HOLDS"));
    }
  }
}

TEST_CASE("protocol file: one without an invariant can be asked questions") {
  const TemporaryFolder folder;
  const std::string file = folder.write("bare.lua", R"(protocol("bare", "-")
volatile { x = up_to(2) }
function input.Go(me) needs(me.x < 2) me.x = me.x + 1 end
)");
  const ProgramResult nothing = run_inside({"check", file});
  CHECK(nothing.exit_status == 64);
  CHECK(nothing.err.find("there is nothing to check") != std::string::npos);
  CHECK(run_inside({"suite", file}).exit_status == 65);
  CHECK(run_inside({"check", file, "--reaches", "a.x == 2", "--quiet"}).exit_status == 0);
  CHECK(run_inside({"check", file, "--holds", "a.x < 2", "--quiet"}).exit_status == 1);
}

TEST_CASE("protocol file: where links are queues, no node has one to itself") {
  const ProgramResult one =
      run_inside({"check", examples + "ring.lua", "--servers", "1", "--set", "network=fifo"});
  CHECK(one.exit_status == 65);
  CHECK_MESSAGE(one.err.find("has no queue to itself") != std::string::npos, one.err);
}

TEST_CASE("protocol file: a suite names one, its settings and its variants") {
  const TemporaryFolder folder;
  folder.write("lock.lua", read_file(examples + "lease-lock.lua"));
  const std::string suite = folder.write("gate.toml", R"(
[defaults]
protocol = "lock.lua"
[[run]]
name = "holds"
deadline = [1, 2]
[[run]]
variant = "blind-writes"
expect = { one_leader = { verdict = "violated", length = 5 } }
[[run]]
name = "question"
properties = ["holds: not a.leads or a.seen > 0"]
)");
  const auto result = run_inside({"suite", suite, "--no-cache"});
  CHECK_MESSAGE(result.exit_status == 0, result.out << result.err);
  CHECK(result.out.find("4 runs: 4 passed") != std::string::npos);
}

// Each is broken in the same way, whatever the words in which the property is written.
TEST_CASE("protocol file: what a property reads is found, wherever the file has it") {
  const std::string rules = R"(protocol("lamp", "it stays on")
volatile { state = one_of("off", "on") }
function input.Switch(me)
  if me.state == "off" then me.state = "on" else me.state = "off" end
end
)";
  for (const std::string property :
       {"Lamp = {} Lamp.self = Lamp function Lamp.stays(a, b) return a.state == 'off' or b.state "
        "== 'on' end "
        "step_invariant('stays', '-', function(before, after) return Lamp.stays(before, after) "
        "end)",
        "step_invariant('stays', '-', function(before, after) return before.\nstate == 'off' or "
        "after.\nstate == 'on' end)",
        "local is_on = { on = true } step_invariant('stays', '-', function(before, after) "
        "return not is_on[before.state] or is_on[after.state] or false end)"}) {
    CAPTURE(property);
    const TemporaryFolder folder;  // a file is read once
    const std::string file = folder.write("lamp.lua", rules + property + "\n");
    CHECK(run_inside({"check", file, "--quiet"}).exit_status == 1);
  }
}

TEST_CASE("protocol file: a guard in what others notice of a node matters") {
  const TemporaryFolder folder;
  const std::string file = folder.write("calm.lua", R"(protocol("calm", "one after the other")
guard("heard", "whoever leads is heard")
volatile { leads = flag }
function input.Stand(me) me.leads = true end
waits_for_silence("Stand", "a leader")
function signal(me) return me.leads and guards.heard end
reachable("led", "somebody leads", function(a) return a.leads end)
)");
  const std::vector<std::string> check = {
      "check", file, "--set", "timeouts=suspect", "--quiet", "--set", "guards.heard=false"};
  CHECK(run_inside(check).exit_status == 0);
}

TEST_CASE("protocol file: a guard that decides whether a property says anything matters") {
  const TemporaryFolder folder;
  const std::string file =
      folder.write("note.lua", R"(protocol("note", "whoever goes leaves a note")
guard("notes", "whoever goes leaves a note")
persistent { went = flag, noted = flag }
function input.Go(me) needs(not me.went) me.went = true me.noted = guards.notes end
invariant("honest", "only who went has a note", function(a) return a.went or not a.noted end)
premise("honest", "a node has a note", function(a) return a.noted end)
)");
  const ProgramResult result = run_inside({"check", file, "--set", "guards.notes=false"});
  CHECK(result.out.find("honest says nothing here") != std::string::npos);
  CHECK_MESSAGE(result.out.find("notes is off and") == std::string::npos, result.out);
}

TEST_CASE("protocol file: no guard or setting takes an input away") {
  const TemporaryFolder folder;
  const std::string file = folder.write("choose.lua", R"(protocol("choose", "two ways to rise")
guard("calm", "nobody rises twice")
volatile { rank = up_to(2) }
function input.Rise(me) needs(me.rank == 0) me.rank = 1 end
if not guards.calm then
  function input.RiseAgain(me) needs(me.rank == 1) me.rank = 2 end
end
invariant("low", "no rank is 2", function(a) return a.rank < 2 end)
)");
  CHECK(run_inside({"check", file, "--quiet"}).exit_status == 0);
  const ProgramResult other = run_inside({"check", file, "--set", "guards.calm=false"});
  CHECK(other.exit_status == 65);
  CHECK(other.err.find("has other inputs, messages or members") != std::string::npos);
}

TEST_CASE("protocol file: a question about what can follow has a name") {
  const std::string text = R"(protocol("trap", "whoever rests never leads")
guard("wakes", "whoever rests wakes up")
volatile { state = one_of("idle", "leads", "rests") }
function input.Lead(me) needs(me.state == "idle") me.state = "leads" end
function input.Rest(me) needs(me.state ~= "rests") me.state = "rests" end
function input.Wake(me) needs(me.state == "rests" and guards.wakes) me.state = "idle" end
reachable("led", "somebody leads", function(a) return a.state == "leads" end)
question("led_possible", "somebody can always lead", "always possible: led")
)";
  const TemporaryFolder folder;
  const std::string file = folder.write("trap.lua", text);
  const std::vector<std::string> check = {"check", file, "--property", "led_possible", "--quiet"};
  CHECK(run_inside(check).out.starts_with("HOLDS"));
  std::vector<std::string> broken = check;
  broken.insert(broken.end(), {"--set", "guards.wakes=false"});
  CHECK(run_inside(broken).exit_status == 1);
  CHECK(run_inside({"list", "properties", file}).out.find("led_possible") != std::string::npos);
  std::string wrong = text;
  wrong.replace(wrong.find("possible: led"), 13, "possible: ledd");
  const std::string says = run_inside({"check", folder.write("wrong.lua", wrong)}).err;
  CHECK_MESSAGE(says.find("wrong.lua:8: question led_possible asks 'always possible: ledd'; acc") !=
                    std::string::npos,
                says);
}

}  // namespace scrutineer::test
