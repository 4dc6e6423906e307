// The lock service, the store and the operator in stories and proofs.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/raft/mitigations/surrounded.h"
#include "model/raft/settings.h"
#include "traces/explanation.h"
#include "traces/kit/phrases.h"
#include "traces/kit/rulebook.h"
#include "traces/raft/history.h"

namespace scrutineer::raft {

// -------------------------------------------------------------------------------------------------
// What stands around the election, in the lanes and remarks of a story.

/// A server's lease and token, and an answer on its way to it: " lease #1:2+1 token:3"; or nothing.
/// `is_brief`: " #1:2+1 T3".
[[nodiscard]] std::string belongings_text(const mitigations::Member& member, bool is_brief);
/// How to read it, appended to the key of a server's text: "; #1:2 lease 1 ..."; or nothing.
[[nodiscard]] std::string belongings_key(const Settings& settings, bool is_brief);

/// "n1 has #1:2", "free after #1"; "saw #2, stale"; "removed 1, repaired 1". `is_brief`: a little
/// shorter.
[[nodiscard]] std::string lock_text(const mitigations::Lock& lock, bool is_brief);
[[nodiscard]] std::string store_text(const mitigations::Store& store, bool is_brief);
[[nodiscard]] std::string operator_text(const mitigations::Operator& op);

/// What a step did around the election, in sentences without a full stop.
void add_surroundings_remarks(const served::Settings& settings, const served::State& before,
                              const served::Action& action, const served::State& after,
                              std::vector<std::string>& remarks);

// -------------------------------------------------------------------------------------------------
// Why a property of what stands around the election fails, in sentences that cite steps.
//
// As in `traces/proofs/` everything is read off the behaviour: when a lease was asked for,
// arrived and ended, which ticks a clock missed or an answer spent on its way, which write the
// store took when.

/// The proof that the end of `history` violates `property`, one about leases, the store, the
/// operator or the alerts; empty for any other.
[[nodiscard]] std::vector<Sentence> surroundings_proof(const History& history,
                                                       std::string_view property);

/// How a schedule ends that keeps the property, as far as it is about what stands around: "only n2
/// believes that it holds the lease". Empty for any other property.
[[nodiscard]] std::string surroundings_ending(std::string_view property, const History& there);

/// What happens at a fork instead, if that is an action of what stands around the election; for
/// `difference_text`. `at`: "step 7".
[[nodiscard]] std::string surroundings_difference(const served::Fork& fork, const History& here,
                                                  const std::string& at);

}  // namespace scrutineer::raft
