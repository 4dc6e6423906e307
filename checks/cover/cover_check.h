// One covering search of any protocol of the kit: search, real runs, judge.
#pragma once

#include <vector>

#include "checks/subject/options.h"
#include "checks/subject/outcome.h"
#include "model/kit/texts.h"
#include "properties/property.h"

namespace scrutineer::cover {

/// Returns the machine whose cover covers `real`. No message is lost there, and every one may
/// arrive again. Links fail only if a rule or one of these properties can tell.
[[nodiscard]] kit::Machine covering_machine(const kit::Machine& real,
                                            const std::vector<Property<kit::Cluster>>& properties);

/// Whether a cover may be faster than the exact search: if each of its steps reads one server.
[[nodiscard]] bool is_promising(const kit::Machine& real,
                                const std::vector<Property<kit::Cluster>>& properties);

/// A property holds, or has no witness, only by a cover that the judge has confirmed. A trace is a
/// run of `real`, and not proved shortest. What the cover suspects and no run shows stays
/// undecided, and `suspected` names it; after a suspicion that stops the search, the stop is
/// `violation`. Throws kit::RuleFault, also where no run may meet it, and TraceRejected.
/// REQUIRES: no invariant reads messages.
[[nodiscard]] Outcome<kit::ReadableModel> check(
    const kit::Machine& real, const std::vector<Property<kit::Cluster>>& properties,
    const CheckOptions& options, bool may_use_symmetry);

}  // namespace scrutineer::cover
