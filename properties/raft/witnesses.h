// Premises: what must have happened for a property to say anything; and whether a bound cut
// behaviour.
//
// "Holds" is worth nothing where the property was never put to the test: vote_once where nobody
// votes, a lease where no two servers ever lead at once. So each property names its premise, and a
// check asks, beside its properties, for a reachable state in which the premise is met. These
// witnesses are reachable properties like any other, and cost a search nothing once they are found.
// `list properties` does not show them. Their sentences follow "there is a reachable state in
// which".
#pragma once

#include <array>
#include <string_view>

#include "model/raft/world_view.h"
#include "properties/property.h"

namespace scrutineer::raft {

struct WitnessBasics {
  static constexpr PropertyKind kind = PropertyKind::reachable;
  static constexpr bool is_companion = true;  // it never ends a search
  static constexpr std::string_view source = "guards a \"holds\" against vacuity";
  static constexpr bool is_symmetric = true;
};

template <class Predicate>
[[nodiscard]] int count_servers(const WorldView& state, const Predicate& predicate) {
  int count = 0;
  for (ServerId i = 1; i <= state.servers(); ++i) count += predicate(i) ? 1 : 0;
  return count;
}

struct TwoCandidacies : WitnessBasics {
  static constexpr std::string_view name = "two_candidacies";
  static constexpr std::string_view sentence = "two servers have stood for election in one term";
  static constexpr std::array<std::string_view, 2> reads = {"term", "voted_for"};

  static bool holds(const WorldView& state) {
    for (int t = 1; t <= state.max_term(); ++t) {
      const auto has_stood = [&](ServerId i) {
        return state.term(i) == t && state.voted_for(i) == i;
      };
      if (count_servers(state, has_stood) >= 2) return true;
    }
    return false;
  }
};

struct SomeLeader : WitnessBasics {
  static constexpr std::string_view name = "some_leader";
  static constexpr std::string_view sentence = "a server leads";
  static constexpr std::array<std::string_view, 1> reads = {"role"};

  static bool holds(const WorldView& state) {
    return count_servers(state, [&](ServerId i) { return state.leads(i); }) >= 1;
  }
};

struct TwoLeaders : WitnessBasics {
  static constexpr std::string_view name = "two_leaders";
  static constexpr std::string_view sentence = "two servers lead at once";
  static constexpr std::array<std::string_view, 2> reads = {"role", "up"};

  static bool holds(const WorldView& state) {
    return count_servers(state, [&](ServerId i) { return state.leads(i); }) >= 2;
  }
};

struct SomeTerm : WitnessBasics {
  static constexpr std::string_view name = "some_term";
  static constexpr std::string_view sentence = "a server has left term 0";
  static constexpr std::array<std::string_view, 1> reads = {"term"};

  static bool holds(const WorldView& state) {
    return count_servers(state, [&](ServerId i) { return state.term(i) > 0; }) >= 1;
  }
};

struct SomeVote : WitnessBasics {
  static constexpr std::string_view name = "some_vote";
  static constexpr std::string_view sentence = "a server has voted for another";
  static constexpr std::array<std::string_view, 1> reads = {"voted_for"};

  static bool holds(const WorldView& state) {
    const auto has_voted = [&](ServerId i) {
      return state.voted_for(i) != no_server && state.voted_for(i) != i;
    };
    return count_servers(state, has_voted) >= 1;
  }
};

/// A timeout that nothing but max_term forbids.
struct TimeoutCut : WitnessBasics {
  static constexpr std::string_view name = "timeout_cut_by_max_term";
  static constexpr std::string_view sentence = "a timeout is forbidden by max_term alone";
  static constexpr std::array<std::string_view, 4> reads = {"role", "term", "up", "cut"};

  static bool holds(const WorldView& state) {
    const auto is_cut = [&](ServerId i) {
      return state.is_up(i) && state.role(i) != Role::leader && state.term(i) == state.max_term() &&
             !(state.is_suspect_only() && trusts(state, i));
    };
    return count_servers(state, is_cut) >= 1;
  }

 private:
  // Whether i is connected to a live leader of its own term or a later one.
  static bool trusts(const WorldView& state, ServerId i) {
    const auto is_heard = [&](ServerId leader) {
      return leader != i && state.leads(leader) && state.term(leader) >= state.term(i) &&
             !state.is_cut(leader, i);
    };
    return count_servers(state, is_heard) >= 1;
  }
};

}  // namespace scrutineer::raft
