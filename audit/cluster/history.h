// What happened: elections, leaders, votes and terms, each with the line that says so.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "audit/cluster/cluster.h"

namespace scrutineer::audit {

struct Vote {
  Name candidate = 0;
  Place place;
  bool is_implied = false;  // a candidate votes for itself, whether a line says it or not
  bool is_former = false;   // of a server that was replaced under its name
};

/// How the last line of a leadership that is known came about.
enum class Ending : std::uint8_t {
  still,         // the log ends first
  stepped_down,  // a line says so
  restart,       // the process ended without a word; nobody knows when
};

struct Win {
  Name node = 0;
  std::int64_t term = unknown;
  Place place;
  Time time = no_time;  // by the node's own clock, as all times here
  Time end = no_time;   // the last moment at which it surely led
  Ending ending = Ending::still;
  Place end_place;                        // of the line that ends it; line 0 for none
  std::vector<Name> voters;               // that lines name, itself included
  bool has_votes = false;                 // some line names a voter
  std::vector<Name> late_voters = {};     // whose votes came when it led
  std::vector<Name> counted_voters = {};  // others whose votes it has lines of, before it led
  // Others that voted when it led, by their clocks, while it has no line of any vote.
  std::vector<Name> later_voters = {};
  std::vector<Name> uncounted_voters = {};  // who gave a vote that it has no line of
  std::size_t unnamed_votes = 0;            // that lines tell of without a voter
  // How many votes the node says it had, without those that it counted twice; 0: unknown.
  std::int32_t tally = 0;
  Place tally_place = {};  // where it says so
  // How many it needed, as it says or as members that had not changed tell; 0: unknown.
  std::int32_t needed = 0;
  std::size_t quorum = 0;   // and as far as anything tells
  std::size_t members = 0;  // how many voters it knew of; 0: unknown
  // Votes that a majority needs and no line names, and who can have given them.
  std::size_t unseen_votes = 0;
  std::vector<Name> unseen_voters = {};

  /// Whether it led before it had a majority, unless clocks are wrong.
  [[nodiscard]] bool leads_early() const {
    return !later_voters.empty() && votes() < quorum + later_voters.size();
  }
  /// Those that it can have won by, as far as lines tell.
  [[nodiscard]] std::size_t votes() const {
    const std::size_t told =
        voters.size() - late_voters.size() - uncounted_voters.size() + unnamed_votes;
    return std::max(told, static_cast<std::size_t>(std::max(tally, 0)));
  }
};

/// Two leaders at one time.
struct Overlap {
  std::size_t earlier = 0;  // numbers of wins
  std::size_t later = 0;
  Time length = 0;
};

struct TermChange {
  Name node = 0;
  Time time = no_time;
  std::int64_t from = 0;
  std::int64_t to = 0;
  Place place;
  Name raised_by = 0;  // who sent the newer term; 0: unknown
};

struct Restart {
  Name node = 0;
  Time time = no_time;
  std::int64_t term = unknown;  // as read back
  Place place;
  bool has_lost_store = false;  // a later line shows it
  Place proof;
};

/// Lines that do not fit together.
struct Misfit {
  std::string text;
  std::vector<Place> places;
};

/// The first word of a leader that has no line of its win.
struct SeenLeader {
  Fact line;
  std::string name;     // no server of the logs needs to have it
  bool is_own = false;  // the leader says so itself
  bool steps_down = false;
};

struct History {
  std::vector<Win> wins;                 // in common order, as restarts
  std::vector<SeenLeader> seen_leaders;  // by term
  std::vector<Fact> vain_pre_votes;      // per node, its first pre-vote that no candidacy follows
  std::vector<Overlap> overlaps;
  std::vector<Restart> restarts;
  std::vector<TermChange> term_jumps;  // by more than one; node by node, as the next one
  std::vector<TermChange> term_back;
  std::map<std::pair<Name, std::int64_t>, std::vector<Vote>> votes;     // of a voter in a term
  std::map<std::int64_t, std::vector<std::pair<Name, Place>>> leaders;  // of a term, each once
  std::vector<Misfit> broken_rules;   // of one node: no run has these lines in this order
  std::vector<Misfit> missing_lines;  // a line is missing, or one is false
  std::uint64_t candidacies = 0;
  std::uint64_t campaigns = 0;  // that may have been candidacies, or asked for pre-votes only
  std::map<std::int64_t, std::vector<Name>> candidates;  // of a term, as far as terms are known

  /// Both do nothing without a term and the names.
  void add_vote(Name voter, std::int64_t term, const Vote& vote);
  void add_leader(std::int64_t term, Name node, const Place& place);
};

/// "term 3", or "a term" that no line tells.
[[nodiscard]] std::string term_words(std::int64_t term);

/// `order` is that of `common_order`.
[[nodiscard]] History tell_history(const Logs& logs, const Cluster& cluster,
                                   const std::vector<const Fact*>& order);

/// Fills in who voted for the winners, and who must have though no line says so.
void find_voters(const Logs& logs, const Cluster& cluster, const std::vector<const Fact*>& order,
                 History& history);

/// Fills in `seen_leaders` and `vain_pre_votes`.
void find_one_sided_lines(const Cluster& cluster, const std::vector<const Fact*>& order,
                          History& history);

/// Adds the leaders, votes and missing lines that mentions prove. REQUIRES: all else is filled in.
void count_mentions(const Logs& logs, const Cluster& cluster, History& history);

/// Finds the overlaps of wins that the clocks allow to be sure of.
[[nodiscard]] std::vector<Overlap> find_overlaps(const Cluster& cluster,
                                                 const std::vector<Win>& wins);

/// Why there may be overlaps that the logs do not show; empty if there are none.
[[nodiscard]] std::string overlaps_lack(const Cluster& cluster);

/// Votes that were counted and not given, and votes for nodes that did not stand.
[[nodiscard]] std::vector<Misfit> find_missing_lines(const Logs& logs, const Cluster& cluster,
                                                     const std::vector<const Fact*>& order);

}  // namespace scrutineer::audit
