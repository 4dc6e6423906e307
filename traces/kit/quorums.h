// Whom a leader had heard from, when it was elected or decided something.
//
// Idea: the kit does not know which message is a vote, but it sees who received whose message, and
// what the sender's members were when it sent. If the sender's `voted_for` named the leader then,
// in the leader's term, the message brought a vote. Raft is safe because any two quorums share a
// server. So a proof compares two quorums: they do not meet, or their shared server voted twice.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "traces/explain/voting.h"

namespace scrutineer::served {

struct Quorum {
  /// One message from another server: the first that brought a vote, or else the last.
  struct Heard {
    ServerId from = no_server;
    std::size_t delivered = 0;  // a step
    std::optional<voting::Vote> vote;
  };

  ServerId leader = no_server;
  int term = 0;
  std::size_t step = 0;
  bool is_election = false;  // else it led this term before the step
  std::size_t since = 0;     // messages count after this step
  std::vector<Heard> heard = {};
  std::optional<voting::Vote> own_vote = {};
};

/// Returns the quorum behind step `k` of server `i`; nothing unless it leads after that step.
[[nodiscard]] std::optional<Quorum> quorum_at(const voting::Timeline& timeline, ServerId i,
                                              std::size_t k);

/// Returns the quorum that last made `i` a leader; nothing unless a step did, and it leads in the
/// end.
[[nodiscard]] std::optional<Quorum> last_election(const voting::Timeline& timeline, ServerId i);

/// Returns a sentence on each quorum, elections last; then one on two quorums, if they do not meet
/// or their shared server voted twice.
[[nodiscard]] std::vector<Sentence> quorum_sentences(const voting::Timeline& timeline,
                                                     std::vector<Quorum> quorums);

}  // namespace scrutineer::served
