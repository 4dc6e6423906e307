// A state as relations between servers: what the reductions below it work on.
//
// Where messages are interchangeable, the form holds what they amount to (how many votes, which
// news) and not which of them are in flight. It does not depend on the numbering of the servers:
// renumbering a state renumbers its form. `write` turns it into a state again, under any order of
// the servers, and picks the same one of interchangeable messages every time.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include "model/kit/renaming.h"
#include "model/raft/reduction/reduction_list.h"
#include "model/raft/reduction/snapshot.h"
#include "model/reduction/representatives.h"

namespace scrutineer::raft {

/// The votes for the candidates, where nothing but their number matters. A candidate's own vote is
/// not among them.
struct Tallies {
  ServerBits kept = 0;  // The snapshot has the votes for all other servers.
  PairSet enough = 0;   // In these rows the votes make a quorum, so further voters do not matter.
  ServerBytes counted = 0;
  ServerBytes on_the_way = 0;  // If they are enough, this is as many as are needed.
  ServerBytes anonymous = 0;   // So many voters will not be asked again.
  PairSet known = 0;           // These are the other voters.
  PairSet asked = 0;           // A request may still make these vote.
};

/// An edge is one message in flight.
struct Edge {
  std::uint16_t code;

  [[nodiscard]] std::size_t slot() const { return code / 64U; }
  [[nodiscard]] std::size_t from() const { return code / 8U % 8U; }
  [[nodiscard]] std::size_t to() const { return code % 8U; }
};

/// A link that is a queue, and what it carries, as a number.
struct QueueContent {
  std::uint8_t from;
  std::uint8_t to;
  std::uint64_t content;
};

struct NormalForm {
  Snapshot snapshot;
  ServerBytes elected = 0;  // A server has bit t if it was elected in term t.
  ServerBytes news = 0;     // A server has bit t if the news of term t is on its way there.
  Tallies tallies;
  /// By server: a number for what it has to do with its surroundings; 0 for nothing. Symmetry looks
  /// at it.
  std::array<std::uint64_t, servers_max + 1> belongings{};
  std::size_t queue_count = 0;
  std::array<QueueContent, std::size_t{servers_max} * (servers_max - 1)> queues;  // not empty

  /// Lists the messages of the snapshot, once these are final.
  void list_edges(std::size_t max_term);
  [[nodiscard]] std::span<const Edge> edges() const { return {edges_.data(), edge_count_}; }

 private:
  static constexpr std::size_t batch = 4;

  std::size_t edge_count_ = 0;
  std::array<Edge, kit::state_words_max * 64 + batch> edges_;
};

using kit::ServerOrder;

/// Turns normal forms into states. Immutable; any thread.
class NormalFormWriter {
 public:
  NormalFormWriter(const SnapshotCodec& codec, const Premises& premises);

  /// The history of a state, which every form keeps.
  void read_elected(ConstWords words, NormalForm& form) const;
  /// Writes the form, its servers in this order. REQUIRES: `words` are all zero.
  void write(const NormalForm& form, const ServerOrder& order, StateWords words) const;

  /// Whether the link is failed.
  [[nodiscard]] bool is_cut(const Snapshot& snapshot, ServerId from, ServerId to) const;

 private:
  [[nodiscard]] PairSet write_tallies(const NormalForm& form, const ServerOrder& order,
                                      const ServerOrder& place_of, StateWords words) const;
  [[nodiscard]] std::uint64_t renumbered_cut(std::uint64_t cut, const ServerOrder& order) const;

  const SnapshotCodec& codec_;
  int servers_;
  std::size_t max_term_;
  bool votes_are_a_set_;                            // else a counter
  bool are_cleared_;                                // votes, before each candidacy
  std::vector<PairSet> cut_pairs_;                  // by code (groups) or by link (links)
  std::vector<std::uint16_t> code_of_;              // groups: by least members, in mixed radix
  std::vector<std::array<std::uint8_t, 8>> least_;  // groups: by code, the least of one's block
};

// -------------------------------------------------------------------------------------------------
// All terms, lowered by the same amount: what makes an election with any number of terms finite.
//
// Rules compare terms, copy them, and go on to the next one. So a cluster in terms 7 and 8 can do
// what it could do in terms 2 and 3, and a state stands for all that differ from it in such a way:
// the one in which the server that is furthest behind is in term 2. Whatever is of an earlier term
// is of term 1 there: a message that is older than every server is refused by all of them, however
// old it is, and of a duplicating network it does not matter how many there are.
//
// Two states that become equal behave alike:
// - Rules only compare, copy and increment terms. So each step of one state has a counterpart in
//   the other.
// - A message older than every server is refused, however old it is, and the answer carries the
//   receiver's term. In the duplicating network a second one adds nothing. (Without
//   `check_vote_term` an old vote counts, but again whatever its term.)
// - The leaders of a term that all servers have left are forgotten. Terms only rise, so a second
//   leader must appear while the first is still remembered. The program refuses properties that ask
//   about older leaders.
//
// Rejected: lowering to term 1, where an old message would need a term of 0, which none has.

using kit::least_relative_term;

/// REQUIRES: terms only rise, a delivered message stays in flight, and if denials count as votes
/// however old they are, somebody denies a vote in term 1.
void lower_terms(NormalForm& form, const Premises& premises);

}  // namespace scrutineer::raft
