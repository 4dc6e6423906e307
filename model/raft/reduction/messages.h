// Two reductions of the messages in flight: dead parts and facts.
#pragma once

#include <array>
#include <cstddef>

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
// Analysis", SAS 1999, here for single messages and derived from the guards in force.)
//
// Dropping a dead message keeps a state in its class: its delivery was a step within the class, and
// no other step reads it. The same goes for gathered votes that will never count. These are dead:
//
// - A vote of term t for i, if old votes die, and i is beyond t or is not a candidate in t. Server
//   i will never run in t again, because a timeout raises the term. If voters are a set, a vote
//   that i has already counted is dead too.
// - A denial or rejection whose term is not above its receiver's. It could only have carried that
//   term. (If denials count as votes, they live as long as votes do.)
// - The votes of a hopeless candidate i, if votes are a number. Consider the servers whose vote i
//   has counted, whose vote is in flight, or who may still grant a request in flight. This set only
//   shrinks, because i sent its requests once. If it is smaller than a quorum, all votes for i are
//   dead. If votes are not firm, the set includes every server in i's term with i's request in
//   flight.
// - The gathered votes of a former candidate in the last term, if `clear_votes` is off. No
//   candidacy follows.
//
// A stale *request* is not dead: refusing it still tells the sender a higher term. It is a probe.
// These messages from i to j are probes:
//
// - a request or heartbeat of a term below j's;
// - a request of j's term, if j has voted for another server and votes are firm. The denial carries
//   a term that i already has;
// - a heartbeat of j's term if j follows, provided that followers stay followers and heartbeats
//   keep votes;
// - a request that can only repeat j's vote for i, if that vote is dead, or is in flight and can
//   never be consumed or lost.
//
// A probe is dead if its sender is in the last term, or if replies do nothing. If denials count as
// votes, it is dead only when its sender will not run again.
//
// All rules need terms that never fall. `Premises` defines the other conditions, such as "votes are
// firm". The proofs also need one quorum for all servers, and no queues, in which even a message
// without effect keeps later ones waiting.
//
// Rejected: finding dead messages by enumerating what a receiver may become (a table a message,
// thousands of times slower to build, and it does not see that a candidacy is hopeless).

/// What facts need to know of the live parts of a state.
struct LiveParts {
  /// These requests and heartbeats are probes, by term.
  std::array<PairSet, terms_max + 1> probing_requests, probing_heartbeats;
  // These two have rows only for hopeful candidates whose votes are a number (see Premises).
  PairSet on_the_way;  // The column's vote is in flight, and not counted yet.
  PairSet may_grant;   // A request in flight may still make the column vote for the row.
};

/// Clears the dead parts of a state. REQUIRES: Premises::terms_only_rise.
[[nodiscard]] LiveParts remove_dead_parts(Snapshot& snapshot, const Premises& premises);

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
// guards break which rule.
//
// The proof takes each kind of message in turn. *News* is a denial or rejection that can still tell
// its receiver a higher term.
//
// Probes. All probes from i to j have the same effect, and share a link, so they are lost and
// delivered alike.
//
// - In the duplicating network one probe does the work of many. Even that one is dropped if a live
//   request or heartbeat from i to j is in flight. That message becomes a probe once j's term
//   exceeds i's, and stays in flight just as long.
// - In the at-most-once network the number of probes matters. A heartbeat that its sender may still
//   repeat is not counted: repeating it does nothing while it is in flight, and adds a probe
//   otherwise.
//
// The representative holds canonical messages for these probes, chosen from the terms and roles of
// i and j alone. They may never have been sent, but they neither obtain nor repeat a vote.
//
// News. Once i has received news of a term, all news up to that term is dead. So one message per
// term and link is enough, and one per term while no link can fail. In the duplicating network, a
// heartbeat of a higher term t replaces the news of t. Its delivery is enabled at the same times,
// and leads to the same state.
//
// Votes for a candidate i are merged if votes are a number and no link can fail. Let G be the
// servers that have voted for i, and R those that may still grant a request in flight. Nobody
// outside R will send another vote. So i's election depends on three things: how many votes it has
// counted, how many voters are in G but not R, and which members of R are in G. If the votes in
// flight already complete a quorum, only the first number matters.
//
// *No link can fail* means that none has failed and no cuts remain. This stays true. Until then,
// only messages on the same link are merged.
//
// Rejected: counting probes up to the number of terms they can still tell (delivered at most once,
// a wasted probe leads to a state that the equivalent one reaches in no single step).

/// Replaces the messages of a form without dead parts by what they amount to. REQUIRES:
/// Premises::terms_only_rise.
void gather_facts(NormalForm& form, LiveParts& live, const Premises& premises);

/// Returns the links on which a denial or a rejection of this term would add nothing to a
/// representative, because it is dead or no news. Each row is a receiver. REQUIRES: facts are in
/// force, the network duplicates, and Premises::denials_only_tell.
[[nodiscard]] PairSet needless_replies(const Snapshot& snapshot, std::size_t term);

}  // namespace scrutineer::raft
