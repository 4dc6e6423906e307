// Functions of protocol files: that they are functions of their arguments, and what keeps them so.
#include "model/lua/scripted_protocol.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>

#include "model/kit/condition.h"
#include "model/packed/tables.h"
#include "tests/run_program.h"

namespace scrutineer::script {
namespace {

const std::string examples = SCRUTINEER_SOURCE_DIR "/examples/protocols/";

struct Asked {
  ServerId node;
  kit::Value value;
  kit::Event event;
  kit::Outcome outcome;
};

std::string refusal(const std::string& text) {
  try {
    (void)Interpreter(read_script("x.lua", text), {});
  } catch (const kit::RuleFault& fault) {
    return fault.what();
  }
  return "";
}

}  // namespace

TEST_CASE("script: every turn has the same outcome in whatever order they are taken") {
  std::size_t turns = 0;
  for (const char* file : {"raft.lua", "ring.lua", "zookeeper-fast-election.lua", "sentinel.lua"}) {
    CAPTURE(file);
    const auto script = read_script(file, test::read_file(examples + file));
    const Configuration configuration{2, 2, {}, {}};
    const auto protocol = std::make_shared<const ScriptedProtocol>(script, configuration);
    kit::Bounds bounds;
    bounds.servers = 2;
    const kit::Tables tables(kit::Machine(protocol, bounds));
    std::deque<Asked> all;  // which moves nothing
    for (const ServerId i : {1, 2}) {
      std::vector<kit::Event> events(protocol->inputs().size());
      for (unsigned k = 0; k < events.size(); ++k) events[k].number = k;
      for (const kit::Letter& letter : tables.messages()) {
        if (letter.envelope.to != i) continue;
        events.emplace_back().kind = kit::Event::Kind::delivery;
        events.back().message = letter.value;
      }
      for (const kit::Value value : tables.locals(i)) {
        for (const kit::Event& event : events) {
          all.push_back({i, value, event, protocol->turn(i, value, event)});
        }
      }
    }
    turns += all.size();
    const ScriptedProtocol other(script, configuration);
    for (std::size_t k = all.size(); k > 0; --k) {
      const Asked& one = all[k - 1];
      REQUIRE(other.turn(one.node, one.value, one.event) == one.outcome);
    }
  }
  CHECK(turns > 1000);
}

TEST_CASE("script: what the text shows is refused before anything runs") {
  CHECK(refusal("local x = 1\nfunction f()\n  x = 2\nend") ==
        "x.lua:3: a function may change only `me` and its own local variables, not 'x', in: x = 2");
  CHECK(refusal("local x = 7 / 2") ==
        "x.lua:1: / gives fractions, as 7 / 2 gives 3.5; accepted: //, which gives 3, "
        "in: local x = 7 / 2");
  CHECK(refusal("local x = 1 < 2 < 3") ==
        "x.lua:1: one comparison at a time: a < b and b < c, "
        "in: local x = 1 < 2 < 3");
  CHECK(refusal("x = = 1") == "x.lua:1: unexpected symbol near '=', in: x = = 1");
  CHECK(refusal("\033Lua") != "");
}

TEST_CASE("script: comments, texts and nested functions do not confuse the rewriting") {
  const Rewritten result = rewritten({"x.lua", 9}, R"(-- a == b
local t = { "a == b", [[ c < d ]], ['e'] = 1 --[==[ f > g ]==] }
local function f(x) return function(y) return x == y and not (x < 1) end end
for i = 1, 3 do if f(i)(i) then goto next end ::next:: end
repeat local done = true until done
return f, t, #t >= 2 or nil
)");
  std::vector<std::string> texts;
  for (const Site& site : result.sites) {
    if (!site.comparator.empty()) texts.push_back(site.text);
  }
  CHECK(texts == std::vector<std::string>{"x == y", "x < 1", "#t >= 2"});
  CHECK(result.free_names.empty());
  CHECK(std::count(result.text.begin(), result.text.end(), '\n') == 6);
}

TEST_CASE("script: a member that would not fit is refused, not cut off") {
  const std::string text = R"(
protocol("t", "t")
volatile { a = up_to(255), b = up_to(255), c = up_to(255), d = up_to(255), e = up_to(255),
           f = up_to(255), g = up_to(255), h = up_to(255) }
function input.X(me) end
reachable("r", "r", function(a) return a.up end)
)";
  CHECK_THROWS_WITH_AS((void)ScriptedProtocol(read_script("x.lua", text), {}),
                       "x.lua: a node needs 65 bits; accepted: 64, so fewer or smaller members",
                       kit::RuleFault);
}

}  // namespace scrutineer::script
