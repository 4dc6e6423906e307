// The properties of alerts, leases, fencing and repairs by an operator.
#include "properties/raft/predicates.h"
#include "properties/raft/property_list.h"

namespace scrutineer::raft {
namespace {

constexpr std::string_view source_of_alerts = "the incident's write-up, monitoring alerts";

// Correct Raft violates it: a leader that is cut off leads on while a later term elects another.
bool is_alarm_true(const WorldView& state) {
  return !alerts_multiple_leaders(state) || is_election_broken(state);
}

// Correct Raft violates it: a server that hears nobody stands again and again, in ever later terms.
bool is_term_alarm_true(const WorldView& state) {
  return !alerts_term_jump(state) || is_election_broken(state);
}

// The lock service counts from its grant and the holder from its request, so the holder's lease
// ends first. A clock that lags, or a holder that counts from the answer's arrival, breaks that.
bool is_lease_exclusive(const WorldView& state) {
  return count_servers(state, [&](ServerId i) { return state.believes(i); }) <= 1;
}

// Two leaders of one term need not lead at once, and then an alert on the present never fires.
bool has_alarm_caught(const WorldView& state) {
  return !is_election_broken(state) || state.is_alerted();
}

std::string_view missing_leases(const Settings& settings) {
  return settings.mitigations.leases ? "" : "mitigations.leases = true";
}
std::string_view missing_writes(const Settings& settings) {
  return settings.mitigations.max_writes >= 2 ? "" : "mitigations.max_writes to 2 or more";
}
std::string_view missing_repairs(const Settings& settings) {
  return settings.mitigations.max_repairs >= 1 ? "" : "mitigations.max_repairs to 1 or more";
}

}  // namespace

std::vector<PropertyText> mitigation_properties() {
  return {
      {.name = "no_false_alarm",
       .sentence = "where several servers lead at once, two were elected in one term",
       .source = source_of_alerts,
       .reads = {"role", "up", "elected"},
       .premise = "two_leaders",
       .is_told = false,
       .holds = is_alarm_true},
      {.name = "no_false_term_alarm",
       .sentence =
           "where a live server is two terms or more beyond a leader, two were elected in one term",
       .source = source_of_alerts,
       .reads = {"role", "up", "term", "elected"},
       .premise = "term_jump",
       .is_told = false,
       .holds = is_term_alarm_true},
      {.name = "lease_exclusive",
       .sentence = "at most one server leads and believes that it holds the lease",
       .source = "Gray and Cheriton, Leases (1989); the incident's write-up, leader lease",
       .reads = {"role", "up", "lease_left"},
       .premise = "two_grants",
       .reads_environment = true,
       .missing = missing_leases,
       .holds = is_lease_exclusive},
      // A lease says when a leader may send, not when the write arrives; so the store has to look.
      // Both writes may come from one server that led twice.
      {.name = "no_stale_write",
       .sentence = "the store never took a write after one with a higher mark (the number of the "
                   "sender's lease, or without leases its term)",
       .source = "Kleppmann, How to do distributed locking (2016); the incident's write-up, "
                 "fencing tokens",
       .reads = {"stale"},
       .premise = "two_marks",
       .reads_environment = true,
       .missing = missing_writes,
       .holds = [](const WorldView& state) { return !state.is_stale(); }},
      // A later leader may have committed what an earlier one never saw, and may be gone already.
      {.name = "repair_keeps_newest",
       .sentence = "a repair never kept a leader although a later term had elected one",
       .source = "the incident's write-up, \"keep the leader with the lowest term\"",
       .reads = {"misrepaired"},
       .premise = "repair_across_terms",
       .reads_environment = true,
       .missing = missing_repairs,
       .holds = [](const WorldView& state) { return !state.is_misrepaired(); }},
      {.name = "alarm_catches",
       .sentence = "where two servers were elected in one term, several have led at once",
       .source = source_of_alerts,
       .reads = {"elected", "alerted"},
       .premise = "broken_election",
       .reads_environment = true,
       .holds = has_alarm_caught}};
}

}  // namespace scrutineer::raft
