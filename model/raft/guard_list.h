// The one table of Raft's guards. Their settings, and their numbers in handlers, follow from it.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>
#include <type_traits>

#include "model/kit/condition.h"
#include "model/raft/settings.h"

namespace scrutineer::raft {

struct GuardRow {
  std::string_view key;
  std::string_view sentence;
  std::string_view belongs_to;              // see Setting::belongs_to
  std::array<std::string_view, 4> choices;  // the correct one first; none for true or false
  int (*get)(const Guards&);
  void (*set)(Guards&, int);
};

template <auto Member>
[[nodiscard]] constexpr GuardRow guard_row(std::string_view key, std::string_view sentence,
                                           std::string_view belongs_to = {},
                                           std::array<std::string_view, 4> choices = {}) {
  using Value = std::remove_reference_t<decltype(Guards().*Member)>;
  return {key,
          sentence,
          belongs_to,
          choices,
          [](const Guards& guards) { return static_cast<int>(guards.*Member); },
          [](Guards& guards, int value) { guards.*Member = static_cast<Value>(value); }};
}

inline constexpr std::array guard_rows = {
    guard_row<&Guards::wait_for_quorum>("guards.wait_for_quorum",
                                        "a candidate leads only with a quorum of votes"),
    guard_row<&Guards::quorum>("guards.quorum", "how many votes make a leader", "",
                               {"majority", "peers-majority", "half"}),
    guard_row<&Guards::vote_once_per_term>("guards.vote_once_per_term",
                                           "one vote per server and term"),
    guard_row<&Guards::persist_vote>("guards.persist_vote", "the vote survives a crash"),
    guard_row<&Guards::persist_term>("guards.persist_term", "the term survives a crash"),
    guard_row<&Guards::clear_votes>("guards.clear_votes",
                                    "votes of an earlier candidacy are forgotten"),
    guard_row<&Guards::check_vote_term>("guards.check_vote_term",
                                        "a vote counts only in the term it was given for"),
    guard_row<&Guards::count_only_grants>("guards.count_only_grants", "a denial is not a vote"),
    guard_row<&Guards::count_voters_once>("guards.count_voters_once",
                                          "votes are a set of voters, not a counter"),
    guard_row<&Guards::recheck_before_leading>(
        "guards.recheck_before_leading",
        "still candidate, and in the same term, when the quorum is reached"),
    guard_row<&Guards::step_down_on_higher_term>(
        "guards.step_down_on_higher_term",
        "a reply with a higher term makes one a follower of that term"),
    guard_row<&Guards::check_heartbeat_term>("guards.check_heartbeat_term",
                                             "a heartbeat of an earlier term is rejected"),
    guard_row<&Guards::keep_vote_within_term>(
        "guards.keep_vote_within_term",
        "following a leader of the same term does not erase one's vote"),
    // Raft.tla adds the following guards to those of Election.tla.
    guard_row<&Guards::keep_vote_after_candidacy>(
        "guards.keep_vote_after_candidacy",
        "following a leader does not erase the vote of a former candidate", "pre_vote"),
    guard_row<&Guards::step_down_on_request>(
        "guards.step_down_on_request",
        "a leader that is asked for a vote in a higher term ceases to lead"),
    guard_row<&Guards::persist_together>("guards.persist_together",
                                         "a new term and the vote in it are written at once",
                                         "max_entries"),
    guard_row<&Guards::check_log>("guards.check_log", "whom one votes for, by the logs of both",
                                  "max_entries", {"up-to-date", "none", "last-term", "last-index"}),
    guard_row<&Guards::check_log_on_repeat>(
        "guards.check_log_on_repeat",
        "logs are compared also where the vote on disk names the one who asks", "max_entries"),
    guard_row<&Guards::persist_log>("guards.persist_log", "the log survives a crash",
                                    "max_entries"),
    guard_row<&Guards::check_prev>(
        "guards.check_prev",
        "entries are taken only after the entry that precedes them at the leader", "max_entries"),
    guard_row<&Guards::truncate_rule>(
        "guards.truncate_rule", "which of its entries a follower gives up for those of a leader",
        "max_entries", {"conflict", "always", "never"}),
    guard_row<&Guards::check_reply_term>(
        "guards.check_reply_term", "a leader takes answers of its own term only", "max_entries"),
    guard_row<&Guards::commit_own_term>(
        "guards.commit_own_term", "a leader counts the copies only of entries of its own term",
        "max_entries"),
    guard_row<&Guards::pre_vote_keeps_vote>("guards.pre_vote_keeps_vote",
                                            "becoming pre-candidate does not erase one's vote",
                                            "pre_vote"),
    guard_row<&Guards::pre_vote_reply_is_no_vote>(
        "guards.pre_vote_reply_is_no_vote",
        "a candidate does not take the answers to its pre-vote for votes", "pre_vote"),
    guard_row<&Guards::pre_vote_tells_term>(
        "guards.pre_vote_tells_term",
        "a server whose pre-vote is denied takes over a later term of the one who denies",
        "pre_vote"),
    guard_row<&Guards::keep_vote_on_step_down>("guards.keep_vote_on_step_down",
                                               "a leader that steps down by itself keeps its vote",
                                               "check_quorum"),
    guard_row<&Guards::transferee_votes_once>(
        "guards.transferee_votes_once",
        "the target of a transfer gets no vote that was given to another", "max_transfers"),
};

inline constexpr auto guard_keys = [] {
  std::array<std::string_view, guard_rows.size()> keys;
  for (std::size_t k = 0; k < keys.size(); ++k) keys[k] = guard_rows[k].key;
  return keys;
}();

/// The number of a guard in a handler: `rule("persist_vote")`. A wrong name does not compile.
[[nodiscard]] consteval unsigned rule(std::string_view name) {
  unsigned place = 0;
  while (guard_keys.at(place).substr(guard_keys.at(place).find('.') + 1) != name) ++place;
  return place;
}

/// A guard that is a choice is off where it is not the correct one.
[[nodiscard]] constexpr kit::GuardSet guards_off(const Guards& guards) {
  kit::GuardSet off = 0;
  for (std::size_t k = 0; k < guard_rows.size(); ++k) {
    off |= (guard_rows[k].get(guards) == guard_rows[k].get({}) ? 0U : 1U) << k;
  }
  return off;
}

}  // namespace scrutineer::raft
