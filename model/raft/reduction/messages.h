// Two reductions of the messages in flight: dead parts and facts.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "model/raft/reduction/normal_form.h"
#include "model/raft/reduction/reduction_list.h"
#include "model/raft/reduction/snapshot.h"

namespace scrutineer::raft {

// -------------------------------------------------------------------------------------------------
// Dead parts: messages and votes that can make no difference any more, now or ever.
//
// Idea. A message is dead if its delivery does nothing now and will do nothing in any later state.
// Dropping it then changes no behaviour: the delivery was a step that led nowhere. (Dead-variable
// reduction, as in Bozga, Fernandez and Ghirvu, "State Space Reduction Based on Live Variables
// Analysis", SAS 1999, here for single messages and derived from the guards in force.) What dies:
//   - a vote of a term that its candidate has left, or that it has counted, or any vote for a
//     candidate that can no longer reach a quorum, whatever will still arrive;
//   - a denial, and a refused heartbeat, whose term its receiver has reached;
//   - a *probe* whose sender has reached the last term.
// A probe is a request or a heartbeat that can do one thing only: make its receiver answer with a
// higher term than the asker's. A stale request is a probe, hence not dead: its refusal carries
// news. There is nothing to tell to a server in the last term, nor to one that ignores replies.
//
// All rules rest on terms that never fall. `Premises` says which guards break which rule, and
// `docs/soundness.md` has the proofs.
//
// Rejected: finding dead messages by enumerating what a receiver may become (a table a message,
// thousands of times slower to build, and it does not see that a candidacy is hopeless).

/// What is known of a candidate's election. Sets of servers, bit i for server i.
struct Candidacy {
  std::uint8_t on_the_way = 0;  // whose votes are in flight and not counted yet
  std::uint8_t may_grant = 0;   // whom a request in flight may still make vote for it
};

/// What facts need to know of the live parts of a state.
struct LiveParts {
  /// The messages that are probes, by word. Only the first `word_count()` entries are set.
  std::array<std::uint64_t, 16> probes;
  /// By server; zero unless it is a candidate whose votes are a number (see Premises).
  std::array<Candidacy, servers_max + 1> candidacy{};
};

/// REQUIRES: Premises::terms_only_rise. Immutable; any thread.
class DeadParts {
 public:
  DeadParts(const SnapshotCodec& codec, const Premises& premises);

  /// Clears the dead parts of `words` and `snapshot`, which is that state taken apart.
  LiveParts remove(StateWords words, Snapshot& snapshot) const;

 private:
  // What the servers' roles, terms and votes tell of the messages.
  struct Told {
    std::array<std::uint64_t, 16> alive;   // none of these is dead for its receiver's sake
    std::array<std::uint64_t, 16> probes;  // these are probes for their receiver's sake
    std::array<std::uint64_t, 16> closed;  // these are dead if they are probes
  };

  void build_masks();
  template <std::size_t Stride>
  void add_masks(const Snapshot& snapshot, Told& told) const;
  [[nodiscard]] Told told_by_servers(const Snapshot& snapshot) const;
  [[nodiscard]] bool is_alive(const Edge& edge, const ServerPart& receiver) const;
  [[nodiscard]] bool is_probe(const Edge& edge, const ServerPart& receiver) const;
  [[nodiscard]] bool is_closed(const Edge& edge, const ServerPart& sender) const;

  void weigh_candidacy(StateWords words, Snapshot& snapshot, ServerId i, LiveParts& live) const;
  void drop_votes(StateWords words, ServerId to, int term, std::uint32_t voters) const;
  void find_idle_requests(StateWords words, const Snapshot& snapshot, LiveParts& live) const;
  void drop_dead_votes_gathered(StateWords words, Snapshot& snapshot, ServerId i) const;

  const SnapshotCodec& codec_;
  Premises premises_;
  // By server, role, term, vote: three runs of `stride_` words, for the members of Told; of
  // messages to the server the first two, from it the third.
  std::vector<std::uint64_t> masks_;
  std::size_t stride_;
};

// -------------------------------------------------------------------------------------------------
// Facts: messages in flight that amount to the same are one.
//
// Idea. What a message can still do is less than what it says. Of the requests and heartbeats that
// have become probes (see above) all that is left is "j may tell i its term"; of a denial
// or a refused heartbeat, "i may hear of term t"; of a vote for a candidate, one vote. Two states
// that differ in which of the equivalent messages are in flight, or in how often, have the same
// behaviours, so one of them stands for both:
//   - probes from i to j: in the duplicating network one, and none beside a live request or
//     heartbeat from i to j, which will be a probe in time; delivered at most once, their number;
//   - news of term t for i: one message; while no link can fail, whoever sent it. In the
//     duplicating network none beside a heartbeat of t to i, which says the same and more;
//   - votes for a candidate, while no link can fail: how many were counted and how many are on the
//     way, not whose; as many as it needs are as good as more. Only of a server whose vote a
//     request in flight may still obtain does it matter whether it has voted.
// In the duplicating network what is left in flight is a function of who stood in which term and
// whom each server voted for, hence the name.
//
// All of it rests on terms that never fall and on dead parts being gone. `Premises` says which
// guards break which rule; `docs/soundness.md` has the proofs.
//
// Rejected: counting probes up to the number of terms they can still tell (delivered at most once,
// a wasted probe leads to a state that the equivalent one reaches in no single step).

/// REQUIRES: Premises::terms_only_rise. Immutable; any thread.
class Facts {
 public:
  Facts(const SnapshotCodec& codec, const Premises& premises)
      : codec_(codec), premises_(premises) {}

  /// Adds the messages of a state without dead parts to `form`, whose snapshot is that state's,
  /// as what they amount to.
  void gather(StateWords words, LiveParts& live, NormalForm& form) const;

 private:
  // What is found on the way through the messages.
  struct Found {
    PairSet asked = 0;                                // a live request or heartbeat
    PairSet probed = 0;                               // a probe
    std::array<PairSet, terms_max + 1> news{};        // by term
    std::array<PairSet, terms_max + 1> heartbeats{};  // by term, those that carry news
    std::array<std::uint8_t, 64> probes;              // by pair in `probed`: how many
  };

  void tally_votes(StateWords words, LiveParts& live, NormalForm& form) const;
  void ignore_repeated_votes(StateWords words, ServerId i, LiveParts& live,
                             const NormalForm& form) const;
  void take(const Edge& edge, bool is_probe, NormalForm& form, Found& found) const;
  void take_probe(const Edge& edge, NormalForm& form, Found& found) const;
  void add_probes(const Found& found, NormalForm& form) const;
  void add_probes_delivered_once(int from, int to, int count, NormalForm& form) const;
  void add_news(const Found& found, NormalForm& form) const;

  const SnapshotCodec& codec_;
  Premises premises_;
};

}  // namespace scrutineer::raft
