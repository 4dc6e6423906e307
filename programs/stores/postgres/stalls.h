// Decides where a statement may stall, so that the statements of other connections overtake it.
//
// Under READ COMMITTED, a statement takes a snapshot, then locks and writes rows, and outside a
// transaction then commits. Others may run in between. So it may stall at two places:
//
// - Before its first write, or before it tries a lock. What else it reads may then be out of date.
// - Before its commit. Others then miss its rows, or wait for them.
//
// Each stall costs states, and questions to the server. So a statement that only changes the single
// row of a table usually runs at once: it has locked all that it has read, and a stall would only
// give another order of whole statements.
#pragma once

#include <string>

#include "programs/stores/postgres/engine.h"

namespace scrutineer::postgres {

/// Returns the first place at which a stall of this new statement could matter. Throws
/// kit::Refusal.
[[nodiscard]] Stall first_stall(Engine& engine, const Contents& contents, Entry entry,
                                const Timing& timing);
/// Returns the entry's statement. A query fires no trigger, so one that stalls gets a condition.
[[nodiscard]] Statement statement_to_send(const Entry& entry);
/// Returns where the connection's statement has stalled.
[[nodiscard]] Stall stall_of(const Contents& contents, const std::string& connection);

}  // namespace scrutineer::postgres
