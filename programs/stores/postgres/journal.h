// Keeps the journal short, so that states repeat although transactions overlap for ever.
//
// We try to begin at the rows that are committed now, and to keep only the entries of the open
// transactions, sorted by their connections. The server decides whether that is the same state: we
// run the new journal, and compare the locks and the rows that each open transaction sees.
#pragma once

#include "programs/stores/postgres/database.h"

namespace scrutineer::postgres {

/// Returns whether `shortened` needs the outcome's footprint.
[[nodiscard]] bool may_shorten(const Outcome& outcome);
/// Returns equivalent contents with the shortest journal that we can confirm.
[[nodiscard]] Contents shortened(const Outcome& outcome, Database& database, Milliseconds present);

}  // namespace scrutineer::postgres
