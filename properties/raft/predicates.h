// What several properties and premises ask of a state.
#pragma once

#include "model/raft/world_view.h"

namespace scrutineer::raft {

template <class Predicate>
[[nodiscard]] int count_servers(const WorldView& state, const Predicate& predicate) {
  int count = 0;
  for (ServerId i = 1; i <= state.servers(); ++i) count += predicate(i) ? 1 : 0;
  return count;
}

template <class Predicate>
[[nodiscard]] bool any_server(const WorldView& state, const Predicate& predicate) {
  return count_servers(state, predicate) > 0;
}

/// A crashed server is a follower, so the role alone tells.
[[nodiscard]] inline int count_leaders(const WorldView& state) {
  return count_servers(state, [&](ServerId i) { return state.role(i) == Role::leader; });
}

/// The write-up's alert "more than one node reports that it is leader".
[[nodiscard]] inline bool alerts_multiple_leaders(const WorldView& state) {
  return count_servers(state, [&](ServerId i) { return state.leads(i); }) >= 2;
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
