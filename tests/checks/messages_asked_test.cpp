// Questions about messages in flight, against a plain enumeration of states: no tables, no
// reductions, no Lua.
#include <doctest/doctest.h>

#include <functional>
#include <map>
#include <set>

#include "checks/check.h"
#include "checks/protocols/kit_subject.h"
#include "cli/files/protocols.h"
#include "tests/paths.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

using kit::World;

// A struct of a protocol, whose members are read by their names.
struct Members {
  std::span<const kit::FieldPlace> fields;
  kit::Value value;
  [[nodiscard]] std::uint64_t operator[](std::string_view name) const {
    const auto place = std::find_if(fields.begin(), fields.end(),
                                    [&](const kit::FieldPlace& one) { return one.name == name; });
    REQUIRE(place != fields.end());
    return place->number_in(value);
  }
  [[nodiscard]] std::string word(std::string_view name) const {
    const auto place = std::find_if(fields.begin(), fields.end(),
                                    [&](const kit::FieldPlace& one) { return one.name == name; });
    REQUIRE(place != fields.end());
    return std::string(place->words[place->number_in(value)]);
  }
};

using Asked = std::function<bool(const Members& m, const Members& a, ServerId id)>;

// Steps to the nearest state with a message and a node of which this is true; nothing if there is
// none.
std::optional<std::size_t> nearest(const kit::Machine& machine, const Asked& is_so) {
  std::map<World, std::size_t> known = {{machine.initial(), 0}};
  std::vector<World> rest = {machine.initial()};
  const kit::Protocol& rules = machine.protocol();
  for (std::size_t k = 0; k < rest.size(); ++k) {
    const World world = rest[k];
    for (const kit::Value message : world.messages) {
      for (ServerId i = 1; i <= rules.servers(); ++i) {
        const Members a{rules.node_fields(), world.node[at(i)]};
        if (is_so({rules.message_fields(), message}, a, i)) return known.at(world);
      }
    }
    const std::size_t length = known.at(world) + 1;
    machine.for_each_step(world, [&](const kit::Action&, const World& next) {
      if (known.emplace(next, length).second) rest.push_back(next);
    });
  }
  return std::nullopt;
}

struct Row {
  std::string protocol;
  std::vector<std::string> settings;
  std::string question;
  Asked is_so;  // what violates it, or is sought
};

std::vector<Row> rows() {
  const std::string file = test_paths::source() + "/examples/protocols/raft.lua";
  const Asked later = [](const Members& m, const Members& a, ServerId) {
    return m.word("type") == "Vote" && m["term"] > a["term"];
  };
  const Asked to_leader = [](const Members& m, const Members& a, ServerId id) {
    return m["to"] == static_cast<std::uint64_t>(id) && a.word("role") == "leader" &&
           m["term"] > a["term"];
  };
  const Asked from_the_dead = [](const Members& m, const Members& a, ServerId id) {
    return m["from"] == static_cast<std::uint64_t>(id) && a["up"] == 0;
  };
  const Asked to_itself = [](const Members& m, const Members&, ServerId) {
    return m["from"] == m["to"];
  };
  const Asked old_vote = [](const Members& m, const Members& a, ServerId id) {
    return m.word("type") == "Vote" && m["granted"] != 0 && a.word("role") == "follower" &&
           m["to"] == static_cast<std::uint64_t>(id) && m["term"] == a["term"];
  };
  const std::string vote = R"(not (m.type == "Vote" and m.term > a.term))";
  const std::string leader = R"(m.to == a.id and a.role == "leader" and m.term > a.term)";
  const std::string old = R"(m.type == "Vote" and m.granted and m.to == a.id)"
                          R"( and a.role == "follower" and m.term == a.term)";
  std::vector<Row> all;
  for (const std::string& protocol : {std::string("raft"), file}) {
    all.push_back({protocol, {"servers=2"}, "holds: " + vote, later});
    all.push_back({protocol, {"max_term=1"}, "holds: " + vote, later});
    all.push_back({protocol, {"servers=2"}, "reaches: " + leader, to_leader});
    all.push_back({protocol, {"servers=2"}, "holds: m.from ~= m.to", to_itself});
    all.push_back({protocol,
                   {"servers=2", "max_term=1", "max_crashes=1"},
                   "reaches: m.from == a.id and not a.up",
                   from_the_dead});
    all.push_back({protocol, {"servers=2"}, "reaches: " + old, old_vote});
    all.push_back({protocol,
                   {"servers=2", "network=at-most-once", "max_crashes=1"},
                   "reaches: " + old,
                   old_vote});
  }
  return all;
}

}  // namespace

