// What the logs prove, property by property: violated, with the lines; satisfied, with what that
// rests on; or neither, with what the logs lack. Nothing is satisfied because nobody looked.
//
// Indirect evidence. A win counts from its first line: "election won" is enough, even if the log
// ends before "entering leader state". A heartbeat, entries, a snapshot or a handover with sender
// and term prove who led that term. A request for votes, or a refusal that names the vote held,
// proves a vote. Stepping down, or other work of a leader, proves that the server led. "We have a
// leader" and a heartbeat timeout prove who led, but not in which term. "Duplicate requestVote" and
// C-Raft's `current_term` prove the server's term.
//
// The logs cannot be checked if a server acts as a leader in the middle of its log without a line
// of its win, or if such evidence returns to an earlier term. A leader that won before its log
// begins is listed; if no line gives its term, it cannot be compared with other leaders.
//
// Missing logs. The audit still judges the other logs, and whether the missing server could have
// done what they need. A log that only mentions elections, such as one of warnings, may lack a win
// too. A term "had no leader" only if the logs of all servers cover it, from its first candidacy to
// a later term.
//
// Restarts. A server is assumed to have kept its disk until its log turns out shorter than before.
// It counts as removed if some earlier list of members lacks it. etcd logs a step before it saves
// it, so a killed server may rightly forget its last second. If no other server saw the lost steps,
// the logs cannot be checked. They are illegal only if the step must have been saved: the server
// kept logging after that second, and more than a minute before its next start.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "audit/model/run.h"

namespace scrutineer::audit {

enum class Standing : std::uint8_t { satisfied, violated, unchecked };

struct Judgement {
  std::string_view property;  // the name that a check of the model has for it, where it has one
  std::string_view sentence;
  Standing standing = Standing::unchecked;
  std::string reason;
  std::vector<Place> places;    // of the lines that show it, if it is violated
  bool is_beyond_logs = false;  // no log could help: this version does not check it
};

enum class LogVerdict : std::uint8_t { legal, illegal, unchecked };

/// "legal", "illegal", "cannot be checked".
[[nodiscard]] std::string_view verdict_name(LogVerdict verdict);

/// All that is known of the logs.
struct Audit {
  Logs logs;
  Cluster cluster;
  std::vector<const Fact*> order;
  History history;
  ModelRun run;
  std::vector<Judgement> judgements;
  LogVerdict verdict = LogVerdict::unchecked;

  /// Lines that no run of the model has; empty if nothing is proven against any.
  [[nodiscard]] const std::vector<Misfit>& impossible_lines() const {
    return run.lack.empty() && !run.is_filled_in ? run.unexplained : history.broken_rules;
  }
  /// The first step of a server, or else a mention; null if no line is about elections.
  [[nodiscard]] const Fact* first_line() const;
  [[nodiscard]] const std::string& name_of(Name node) const { return cluster.node(node).name; }
  /// Its name, or its path where another log has the same name.
  [[nodiscard]] std::string short_path(const LogFile& file) const;
  /// "n1.log:88".
  [[nodiscard]] std::string text_of(const Place& place) const;
  /// "n1.log:88, n2.log:4"
  [[nodiscard]] std::string text_of(const std::vector<Place>& places) const;
};

/// Why a file may hide the line of a fault; usually empty. `number` is one of `Logs::files`.
[[nodiscard]] std::string unseen_in(const Audit& audit, std::uint32_t number);

/// The five properties, of an audit that has all else but them.
[[nodiscard]] std::vector<Judgement> judgements_on(const Audit& audit);

/// The terms that have a candidate, and no line of a leader.
struct LeaderlessTerms {
  std::size_t known = 0;     // the logs of all servers cover them, so they had no leader
  std::size_t possible = 0;  // a log that is missing, or ends too early, may have one
};
[[nodiscard]] LeaderlessTerms leaderless_terms(const Audit& audit);

/// `rules`: what the lines are held against.
[[nodiscard]] Audit audit_logs(Logs logs, const ModelRules& rules = {});

}  // namespace scrutineer::audit
