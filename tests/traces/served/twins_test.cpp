// Two sets of rules side by side: what nobody can tell apart is alike, whatever servers know.
#include "traces/served/twins.h"

#include <doctest/doctest.h>

#include "properties/script/protocol_file.h"
#include "tests/run_program.h"
#include "traces/served/services.h"
#include "traces/text/settings.h"

namespace scrutineer::test {
namespace {

served::Likeness without(const std::string& guard, const std::string& max_term,
                         std::size_t pairs_max = 20'000) {
  const std::string file = SCRUTINEER_SOURCE_DIR "/examples/protocols/raft.lua";
  const served::Services raft(read_protocol(file, read_file(file)));
  Settings values = raft.variants().front().settings;
  assign_text(values, "servers", "2");
  assign_text(values, "max_term", max_term);
  const served::Settings correct = raft.configured(values);
  if (!guard.empty()) assign_text(values, "guards." + guard, "false");
  const served::Settings broken = raft.configured(values);
  return served::compare(*broken.machine, *correct.machine, raft.clusters(extent_of(correct)),
                         pairs_max, nullptr);
}

}  // namespace

TEST_CASE("twins: rules that leave something behind which nobody looks at are alike") {
  CHECK(without("", "2") == served::Likeness::alike);
  CHECK(without("clear_votes", "1") == served::Likeness::alike);
  CHECK(without("recheck_before_leading", "1") == served::Likeness::alike);
}

TEST_CASE("twins: one message or one answer that differs tells them apart") {
  CHECK(without("wait_for_quorum", "1") == served::Likeness::different);
  CHECK(without("check_heartbeat_term", "2") == served::Likeness::different);
}

TEST_CASE("twins: beyond the states that were looked at nothing is known") {
  CHECK(without("", "2", 10) == served::Likeness::unknown);
}

}  // namespace scrutineer::test
