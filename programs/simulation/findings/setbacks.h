// From a run that does not recover to a finding. One run may have had bad luck, so several others
// from the same state have to fail too.
#pragma once

#include <set>

#include "programs/simulation/findings/tracing.h"
#include "programs/simulation/runs/run.h"

namespace scrutineer::simulation {

struct SetbackResult {
  std::optional<Found> found = {};
  bool is_known = false;  // A simpler run ends in a stuck state that has a finding already.
  std::string inconclusive_reason = {};  // If this is empty too, the cluster does recover.
  bool is_unconfirmed = false;  // Used processes do not recover, but new ones act otherwise.
};

/// Confirms, shrinks and explains. REQUIRES: the run's recovery has failed.
[[nodiscard]] SetbackResult examine_setback(const Context& context, const RunRecord& run,
                                            const std::set<std::uint64_t>& known);
/// Confirms and explains a script as it is.
[[nodiscard]] SetbackResult confirm_setback(const Context& context, const Script& script);

}  // namespace scrutineer::simulation
