// Nodes, messages and services of more than 64 bits, and logs of more than three entries.
#include <doctest/doctest.h>

#include <string>

#include "model/kit/machine.h"
#include "model/raft/protocols.h"
#include "tests/cli/json_run.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

// With `most` 255 a node has 136 bits, a message 88 and the service 76. Runs use only the smallest
// numbers, and the guards of the handlers keep the tables as small.
std::string gossip_protocol(int most) {
  return "local most = " + std::to_string(most) + R"(
local room = most == 255 and 8 or 2
protocol("gossip", "nodes tell each other whom they heard")
usual { servers = 3, network = "at-most-once" }
guard("once", "a node listens to one other node only")
persistent { term = term, heard = by_node(record_of { n = up_to(most), k = up_to(most) }) }
volatile { order = list_of(record_of { who = node_or_none, n = up_to(most) }, room), told = flag }
message "Tell" { news = list_of(record_of { who = node_or_none, n = up_to(most) }, room) }
service "desk" { stamps = list_of(up_to(most), room + 1) }
function input.Speak(me, desk)
  needs(not me.told and #desk.stamps < 2)
  desk.stamps = desk.stamps + 1
  me.told, me.term = true, term_0 + 1
  broadcast(Tell { news = { { who = me.id, n = #desk.stamps } } })
end
function receive.Tell(me, m)
  if #m.news == 0 or me.heard[m.from].n > 0 or #me.order == 2 then return end
  if guards.once and #me.order == 1 then return end
  me.heard = me.heard:with(m.from, { n = m.news[1].n, k = 1 })
  me.order = me.order + m.news[1]
end
invariant("one_source", "nobody hears two nodes", function(a) return #a.order < 2 end)
step_invariant("keeps", "a node keeps its term", function(before, after)
  return after.term >= before.term
end)
)";
}

std::string long_log_protocol(const std::string& kind, int entries) {
  return "local kind, entries = " + kind + ", " + std::to_string(entries) + R"(
protocol("writer", "nodes append to their logs")
usual { servers = 2 }
persistent { book = kind, at = numbers_by_node(10), short = log }
function input.Append(me)
  needs(#me.book < entries)
  me.book = me.book + entry(term_0 + 1, me.id)
  me.at = me.at:with(me.id, #me.book)
  me.short = me.book:first(min(#me.book, 3))
end
invariant("short", "no log is full", function(a) return a.at:of(a.id) < entries end)
)";
}

}  // namespace

TEST_CASE("wide values: a file has the counts of the same protocol with narrow ranges") {
  const TemporaryFolder folder;
  const std::string wide = folder.write("wide.lua", gossip_protocol(255));
  const std::string narrow = folder.write("narrow.lua", gossip_protocol(2));
  for (const std::string more :
       {" --no-reduction", " --no-reduction --set max_crashes=1 --set network=fifo", "",
        " --no-reduction --set guards.once=false"}) {
    CAPTURE(more);
    const auto one = check_json(wide + more);
    const auto other = check_json(narrow + more);
    CHECK(one.at("verdict") == (has(more, "guards") ? "violated" : "holds"));
    for (const char* key : {"verdict", "levels", "generated", "reductions"}) {
      CHECK(one.at(key) == other.at(key));
    }
    CHECK(property_in(one, "one_source").at("length") ==
          property_in(other, "one_source").at("length"));
    CHECK(one.at("distinct") > 10);
  }
}

TEST_CASE("wide values: a counterexample is saved, replayed, shown and asked about") {
  const TemporaryFolder folder;
  const std::string wide = folder.write("wide.lua", gossip_protocol(255));
  const std::string trace = folder.path() + "/trace.json";
  const ProgramResult found =
      run_line("check " + wide + " --set guards.once=false --trace " + trace);
  CHECK(found.exit_status == 1);
  CHECK(has(found.out, "4 steps"));
  // Another process has stored no wide value.
  CHECK(has(run_scrutineer("replay " + trace).out, "one_source"));
  CHECK(has(run_scrutineer("show " + trace).out, "{who n1, n 1}"));
  CHECK(run_line("simulate " + wide + " --set guards.once=false --seed 1").exit_status == 1);
  CHECK(run_inside({"check", wide, "--holds", "a.heard[b.id].n < 3"}).exit_status == 0);
  CHECK(run_inside({"check", wide, "--holds", "a.heard[b.id].n < 2"}).exit_status == 1);
}

TEST_CASE("wide values: a log has the room that its file asks for") {
  const TemporaryFolder folder;
  for (const int room : {5, 10}) {
    const std::string name = std::to_string(room);
    const std::string kind = "log(" + name + ")";
    const std::string file = folder.write(name + ".lua", long_log_protocol(kind, room));
    const std::string trace = folder.path() + "/" + name + ".json";
    const ProgramResult found = run_line("check " + file + " --trace " + trace);
    CHECK(has(found.out, name + " steps"));
    CHECK(has(run_line("show " + trace).out, "1:n1 1:n1 1:n1 1:n1 1:n1"));
    const std::string longer =
        folder.write(name + "-longer.lua", long_log_protocol(kind, room + 1));
    CHECK(has(run_line("check " + longer).err,
              "longer.lua:7: a log has at most " + name + " entries"));
  }
  const std::string two = folder.write("two.lua", long_log_protocol("log(2)", 3));
  CHECK(has(run_line("check " + two).err, "two.lua:7: a log has 3 entries; accepted here: 2"));
}

TEST_CASE("wide values: the built-in Raft replicates and commits seven entries") {
  raft::Settings settings;
  settings.servers = 3;
  settings.max_term = 1;
  settings.max_entries = 7;
  settings.network = raft::Network::at_most_once;
  const kit::Machine machine(raft::full_protocol_of(settings), raft::surroundings_of(settings));
  CHECK(kit::is_wide(machine.protocol().node_fields()));
  kit::World world = machine.initial();
  // Takes the first step of this kind until there is none, or as often as given.
  const auto take = [&](std::string_view kind, int most = 100) {
    for (std::optional<kit::World> next = world; next && most > 0; --most) {
      world = *std::exchange(next, std::nullopt);
      machine.for_each_step(world, [&](const kit::Action& action, const kit::World& after) {
        if (!next && machine.kinds().names[action.kind] == kind) next = after;
      });
      if (next) world = *next;
    }
  };
  take("Timeout", 1);
  for (const char* kind : {"ReceiveRequestVote", "ReceiveVote", "BecomeLeader", "ClientRequest"})
    take(kind);
  for (int round = 0; round < 2; ++round) {
    take("SendAppend", 1);
    take("ReceiveAppend");
    take("ReceiveAppendReply");
  }
  const raft::Codec codec(machine.protocol().extent());
  for (ServerId i = 1; i <= 3; ++i) {
    const raft::Replica replica = codec.member(world.node[at(i)]).server.replica;
    CHECK(replica.log.size() == 7);
    CHECK(replica.commit == 7);
  }
  CHECK(codec.member(world.node[1]).server.replica.match.of(3) == 7);
  CHECK(world.marks.size() == 7);
  CHECK(has(run_line("check raft --set max_entries=8").err, "0 to 7"));
}

}  // namespace scrutineer::test
