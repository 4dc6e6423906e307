// What several properties and premises ask of a state. The templates also serve real code, whose
// `Facts` have the same functions as a `WorldView`.
#pragma once

#include "model/raft/world_view.h"

namespace scrutineer::raft {

[[nodiscard]] int count_servers(const auto& state, const auto& predicate) {
  int count = 0;
  for (ServerId i = 1; i <= state.servers(); ++i) count += predicate(i) ? 1 : 0;
  return count;
}

[[nodiscard]] bool any_server(const auto& state, const auto& predicate) {
  return count_servers(state, predicate) > 0;
}

[[nodiscard]] int count_leaders(const auto& state) {
  return count_servers(state, [&](ServerId i) { return state.leads(i); });
}

/// The write-up's alert "more than one node reports that it is leader".
[[nodiscard]] bool alerts_multiple_leaders(const auto& state) { return count_leaders(state) >= 2; }

/// This names the leader that came to power without votes, often some steps before a second leader
/// makes the fault an incident.
[[nodiscard]] bool have_leaders_quorums(const auto& state) {
  return !any_server(state, [&](ServerId leader) {
    const auto term = state.term(leader);
    const auto supports = [&](ServerId j) {
      return state.term(j) > term || (state.term(j) == term && state.voted_for(j) == leader);
    };
    return state.leads(leader) && count_servers(state, supports) < state.servers() / 2 + 1;
  });
}

/// A term that goes back lets a server vote twice in what is one term to everybody else.
[[nodiscard]] bool lowers_term(const auto& before, const auto& after, ServerId i) {
  return after.term(i) < before.term(i);
}

/// Forgetting a vote counts as a change: the next request could be granted. A server that forgets
/// the term with the vote changes no vote in any single step; term_monotonic catches that.
[[nodiscard]] bool changes_vote(const auto& before, const auto& after, ServerId i) {
  return before.voted_for(i) != no_server && after.term(i) == before.term(i) &&
         after.voted_for(i) != before.voted_for(i);
}

/// A leader can do its work if it and a majority hear each other, and none of them has a later
/// term.
[[nodiscard]] bool is_leader_followed(const auto& state) {
  return any_server(state, [&](ServerId i) {
    const auto follows = [&](ServerId j) {
      const bool hears = j == i || (!state.is_cut(i, j) && !state.is_cut(j, i));
      return state.is_up(j) && hears && state.term(j) <= state.term(i);
    };
    return state.leads(i) && 2 * count_servers(state, follows) > state.servers();
  });
}

[[nodiscard]] bool have_two_stood(const auto& state) {
  return any_server(state, [&](ServerId i) {
    const auto has_stood = [&](ServerId j) {
      return state.term(j) == state.term(i) && state.voted_for(j) == j;
    };
    return state.term(i) > 0 && count_servers(state, has_stood) >= 2;
  });
}

[[nodiscard]] bool has_any_term(const auto& state) {
  return any_server(state, [&](ServerId i) { return state.term(i) > 0; });
}

[[nodiscard]] bool has_any_vote(const auto& state) {
  return any_server(state, [&](ServerId i) {
    return state.voted_for(i) != no_server && state.voted_for(i) != i;
  });
}

/// The write-up's alert "a term has jumped": a live server is two terms or more beyond a leader.
[[nodiscard]] inline bool alerts_term_jump(const WorldView& state) {
  return any_server(state, [&](ServerId leader) {
    return state.leads(leader) && any_server(state, [&](ServerId i) {
             return state.is_up(i) && state.term(i) > state.term(leader) + 1;
           });
  });
}

/// Two servers were elected in one term.
[[nodiscard]] inline bool is_election_broken(const WorldView& state) {
  for (int t = 1; t <= state.max_term(); ++t) {
    if (state.elected_count(t) > 1) return true;
  }
  return false;
}

}  // namespace scrutineer::raft
