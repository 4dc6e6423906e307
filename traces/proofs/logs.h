// Why a property of logs fails: who committed what, who acknowledged it, and who lost it when.
//
// Idea: an entry is committed at the step in which a server's `commit` first passes it. Raft keeps
// it because a majority has it, and because one of them must vote for each later leader (Raft
// section 5.4). So a proof follows the entry through these servers, and names the step at which one
// of them lacks it, or votes for a candidate that lacks it.
#pragma once

#include "traces/proofs/timeline.h"

namespace scrutineer::proofs {

// The proofs of `ready.h`.
[[nodiscard]] Sentences of_mismatched_logs(const Timeline& timeline);
[[nodiscard]] Sentences of_incomplete_leader(const Timeline& timeline);
[[nodiscard]] Sentences of_diverged_data(const Timeline& timeline);
[[nodiscard]] Sentences of_lost_entry(const Timeline& timeline);
[[nodiscard]] Sentences of_rewritten_log(const Timeline& timeline);
[[nodiscard]] Sentences of_falling_commit(const Timeline& timeline);
[[nodiscard]] Sentences of_committed_entry(const Timeline& timeline);

}  // namespace scrutineer::proofs
