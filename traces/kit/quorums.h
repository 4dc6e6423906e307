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

/// Takes over those parts of a proof that are about votes. A function `takes_...` notes the quorum
/// or the lost vote behind a part, and returns whether its sentences will say it all.
class QuorumProof {
 public:
  /// It takes nothing unless it is wanted and the protocol has leaders. It refers to the timeline.
  QuorumProof(const voting::Timeline& timeline, bool is_wanted)
      : timeline_(timeline), is_on_(is_wanted && timeline.members().has_leaders()) {}

  /// The last step has changed this member.
  bool takes_last_change(ServerId i, const kit::FieldPlace* member);
  /// Step `k` has added to the server's history.
  bool takes_record(ServerId i, std::size_t k);
  /// These members have had their last values since step `k`.
  bool takes_members(ServerId i, const std::vector<const kit::FieldPlace*>& members, std::size_t k);
  void note_decision(std::size_t k);

  [[nodiscard]] bool has_one_of(ServerId leader) const;
  /// One on each quorum, elections last; then one on two quorums, if they do not meet or their
  /// shared server voted twice; then some on a lost vote.
  [[nodiscard]] std::vector<Sentence> sentences() const;

 private:
  const voting::Timeline& timeline_;
  bool is_on_;
  std::vector<Quorum> quorums_;
  std::vector<Sentence> lost_votes_;
};

}  // namespace scrutineer::served
