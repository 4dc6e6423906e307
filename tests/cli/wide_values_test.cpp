// The built-in Raft with nodes of more than 64 bits.
#include <doctest/doctest.h>

#include <string>

#include "model/kit/machine.h"
#include "model/raft/protocols.h"
#include "tests/cli/json_run.h"
#include "tests/run_program.h"

namespace scrutineer::test {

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
