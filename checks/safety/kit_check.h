// A whole check of any protocol of the kit, compiled once for all of them.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <stdexcept>
#include <vector>

#include "checks/safety/simulation.h"
#include "checks/subject/options.h"
#include "checks/subject/outcome.h"
#include "model/kit/texts.h"
#include "model/packed/tables.h"
#include "model/reduction/represented_model.h"
#include "model/reductions.h"
#include "properties/cluster_view.h"
#include "properties/property.h"

namespace scrutineer {

/// A state needs more bits than any search supports; `what()` says how many.
class StateTooWide : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Throws StateTooWide if no search supports the states of these tables.
void require_narrow(const kit::Tables& tables);

/// Searches all states of `model`, up to exactly these reductions, and tells, for each property,
/// the verdict and the tidiest of the shortest traces. The search runs on packed states, with sleep
/// sets where nothing is reduced; the judge replays each trace with the handlers. Throws
/// StateTooWide, TellsServersApart, kit::TooManyLocalStates, kit::OutOfRange for a member outside
/// of its range, std::invalid_argument for a property without its function, TraceRejected, and what
/// handlers and properties throw. States of which one of `within` is false are not expanded; if
/// there were any, nothing is said to hold.
[[nodiscard]] Outcome<kit::ReadableModel> check(
    const kit::ReadableModel& model, const std::vector<Property<kit::Cluster>>& properties,
    const CheckOptions& options = {}, const ReductionNames& reductions = {},
    const std::vector<Property<kit::Cluster>>& within = {});

// -------------------------------------------------------------------------------------------------
// What a search of any protocol of the kit leaves out, by name: see
// `model/reduction/represented_model.h`.

[[nodiscard]] std::span<const ReductionText> kit_reductions();

/// Those of these names, which leave alone what `withheld` says.
[[nodiscard]] kit::Reductions find_reductions(const std::shared_ptr<const kit::Tables>& tables,
                                              const ReductionNames& names,
                                              const kit::Withheld& withheld = nullptr);

/// Which of these are of use and sound in a check of these properties, and why others are not.
/// Throws as `check`.
[[nodiscard]] ReductionPlan plan_reductions(const kit::Machine& machine,
                                            const std::vector<Property<kit::Cluster>>& properties,
                                            const ReductionNames& names);

}  // namespace scrutineer