TEST_CASE("messages in flight: questions have the answers of a plain enumeration") {
  std::size_t found = 0;
  for (const Row& row : rows()) {
    CAPTURE(row.protocol);
    CAPTURE(row.question);
    const Subject& protocol =
        cli::find_protocol(row.protocol)->asking(std::vector<std::string>{row.question});
    Settings values(protocol.settings);
    for (const std::string& text : row.settings) {
      assign_text(values, text.substr(0, text.find('=')), text.substr(text.find('=') + 1));
    }
    const auto configured = protocol.rulebook()->configured(values);
    const auto expected = nearest(*configured.machine, row.is_so);
    if (expected) ++found;
    const PropertyChoice choice = protocol.choose(values, std::vector<std::string>{row.question});
    ReductionPlan plan = protocol.plan(values, choice, protocol.all_reductions());
    REQUIRE(plan.switched_off.size() >= 2);
    CHECK(plan.switched_off[0].reason == row.question + " speaks of messages in flight");
    Check check{&protocol, "", "", values, choice, plan};
    const CheckOutcome outcome = run_searches(check, {});
    plan = check.reductions;
    REQUIRE(outcome.properties.size() == 1);
    const CheckedProperty& one = outcome.properties[0];
    REQUIRE((one.trace.has_value()) == expected.has_value());
    if (expected) CHECK(one.length() == *expected);
    CHECK(one.verdict == ((one.kind == PropertyKind::reachable) == expected.has_value()
                              ? PropertyVerdict::holds
                          : expected ? PropertyVerdict::violated
                                     : PropertyVerdict::expectation_not_met));
  }
  CHECK(found >= 6);
  CHECK(found < rows().size());
}

TEST_CASE("messages in flight: a constraint leaves out the states of a plain enumeration") {
  for (const std::string& protocol :
       {std::string("raft"), test_paths::source() + std::string("/examples/protocols/raft.lua")}) {
    CAPTURE(protocol);
    const std::string constraint = R"(within: not (m.type == "Vote" and m.term > a.term))";
    const Subject& asked =
        cli::find_protocol(protocol)->asking(std::vector<std::string>{constraint});
    Settings values(asked.settings);
    assign_text(values, "servers", "2");
    const auto configured = asked.rulebook()->configured(values);
    const kit::Protocol& rules = configured.machine->protocol();
    const auto is_outside = [&](const World& world) {
      return std::any_of(world.messages.begin(), world.messages.end(), [&](kit::Value message) {
        const Members m{rules.message_fields(), message};
        const auto is_later = [&](ServerId i) {
          return m["term"] > Members{rules.node_fields(), world.node[at(i)]}["term"];
        };
        return m.word("type") == "Vote" && (is_later(1) || is_later(2));
      });
    };
    std::set<World> inside = {configured.machine->initial()};
    std::set<World> outside;
    std::vector<World> rest = {configured.machine->initial()};
    while (!rest.empty()) {
      const World world = rest.back();
      rest.pop_back();
      configured.machine->for_each_step(world, [&](const kit::Action&, const World& next) {
        if (is_outside(next)) {
          outside.insert(next);
        } else if (inside.insert(next).second) {
          rest.push_back(next);
        }
      });
    }
    CHECK(outside.size() > 10);
    const PropertyChoice none = asked.choose(values, std::vector<std::string>{"none"});
    const ReductionPlan plan = asked.plan(values, none, asked.all_reductions());
    CHECK(plan.in_force == ReductionNames{"symmetry"});
    CHECK(plan.switched_off[0].reason == constraint + " speaks of messages in flight");
    const CheckOutcome outcome = asked.check(values, none, {}, {});
    CHECK(outcome.stop == StopReason::constraint);
    CHECK(outcome.distinct == inside.size() + outside.size());
  }
}

TEST_CASE("messages in flight: a question that not every message can answer is refused before") {
  const auto refusal = [](std::vector<std::string> words) {
    words.insert(words.begin(), "check");
    const ProgramResult result = run_inside(words);
    CHECK(result.exit_status == 65);
    return result.err;
  };
  const auto has = [](const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
  };
  CHECK(has(refusal({"raft", "--holds", "m.granted"}), "'granted'"));
  CHECK(has(refusal({"raft", "--holds", "m.trm == a.term"}), "did you mean 'term'?"));
  CHECK(has(refusal({"raft", "--holds", "m.type == 'Vot'"}), "did you mean 'Vote'?"));
  CHECK(has(refusal({"raft", "--holds", "m.term <= after.term"}), "without before and after"));
  const ProgramResult future =
      run_inside({"possible", "raft", "--reaches", "m.type == 'Heartbeat'"});
  CHECK(future.exit_status == 65);
  CHECK(has(future.err, "a goal without m"));
}

TEST_CASE("messages in flight: a protocol file may speak of them in its own properties") {
  const TemporaryFolder folder;
  const std::string file = folder.write("tokens.lua", R"(
protocol("tokens", "each node numbers what it sends")
volatile { sent = up_to(2) }
message "Token" { number = up_to(2) }
function input.Send(me)
  needs(me.sent < 2)
  me.sent = me.sent + 1
  send(after(me.id), Token { number = me.sent })
end
function receive.Token(me, m) end
invariant("few", "a token's number is at most how many were sent",
          function(a, m) return m.from ~= a.id or m.number <= a.sent end)
reachable("second", "a second token travels", function(m) return m.number == 2 end)
)");
  CHECK(run_inside({"check", file, "--servers", "2"}).exit_status == 0);
  // Who has crashed counts from the beginning, and its token is still there.
  const ProgramResult crash =
      run_inside({"check", file, "--servers", "2", "--set", "max_crashes=1"});
  CHECK(crash.exit_status == 1);
  CHECK(crash.out.find("few is violated in 2 steps") != std::string::npos);
}

}  // namespace scrutineer::test
