// A check with the reductions that were planned for it.
//
// Whether a property tells servers apart is asked of the first states before a search, and of all
// of them while it runs. Where that comes out late, the search begins again without symmetry.
//
// Questions about what follows come after the ordinary search, each with a search and reductions of
// its own. A violation ends the check, as it ends a search, unless that is to go on.
#pragma once

#include "checks/subject/subject.h"

namespace scrutineer {

/// `plan`: that of the first search; it then says what was in force. Throws what
/// ProtocolServices::check throws; TellsServersApart only where there is a checkpoint, which
/// belongs to the search as it was planned.
[[nodiscard]] ToldOutcome planned_check(const ProtocolServices& protocol, const Settings& settings,
                                        const PropertyChoice& properties,
                                        const CheckOptions& options, ReductionPlan& plan);

/// Takes the outcomes of `choice`'s witnesses out of `outcome`, whose verdict becomes that of the
/// properties alone, and returns them.
[[nodiscard]] std::vector<ToldProperty> take_witnesses(ToldOutcome& outcome,
                                                       const PropertyChoice& choice);

}  // namespace scrutineer
