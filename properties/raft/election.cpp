// The properties of Raft's election.
#include "properties/raft/predicates.h"
#include "properties/raft/property_list.h"

namespace scrutineer::raft {
namespace {

bool do_terms_rise(const WorldView& before, const WorldView& after) {
  return !any_server(before, [&](ServerId i) { return lowers_term(before, after, i); });
}

bool do_votes_stay(const WorldView& before, const WorldView& after) {
  return !any_server(before, [&](ServerId i) { return changes_vote(before, after, i); });
}

// `stale_leader_goes` asks this of one leader, not of all at once: one may go as the next becomes
// stale. All servers have the same rules, so the answer for n1 is the answer for each.
bool does_n1_give_way(const WorldView& state) {
  constexpr ServerId n1 = 1;
  return state.role(n1) != Role::leader || !any_server(state, [&](ServerId j) {
           const bool answers =
               j != n1 && state.is_up(j) && !state.is_cut(n1, j) && !state.is_cut(j, n1);
           return answers && state.term(j) > state.term(n1);
         });
}

// Traces of other properties report these at each step.
std::vector<PropertyText> basic_properties() {
  return {
      // It reads the history: two servers that led one term one after the other break it too.
      {.name = "election_safety",
       .sentence = "over the whole history, at most one server was ever elected in any term",
       .source = "Raft paper, Figure 3 and section 5.2",
       .reads = {"elected"},
       .premise = "two_candidacies",
       .is_default = true,
       .holds = [](const WorldView& state) { return !is_election_broken(state); }},
      // A leader that is cut off does not know that a later term has elected another.
      {.name = "single_leader",
       .sentence = "at most one live server is leader now, whatever the terms",
       .source = "a common belief; correct Raft violates it",
       .reads = {"role"},
       .premise = "some_leader",
       .holds = [](const WorldView& state) { return count_leaders(state) <= 1; }},
      {.name = "leader_has_quorum",
       .sentence = "a leader of term t has a majority of servers that voted for it in t or have "
                   "left t behind",
       .source = "Raft paper, section 5.2",
       .reads = {"role", "term", "voted_for"},
       .premise = "some_leader",
       .is_default = true,
       .is_companion = true,
       .holds = have_leaders_quorums},
      {.name = "term_monotonic",
       .kind = PropertyKind::step_invariant,
       .sentence = "no server's term decreases",
       .source = "Raft paper, section 5.1",
       .reads = {"term"},
       .premise = "some_term",
       .is_default = true,
       .is_companion = true,
       .holds_on_step = do_terms_rise},
      {.name = "vote_once",
       .kind = PropertyKind::step_invariant,
       .sentence = "while a server stays in a term, it does not change the vote that it gave there",
       .source = "Raft paper, section 5.2",
       .reads = {"term", "voted_for"},
       .premise = "some_vote",
       .is_default = true,
       .is_companion = true,
       .holds_on_step = do_votes_stay},
      // A model in which nobody is elected satisfies every safety property.
      {.name = "leader_elected",
       .kind = PropertyKind::reachable,
       .sentence = "some state has a leader",
       .source = "guards every \"holds\" against vacuity",
       .reads = {"role"},
       .is_default = true,
       .holds = [](const WorldView& state) { return count_leaders(state) > 0; }}};
}

}  // namespace

std::vector<PropertyText> election_properties() {
  std::vector<PropertyText> all = basic_properties();
  all.push_back({.name = "two_leaders_at_most",
                 .sentence = "at most two live servers are leader now, whatever the terms",
                 .source = "the incident's write-up: three leaders at once",
                 .reads = {"role"},
                 .premise = "two_leaders",
                 .is_told = false,
                 .holds = [](const WorldView& state) { return count_leaders(state) <= 2; }});
  // The goals of `possible` and `settle`.
  all.push_back({.name = "leader_followed",
                 .kind = PropertyKind::reachable,
                 .sentence = "some state has a leader that a majority hears and follows",
                 .source = "Raft paper, section 5.2",
                 .reads = {"role", "term", "up", "cut"},
                 .is_told = false,
                 .holds = is_leader_followed});
  all.push_back(
      {.name = "n1_gives_way",
       .kind = PropertyKind::reachable,
       .sentence =
           "in some state n1 does not lead, or no server that it talks with is in a later term",
       .source = "Raft paper, section 5.1",
       .reads = {"role", "term", "up", "cut"},
       .is_told = false,
       .is_symmetric = false,
       .holds = does_n1_give_way});
  return all;
}

}  // namespace scrutineer::raft
