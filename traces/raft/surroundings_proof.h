// Why a property of what stands around the election fails, in sentences that cite steps.
//
// As in `traces/raft/proof.h` everything is read off the behaviour: when a lease was asked for,
// arrived and ended, which ticks a clock missed or an answer spent on its way, which write the
// store took when.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "traces/explanation.h"
#include "traces/kit/phrases.h"
#include "traces/raft/history.h"

namespace scrutineer::raft {

/// The proof that the end of `history` violates `property`, one about leases, the store, the
/// operator or the alerts; empty for any other. (That of `alarm_catches` goes on from the proof of
/// `election_safety`.)
[[nodiscard]] std::vector<Sentence> surroundings_proof(const History& history,
                                                       std::string_view property);

/// "n3 counted its quorum without n1 and n2: the operator had told it alone, at steps 4 and 5", for
/// each of those elected that was told of removals before; nothing if none was.
[[nodiscard]] std::vector<Sentence> removal_sentences(const History& history,
                                                      const std::vector<const Election*>& elected);

/// Whether the leader of this election had a quorum of the members that it knew of, and had been
/// told of removals.
[[nodiscard]] bool is_misled(const History& history, const Election& election);

/// The sentence for such elections that lack a majority of all servers. REQUIRES: one or two.
[[nodiscard]] Sentence misled_sentence(const History& history,
                                       const std::vector<const Election*>& elections);

/// How a schedule ends that keeps the property, as far as it is about what stands around: "only n2
/// believes that it holds the lease". Empty for any other property.
[[nodiscard]] std::string surroundings_ending(std::string_view property, const History& there);

/// What happens at a fork instead, if that is an action of what stands around the election; for
/// `difference_text`. `at`: "step 7".
[[nodiscard]] std::string surroundings_difference(const served::Fork& fork, const History& here,
                                                  const std::string& at);

}  // namespace scrutineer::raft
