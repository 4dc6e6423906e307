// A check for any number of terms: what it says, and where it has to stop.
#include <doctest/doctest.h>

#include "checks/protocols/raft/search.h"
#include "cli/files/protocols.h"
#include "tests/configurations.h"
#include "tests/election/variants.h"
#include "tests/run_program.h"

namespace scrutineer::test {
namespace {

Outcome<kit::ReadableModel> checked(const std::string& settings, const CheckOptions& options = {}) {
  raft::PropertyChoice choice;
  choice.names = {"election_safety", "leader_elected"};
  return raft::search(settings_of("terms=relative " + settings), choice, options,
                      raft::every_reduction);
}

}  // namespace

TEST_CASE("relative terms: what falls up to max_term is told, what falls later is open") {
  const auto holds = checked("");
  CHECK(holds.verdict == Verdict::holds);
  CHECK(holds.distinct == 1500);
  CHECK(holds.properties[1].trace);
  const auto later = checked("guards.clear_votes=false");
  CHECK(later.verdict == Verdict::incomplete);
  CHECK(later.stop == StopReason::max_term);
  const auto falls = checked("guards.clear_votes=false max_term=3");
  CHECK(falls.verdict == Verdict::violated);
  REQUIRE(falls.properties[0].trace);
  CHECK(falls.properties[0].trace->steps.size() == 9);
}

TEST_CASE("relative terms: a search that is cut off says nothing that it cannot show") {
  for (const std::uint64_t states : {3U, 50U, 500U}) {
    CheckOptions options;
    options.search.limits.states_max = states;
    const auto cut = checked("", options);
    CHECK(cut.verdict == Verdict::incomplete);
    for (const auto& one : cut.properties) CHECK(one.verdict == PropertyVerdict::undecided);
  }
  CHECK(
      run_inside({"check", "raft", "--set", "terms=relative", "--max-states", "50"}).exit_status ==
      2);
}

TEST_CASE("relative terms: where they have no meaning they are refused") {
  for (const char* settings : {"network=rpc", "max_term=1", "max_term=7",
                               "guards.check_heartbeat_term=false", "mitigations.leases=true"}) {
    CAPTURE(settings);
    const Subject& raft = *cli::find_protocol("raft");
    const Settings values = raft::values_of(settings_of(std::string("terms=relative ") + settings));
    CHECK_THROWS_AS(raft.require_supported(values), SettingError);
  }
  const ProgramResult alarm =
      run_inside({"check", "raft", "--set", "terms=relative", "--property", "no_false_alarm"});
  CHECK(alarm.exit_status == 65);
  CHECK(run_inside({"check", "raft", "--set", "terms=relative", "--set", "max_entries=1"})
            .exit_status == 65);
}

TEST_CASE("relative terms: max_lag says how far servers may be apart") {
  const ProgramResult told = run_inside({"check", "raft", "--set", "max_lag=2"});
  CHECK(told.exit_status == 0);
  CHECK(told.out.find("11,981 distinct") != std::string::npos);
  CHECK(told.out.find("while no server is 3 behind another") != std::string::npos);
}

}  // namespace scrutineer::test
