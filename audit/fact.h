// What the logs of a cluster say about its elections: one fact for one line, in words that all
// products share. The formats in `formats/` say which line is which fact.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace scrutineer::audit {

enum class FactKind : std::uint8_t {
  start,        // a process began; term, log end and vote (`peer`) are what its store had
  follower,     // it follows a leader, or waits for one
  campaign,     // it is about to stand, and may ask for pre-votes first: the term is not taken yet
  candidate,    // it took the term and voted for itself
  leader,       // it won
  leader_seen,  // it knows that `peer` leads the term
  vote_given,   // by the node, to `peer`
  vote_received,  // by the node, from `peer`
  newer_term,     // a message of a newer term arrived, from `peer`
  members,        // the voters that it knows of, or how many votes it needs
  vote_held,      // a vote for `peer` that it mentions later
  log,            // where its log ends
  pre_vote,       // it asks whether it would win, and takes no term yet
};

inline constexpr std::array<std::string_view, 13> fact_names = {
    "start",         "follower",   "campaign", "candidate", "leader", "leader_seen", "vote_given",
    "vote_received", "newer_term", "members",  "vote_held", "log",    "pre_vote"};

[[nodiscard]] constexpr std::string_view fact_name(FactKind kind) {
  return fact_names[static_cast<std::size_t>(kind)];
}

/// What a line proves in passing. It is no step of its server, and no log needs to have it.
enum class MentionKind : std::uint8_t {
  leads,       // `peer` leads the term; without a peer, the node does
  steps_down,  // the node led until now
  voted,       // the node has voted for `peer` in the term; without a peer, for itself
  in_term,     // the node is in the term
  asked,       // `peer` asked the node for a vote or a pre-vote
};

inline constexpr std::array<std::string_view, 5> mention_names = {"leads", "steps_down", "voted",
                                                                  "in_term", "asked"};

/// Microseconds since 1970.
using Time = std::int64_t;
inline constexpr Time millisecond = 1000;
inline constexpr Time second = 1000 * millisecond;
inline constexpr Time no_time = std::numeric_limits<Time>::min();

/// Terms, log indexes and counts that no line tells.
inline constexpr std::int64_t unknown = -1;

/// The names of nodes as numbers. 0 is no name.
using Name = std::uint32_t;

class Names {
 public:
  /// The number of a name, a new one if it is new.
  Name number_of(std::string_view text) {
    if (text.empty()) return 0;
    const auto [found, is_new] =
        numbers_.try_emplace(std::string(text), static_cast<Name>(texts_.size()));
    if (is_new) texts_.emplace_back(text);
    return found->second;
  }
  [[nodiscard]] const std::string& text_of(Name name) const { return texts_[name]; }
  [[nodiscard]] std::size_t size() const { return texts_.size(); }

 private:
  std::vector<std::string> texts_ = {""};
  std::unordered_map<std::string, Name> numbers_;
};

/// A line of a log, where a person can look it up.
struct Place {
  std::uint32_t file = 0;  // a number of `Logs::files`
  std::uint64_t line = 0;  // from 1
  bool operator==(const Place&) const = default;
};

struct Fact {
  FactKind kind = FactKind::log;
  bool is_after_gap = false;     // lines before it are missing or could not be read
  bool is_new_server = false;    // of a start: see `cluster/cluster.h`
  bool is_term_old = false;      // it is that of a line long before: see `cluster/repairs.h`
  std::uint8_t format = 0;       // a number of `Logs::formats`
  std::optional<FactKind> next;  // see `LineRule::next`
  Place place;
  Time time = no_time;   // by the clock of its node
  Time alive = no_time;  // of a leader: its last line that is no fact
  Time again = no_time;  // when the server last said something that it had said before
  Name node = 0;         // 0: the line does not say whose it is
  Name peer = 0;
  std::int64_t term = unknown;
  std::int64_t index = unknown;       // where the node's log ends
  std::int64_t log_term = unknown;    // of its last entry
  std::int64_t peer_index = unknown;  // the same of the log of `peer`
  std::int64_t peer_log_term = unknown;
  std::int32_t tally = 0;     // how many votes the node says it has
  std::int32_t needed = 0;    // and how many it says it needs
  std::uint32_t members = 0;  // a number of `Logs::member_lists`; 0 is an empty one
  bool operator==(const Fact&) const = default;
};

struct Mention {
  MentionKind kind = MentionKind::leads;
  Fact line;      // its `kind` means nothing; its `peer` stays a name, as the line has it
  Name self = 0;  // what the line calls its own server
};

}  // namespace scrutineer::audit
