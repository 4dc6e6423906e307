// Two more opinions on raft-members.lua: TLC's counts of its TLA+ module, and that module in Murphi
// (members.m.in), checked by Rumur here and now.
#include <map>
#include <sstream>

#include "cli/files/protocols.h"
#include "tests/oracle/count_rows.h"
#include "tests/oracle/murphi.h"
#include "tests/paths.h"
#include "tests/sizes.h"

namespace scrutineer::test {
namespace {

// The file names a set of servers by digits, and the twin by bits.
std::string bits_of(const std::string& digits, int servers) {
  unsigned bits = 0;
  for (const char digit : digits) {
    const int server = digit - '0';
    if (server >= 1 && server <= servers) bits |= 1U << (server - 1);
  }
  return std::to_string(bits);
}

std::string members_twin(const Settings& settings) {
  const auto text = [&](std::string_view key) {
    return value_text(setting_named(settings.table(), key), settings);
  };
  const auto is = [&](std::string_view key, std::string_view value) {
    return text(key) == value ? "true" : "false";
  };
  std::map<std::string, std::string> values = {{"duplicating", is("network", "duplicating")},
                                               {"suspect", is("timeouts", "suspect")},
                                               {"joint", is("changes", "joint")},
                                               {"when_applied", is("takes_effect", "applied")},
                                               {"with_leader", is("begins_with", "leader")}};
  for (const char* key : {"servers", "max_term", "max_crashes", "max_entries", "sticky_votes"}) {
    values[key] = text(key);
  }
  for (const char* key : {"voters", "learners", "new_voters", "new_learners", "candidates"}) {
    values[key] = bits_of(text(key), std::stoi(text("servers")));
  }
  return filled(murphi_source("members.m.in"), [&](const std::string& name) {
    return values.contains(name) ? values.at(name) : text("guards." + name);
  });
}

const Subject& members_file() {
  return *cli::find_protocol(test_paths::source() + "/examples/protocols/raft-members.lua");
}

Settings members_settings(const std::string& row) {
  Settings settings(members_file().settings);
  std::istringstream words(row);
  for (std::string word; words >> word;) {
    const std::size_t sign = word.find('=');
    assign_text(settings, word.substr(0, sign), word.substr(sign + 1));
  }
  return settings;
}

// What TLC counts in docs/spec/Members.tla. Every guard is off in some row.
std::vector<CountRow> counted_by_tlc() {
  const std::string two = "servers=2 max_crashes=1 ";
  const std::string learner = "servers=4 learners=4 new_voters=1234 ";
  const std::string joint = "changes=joint ";
  const std::string suspect = "max_entries=1 timeouts=suspect ";
  const std::string applied = "takes_effect=applied ";
  return {
      {two + joint + "voters=1 new_voters=2 new_learners=1 max_entries=1 network=at-most-once " +
           "guards.old_voter_counts_itself=false",
       1265, 3930, 15},
      {"candidates=12", 21333, 426013, 22},
      {"new_voters=23 max_entries=2 candidates=12", 4796, 79401, 19},
      {joint + "new_voters=23 begins_with=followers max_term=1 candidates=1", 416, 7047, 20},
      {joint + "voters=1 new_voters=23 max_entries=1 guards.both_majorities=false", 956, 11798, 14},
      {applied + "servers=2 max_entries=2 guards.apply_before_standing=false", 579, 5772, 17},
      {applied + "max_entries=1 max_crashes=1 candidates=1", 3968, 43323, 18},
      {two + "voters=1 new_voters=12 guards.anybody_votes=false guards.own_entry_first=false", 416,
       2944, 14},
      {two + joint + applied + "voters=2 new_voters=1 new_learners=2 max_term=3", 25228, 305535,
       28},
      {learner + "max_entries=0 guards.only_voters_count=false", 1374, 18550, 12},
      {learner + "max_entries=1 candidates=1 max_crashes=1", 14645, 245839, 21},
      {suspect + "max_crashes=1", 8020, 94178, 17},
      {suspect + "new_voters=12 sticky_votes=true guards.inform_removed=false", 1361, 17415, 14}};
}

TEST_CASE("oracle: raft-members.lua has the states and steps of its TLA+ module") {
  for (const CountRow& row : counted_by_tlc()) {
    CAPTURE(row.settings);
    const CheckOutcome ours = members_file().check(members_settings(row.settings), {}, {}, {});
    CHECK(ours.distinct == row.distinct);
    CHECK(ours.generated == row.generated);
    CHECK(ours.depth == row.depth);
  }
}

TEST_CASE("oracle: membership changes in Murphi have the same states and steps") {
  if (!has_rumur()) return;
  const std::vector<CountRow> rows = counted_by_tlc();
  Sample sample(rows.size());  // Rumur takes seconds to translate this model
  for (const CountRow& row : rows) {
    if (sample.skips()) continue;
    CAPTURE(row.settings);
    const MurphiCounts twin = run_murphi(members_twin(members_settings(row.settings)));
    CHECK(twin.errors == 0);
    CHECK(twin.states == row.distinct);
    CHECK(twin.rules == row.generated);
  }
}

}  // namespace
}  // namespace scrutineer::test
