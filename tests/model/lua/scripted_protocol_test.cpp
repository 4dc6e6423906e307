// Functions of protocol files: that they are functions of their arguments, and what keeps them so.
#include "model/lua/scripted_protocol.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>
#include <thread>

#include "model/kit/condition.h"
#include "model/kit/texts.h"
#include "model/packed/tables.h"
#include "tests/paths.h"
#include "tests/run_program.h"

namespace scrutineer::script {
namespace {

const std::string examples = test_paths::source() + "/examples/protocols/";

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

TEST_CASE("script: many threads get the outcomes and the faults that one thread gets") {
  const auto script = read_script("x.lua", R"(
protocol("t", "t")
volatile { n = up_to(255), past = list_of(up_to(255), 12) }
message "Tell" { past = list_of(up_to(255), 12) }
function input.X(me)
  me.past = me.past + me.n + 2 * me.n
  broadcast(Tell { past = me.past })
end
function receive.Tell(me, m) end
function signal(me) return 2 * me.n end
)");
  const auto answers_of = [](const ScriptedProtocol& rules) {
    std::vector<std::string> answers;
    for (std::uint64_t n = 0; n < 512; ++n) {
      const kit::Value node = kit::ValueEditor().set(rules.node_fields()[0], n % 256).value();
      try {
        const kit::Outcome outcome = rules.turn(1, node, {});
        answers.push_back(std::to_string(outcome.node) + " " + std::to_string(outcome.sent.at(0)));
      } catch (const kit::RuleFault& fault) {
        answers.emplace_back(fault.what());
      }
      try {
        answers.push_back(std::to_string(rules.signal(1, node)));
      } catch (const kit::RuleFault& fault) {
        answers.emplace_back(fault.what());
      }
    }
    return answers;
  };
  const ScriptedProtocol shared(script, {2, 1, {}, {}});
  std::array<std::vector<std::string>, 6> all;
  {
    std::vector<std::jthread> threads;
    threads.reserve(all.size());
    for (auto& answers : all) threads.emplace_back([&] { answers = answers_of(shared); });
  }
  const std::vector<std::string> alone = answers_of(ScriptedProtocol(script, {2, 1, {}, {}}));
  for (const auto& answers : all) CHECK(answers == alone);
  CHECK(alone[255] == "255");
  CHECK(alone[256].starts_with("x.lua:6: 256 is beyond"));
  CHECK(alone[257].starts_with("x.lua:10: a signal is"));
  CHECK(std::equal(alone.begin(), alone.begin() + 512, alone.begin() + 512));
}

TEST_CASE("script: an endless loop runs once for all turns that agree in what it read") {
  const ScriptedProtocol rules(read_script("x.lua", R"(
protocol("t", "t")
volatile { stuck = flag, a = up_to(255), b = up_to(255) }
function input.X(me)
  while me.stuck do end
  me.a = me.b
end
)"),
                               {});
  // A million rounds for each of these 4,096 nodes would take a quarter of an hour.
  for (std::uint64_t k = 0; k < 4096; ++k) {
    const auto node = [&](std::uint64_t stuck, std::uint64_t a) {
      return kit::value_of(rules.node_fields(), std::array<std::uint64_t, 4>{stuck, a, k % 256, 1});
    };
    const std::string fault =
        "x.lua:5: this takes more than a million rounds; does it end?, in: while me.stuck do end "
        "(" +
        kit::describe(rules, 1, node(1, k / 256)) + ", X)";
    REQUIRE_THROWS_WITH_AS((void)rules.turn(1, node(1, k / 256), {}), fault.c_str(),
                           kit::RuleFault);
    REQUIRE(rules.turn(1, node(0, k / 256), {}).node == node(0, k % 256));
  }
}

}  // namespace scrutineer::script
