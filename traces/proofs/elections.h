// Why a property of elections fails, or how a leader comes about.
//
// Idea: Raft's own proof of Election Safety (Raft section 5.2: two leaders of a term need two
// majorities, these share a server, and it votes once) fails somewhere on every trace that violates
// it. The sentences say where: a leader without a majority of valid votes (and what was wrong with
// the others), or else the shared voter, and what made it vote again. Everything is read off the
// behaviour; no sentence follows from the name of a guard. Rejected: one fixed text a guard, which
// is wrong as soon as two guards are off, or when the guard that is off was not the cause.
#pragma once

#include "traces/proofs/timeline.h"

namespace scrutineer::proofs {

/// "n1 became leader of term 1 at step 3 with the votes of n1 (step 1) and n2 (step 2)."
[[nodiscard]] Sentence election_sentence(const Timeline& timeline, const Election& election);
[[nodiscard]] Sentences election_sentences(const Timeline& timeline,
                                           const std::vector<Election>& all);
/// The last election of each of these leaders, in the order of their steps.
[[nodiscard]] std::vector<Election> last_elections(const Timeline& timeline,
                                                   const std::vector<ServerId>& leaders);
/// What was wrong with the elections that lack a majority of valid votes, and last how many they
/// had: one sentence more than there are elections, at most.
[[nodiscard]] Sentences flaw_sentences(const Timeline& timeline,
                                       const std::vector<Election>& elections);
/// The elections, their flaws, and for two of one term the server that helped both.
[[nodiscard]] Sentences elections_proof(const Timeline& timeline, const std::vector<Election>& all);
/// For a proof by causes: the elections with these steps and leaders; then which of them do not
/// meet each other, or the servers that a leader had heard from in one of the `decisions`, which
/// are steps. Such a proof cannot know that a leader needs a majority, so it names no flaws.
[[nodiscard]] Sentences quorum_sentences(const Timeline& timeline,
                                         const std::set<std::pair<std::size_t, ServerId>>& elected,
                                         const std::vector<std::size_t>& decisions);
/// The first two elections of different servers in one term; empty if there are none.
[[nodiscard]] std::vector<Election> rivals(const Timeline& timeline);

// The proofs of `ready.h`.
[[nodiscard]] Sentences of_election_safety(const Timeline& timeline);
[[nodiscard]] Sentences of_single_leader(const Timeline& timeline);
[[nodiscard]] Sentences of_three_leaders(const Timeline& timeline);
[[nodiscard]] Sentences of_leader_without_quorum(const Timeline& timeline);
[[nodiscard]] Sentences of_falling_term(const Timeline& timeline);
[[nodiscard]] Sentences of_changed_vote(const Timeline& timeline);
[[nodiscard]] Sentences of_elected_leader(const Timeline& timeline);

}  // namespace scrutineer::proofs
