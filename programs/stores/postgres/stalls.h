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
/// A simulation need not save states, so it lets each such statement stall at both places.
[[nodiscard]] bool could_stall(const Statement& statement, bool is_in_transaction,
                               bool has_own_sql);
/// A query fires no trigger, so one that tries a lock gets a condition at which it can stall.
[[nodiscard]] std::string able_to_stall(const std::string& sql);
/// Returns the entry's statement, which is able to stall if the entry asks for that.
[[nodiscard]] Statement statement_to_send(const Entry& entry);
/// Returns where the connection's statement has stalled.
[[nodiscard]] Stall stall_of(const Contents& contents, const std::string& connection);

}  // namespace scrutineer::postgres
