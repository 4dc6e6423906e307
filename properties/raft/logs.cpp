// The properties of Raft's logs. They are defaults wherever servers have logs.
#include <algorithm>

#include "properties/raft/predicates.h"
#include "properties/raft/property_list.h"

namespace scrutineer::raft {
namespace {

bool are_matching(const kit::Entries& one, const kit::Entries& other) {
  for (int k = std::min(one.size(), other.size()); k > 0; --k) {
    if (one[k].term == other[k].term) return one.first(k) == other.first(k);
  }
  return true;
}

bool do_logs_match(const WorldView& state) {
  for (ServerId i = 1; i <= state.servers(); ++i) {
    for (ServerId j = 1; j < i; ++j) {
      if (!are_matching(state.log(i), state.log(j))) return false;
    }
  }
  return true;
}

bool are_leaders_complete(const WorldView& state) {
  return std::ranges::none_of(state.decided(), [&](const Decided& one) {
    return any_server(state, [&](ServerId i) {
      return state.role(i) == Role::leader && one.by < state.term(i) && !state.has(i, one);
    });
  });
}

bool is_data_the_same(const WorldView& state) {
  return std::ranges::none_of(state.decided(), [&](const Decided& one) {
    const auto conflicts = [&](const Decided& other) {
      return other.index == one.index && other.entry != one.entry;
    };
    const auto applies_another = [&](ServerId i) {
      return one.index <= state.commit(i) && !state.has(i, one);
    };
    return std::ranges::any_of(state.decided(), conflicts) || any_server(state, applies_another);
  });
}

// Servers that are down count: their disks are still there. This also catches a decision that never
// had a majority.
bool does_committed_stay(const WorldView& state) {
  return std::ranges::all_of(state.decided(), [&](const Decided& one) {
    return count_servers(state, [&](ServerId i) { return state.has(i, one); }) >
           state.servers() / 2;
  });
}

// The step in which a leader ceases to lead counts too.
bool do_leaders_only_append(const WorldView& before, const WorldView& after) {
  return !any_server(before, [&](ServerId i) {
    const bool has_led = before.role(i) == Role::leader && after.term(i) == before.term(i);
    return has_led && after.log(i).first(before.log(i).size()) != before.log(i);
  });
}

}  // namespace

std::vector<PropertyText> log_properties() {
  std::vector<PropertyText> all = {
      {.name = "log_matching",
       .sentence = "two logs with entries of one term at an index are equal up to it",
       .source = "Raft paper, Figure 3 and section 5.3",
       .reads = {"log"},
       .holds = do_logs_match},
      {.name = "leader_completeness",
       .sentence = "a leader has every entry that a leader of an earlier term took for decided",
       .source = "Raft paper, Figure 3 and section 5.4",
       .reads = {"role", "term", "log", "decided"},
       .holds = are_leaders_complete},
      {.name = "state_machine_safety",
       .sentence =
           "one entry is decided at each index, and nobody commits another: data does not diverge",
       .source = "Raft paper, Figure 3 and section 5.4.3",
       .reads = {"log", "commit", "decided"},
       .holds = is_data_the_same},
      {.name = "committed_stays",
       .sentence = "a decided entry is in the logs of a majority: no committed write is lost",
       .source = "Raft paper, section 5.3",
       .reads = {"log", "decided"},
       .holds = does_committed_stay},
      {.name = "leader_append_only",
       .kind = PropertyKind::step_invariant,
       .sentence = "a leader's log only grows while its term lasts",
       .source = "Raft paper, Figure 3 and section 5.3",
       .reads = {"role", "term", "log"},
       .is_companion = true,
       .holds_on_step = do_leaders_only_append},
      {.name = "entry_decided",
       .kind = PropertyKind::reachable,
       .sentence = "some entry is decided",
       .source = "guards every \"holds\" against vacuity",
       .reads = {"decided"},
       .holds = [](const WorldView& state) { return !state.decided().empty(); }}};
  for (PropertyText& one : all) {
    one.reads_logs = true;
    one.missing = [](const Settings& settings) -> std::string_view {
      return settings.max_entries > 0 ? "" : "max_entries to 1 or more";
    };
  }
  return all;
}

}  // namespace scrutineer::raft
