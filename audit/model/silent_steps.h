// The steps that no line tells: what a run needs between the lines of formats that leave out steps.
//
// Each server is followed through its lines. Where the next line needs a term that the server does
// not have yet, a message of that term must have come; where a candidate counts a vote, or wins
// without naming its voters, somebody must have voted. A server that has no log, and one whose log
// begins later, may have sent what no other server can have sent.
//
// What comes of it are facts as a format without gaps would have them, so that `run.h` can
// hold them against the model. Only one run is tried, not all of them: if the model refuses it,
// nothing is proven.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "audit/cluster/history.h"

namespace scrutineer::audit {

struct FilledLogs {
  Cluster cluster;                  // its facts are steps of the model
  std::size_t silent_steps = 0;     // how many of them no line tells
  std::vector<Misfit> unexplained;  // steps that need what nobody can have sent
};

[[nodiscard]] FilledLogs fill_in_steps(const Logs& logs, const Cluster& cluster);

// -------------------------------------------------------------------------------------------------
// What servers need from each other that no line tells.
//
// Terms grow by one, so that somebody stood for each of them. A vote that a candidate counts was
// given, and a leader had a majority. Where several servers can have voted, the first ones are
// taken.

/// A line with what the lines before it tell of it.
struct LineStep {
  const Fact* line = nullptr;
  FactKind kind = FactKind::log;
  std::int64_t term = unknown;
  Name peer = 0;
  Time time = no_time;  // by the common clock
};

struct SilentVote {
  std::int64_t term = 0;
  Name candidate = 0;
  const Fact* line = nullptr;  // that needs it
  Time time = no_time;         // of that line
};

inline constexpr std::int64_t no_need = std::numeric_limits<std::int64_t>::max();

/// The last term that the server can have before the step; `no_need` for any.
[[nodiscard]] std::int64_t need_of(const LineStep& step);

class NeededSteps {
 public:
  /// Both must outlive it.
  NeededSteps(const Logs& logs, const Cluster& cluster);

  [[nodiscard]] const std::vector<LineStep>& lines(Name node) const { return lines_[node]; }
  /// Those of a server that logs none, by term.
  [[nodiscard]] const std::vector<SilentVote>& votes(Name node) const { return votes_[node]; }
  /// A server without a log; 0 if there is none.
  [[nodiscard]] Name absent() const { return absent_; }
  /// Lines of which no term is known, and those that need what its server would have logged.
  [[nodiscard]] const std::vector<Misfit>& misfits() const { return misfits_; }

  /// The win of a term by somebody else; null if there is none.
  [[nodiscard]] const LineStep* leader(std::int64_t term, Name me) const;
  /// The first term behind `above`, up to `most`, that somebody else stood for; or `unknown`.
  [[nodiscard]] std::int64_t next_term(std::int64_t above, std::int64_t most, Name me) const;
  /// Who can have sent a message of the term to `me`; 0 if nobody can.
  [[nodiscard]] Name sender(std::int64_t term, Name me) const;

 private:
  void read(Name node);
  void note_terms(Name node);
  void note_votes();
  void add_vote(Name voter, Name candidate, const LineStep& step);
  void stand_where_others_voted(Name node);
  void stand_again_and_again(Name node);
  void stand_where_nobody_does(Name node);
  void add_votes_of_wins(Name node);
  void check_peers(Name node);
  [[nodiscard]] bool has_line_near(Name node, Time time) const;
  [[nodiscard]] bool can_vote(Name voter, const LineStep& win, Time stood) const;
  [[nodiscard]] std::int64_t first_need(Name node) const;

  const Logs& logs_;
  const Cluster& cluster_;
  std::vector<std::vector<LineStep>> lines_;    // by node
  std::vector<std::vector<SilentVote>> votes_;  // by voter
  struct TermTimes {
    std::int64_t term = 0;
    Time first = no_time;
    Time last = no_time;
  };
  std::vector<std::vector<TermTimes>> terms_;  // by node: when its lines are of which term
  std::set<std::pair<std::int64_t, Name>> stood_;
  std::set<std::pair<std::int64_t, Name>> led_;
  std::set<std::tuple<std::int64_t, Name, Name>> logged_votes_;  // term, for whom, by whom
  std::map<std::int64_t, LineStep> wins_;                        // the first one of a term
  std::map<std::pair<Name, std::int64_t>, Name> voted_;          // who, in which term, for whom
  std::vector<Misfit> misfits_;
  Name absent_ = 0;
};

}  // namespace scrutineer::audit
