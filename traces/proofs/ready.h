// The proofs of the ready properties, for every protocol: facts, then the clash.
//
// A proof has at most five sentences. It reads members and deliveries, never the names of messages:
// a message is a vote if its sender had voted for the receiver. Only the built-in Raft tells which
// votes a server has counted. A user's property with a ready name and another meaning gets a proof
// by causes instead.
#pragma once

#include "traces/proofs/timeline.h"

namespace scrutineer::proofs {

inline constexpr std::size_t sentences_max = 5;

/// Says why the last step decides the property with this name. A file may give the name another
/// meaning, so each proof looks for its clash itself. Empty if it finds none, or if the name has no
/// proof. REQUIRES of a property about steps: there is a step.
[[nodiscard]] Sentences ready_proof(const Timeline& timeline, std::string_view property);

}  // namespace scrutineer::proofs
