// What Raft says of its own traces.
#pragma once

#include <string>

#include "traces/kit/phrases.h"
#include "traces/raft/history.h"

namespace scrutineer::raft {

[[nodiscard]] const served::Phrases& phrases();

// -------------------------------------------------------------------------------------------------
// What happens at a fork (`traces/kit/phrases.h`) where the rules are put right: the first step
// that goes otherwise, and how the schedule ends.
//
// The first difference may be small and early (votes forgotten), the leader that is missing in the
// end comes later: so both are told.

/// "n2 denies n3 its vote at step 7". Empty where there are no words for it.
[[nodiscard]] std::string difference_text(const served::Fork& fork, Citations& cite);

/// "Then n3 does not become leader at step 9, and in the end n1 alone is elected in term 1."
[[nodiscard]] std::string consequence_text(const served::Fork& fork, Citations& cite);

}  // namespace scrutineer::raft
