// Two sets of rules side by side: what nobody can tell apart is alike, whatever servers know.
#include "checks/vacuity/twins.h"

#include <doctest/doctest.h>

#include <map>
#include <random>

#include "checks/protocols/kit_subject.h"
#include "checks/protocols/raft/subject.h"
#include "properties/lua/protocol_file.h"
#include "tests/configurations.h"
#include "tests/paths.h"
#include "tests/run_program.h"
#include "tests/sizes.h"
#include "traces/text/amounts.h"

namespace scrutineer::test {
namespace {

using served::Likeness;

// A configuration beside the same one with a guard on, and the default properties of both.
struct BothRules {
  static Settings with_on(Settings values, const Setting& guard) {
    values.set(guard, guard.usual);
    return values;
  }
  BothRules(const Subject& protocol, const Settings& values, const Setting& guard)
      : off(protocol.rulebook()->configured(values)),
        on(served::with_values(off, with_on(values, guard))),
        twins{{*off.machine, protocol.rulebook()->chosen(protocol.choose(off.values, {}), off)},
              {*on.machine, protocol.rulebook()->chosen(protocol.choose(off.values, {}), on)}} {}

  served::Settings off;
  served::Settings on;
  served::Twins twins;
};

Likeness without(const std::string& guard, const std::string& max_term,
                 std::size_t pairs_max = 20'000) {
  const std::string file = test_paths::source() + "/examples/protocols/raft.lua";
  const served::KitSubject raft(read_protocol(file, read_file(file)));
  Settings values = raft.variants.front().settings;
  assign_text(values, "servers", "2");
  assign_text(values, "max_term", max_term);
  assign_text(values, "guards." + guard, "false");
  const BothRules both(raft, values, setting_named(values.table(), "guards." + guard));
  return served::compare(both.twins, pairs_max);
}

// Holds the search of representatives against the plain comparison; returns the latter's answer.
Likeness require_same_likeness(const Settings& values, const Setting& guard) {
  const BothRules both(raft::subject(), values, guard);
  const Likeness plain = served::compare(both.twins, 3'000);
  const served::Parting parting = served::find_parting(both.twins, 1'000'000, 20'000);
  if (plain == Likeness::alike) CHECK(parting.is_impossible);
  if (plain != Likeness::different) return plain;
  CHECK(!parting.is_impossible);
  CHECK(served::compare(both.twins, 3'000, parting.ways) == Likeness::different);
  return plain;
}

}  // namespace

TEST_CASE("twins: rules that leave something behind which nobody looks at are alike") {
  CHECK(without("persist_vote", "2") == Likeness::alike);
  CHECK(without("clear_votes", "1") == Likeness::alike);
  CHECK(without("recheck_before_leading", "1") == Likeness::alike);
}

TEST_CASE("twins: one message or one answer that differs tells them apart") {
  CHECK(without("wait_for_quorum", "1") == Likeness::different);
  CHECK(without("check_heartbeat_term", "2") == Likeness::different);
}

TEST_CASE("twins: beyond the states that were looked at nothing is known") {
  CHECK(without("persist_vote", "2", 10) == Likeness::unknown);
  const Settings values = raft::values_of(settings_of("servers=4 guards.clear_votes=false"));
  const BothRules both(raft::subject(), values,
                       setting_named(values.table(), "guards.clear_votes"));
  for (const auto& limits : {std::pair(10U, 1'000'000U), {1'000'000U, 10U}}) {
    const served::Parting parting = served::find_parting(both.twins, limits.first, limits.second);
    CHECK(!parting.is_impossible);
    CHECK(parting.ways.empty());
  }
}

TEST_CASE("twins: the search of representatives agrees with the comparison of all pairs" *
          doctest::test_suite("unsanitized")) {
  std::map<Likeness, int> answers;
  for (unsigned seed = 0; seed < sized(40U, 160U); ++seed) {
    raft::Settings settings = seed % 2 == 0 ? random_settings(seed) : random_full_settings(seed);
    if (seed % 8 == 2) settings = random_mitigated_settings(seed);
    if (seed % 2 == 1) settings.servers = 2;
    settings.max_term = std::min(settings.max_term, 2);
    settings.max_entries = std::min(settings.max_entries, 1);
    Settings values = raft::values_of(settings);
    std::vector<const Setting*> guards;
    for (const Setting& row : values.table()) {
      const bool is_there =
          row.key.starts_with(guard_prefix) && (seed % 2 == 1 || !row.is_optional);
      if (is_there && is_in_use(row, values)) guards.push_back(&row);
    }
    const Setting& guard = *guards[std::mt19937(seed)() % guards.size()];
    values.set(guard, guard.usual == 0 ? guard.max : 0);
    CAPTURE(differences(values, Settings(values.table())));
    CAPTURE(guard.key);
    ++answers[require_same_likeness(values, guard)];
  }
  CHECK(answers[Likeness::alike] >= sized(4, 30));
  CHECK(answers[Likeness::different] >= sized(4, 30));
}

}  // namespace scrutineer::test
