// A whole check of any protocol of the kit, compiled once for all of them.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <stdexcept>
#include <vector>

#include "checks/subject/options.h"
#include "checks/subject/outcome.h"
#include "model/kit/texts.h"
#include "model/packed/tables.h"
#include "model/reduction/represented_model.h"
#include "model/reductions.h"
#include "properties/cluster_view.h"
#include "properties/property.h"

namespace scrutineer {

/// Searches all states of `model`, up to those of these reductions that its tables allow, and
/// tells, for each property, the verdict and the tidiest of the shortest traces. The search runs on
/// packed states, with sleep sets where they apply; the judge replays each trace with the
/// handlers. Throws kit::RuleFault, with a shortest way there, for a handler's failure that a run
/// reaches; TellsServersApart, std::invalid_argument for a property without its function,
/// TraceRejected, and what properties throw. States of which one of `within` is false are not
/// expanded; if there were any, nothing is said to hold.
[[nodiscard]] Outcome<kit::ReadableModel> check(
    const kit::ReadableModel& model, const std::vector<Property<kit::Cluster>>& properties,
    const CheckOptions& options = {}, const ReductionNames& reductions = {},
    const std::vector<Property<kit::Cluster>>& within = {});

/// Returns the outcome of a check that has ended for this reason before its tables were ready: what
/// a search without tables sees in a moment.
[[nodiscard]] Outcome<kit::ReadableModel> after_limit(
    const kit::ReadableModel& model, const std::vector<Property<kit::Cluster>>& properties,
    StopReason stop, const std::vector<Property<kit::Cluster>>& within = {});

// -------------------------------------------------------------------------------------------------
// What a search of any protocol of the kit leaves out, by name: see
// `model/reduction/represented_model.h`.

[[nodiscard]] std::span<const ReductionText> kit_reductions();

/// Makes the reductions of these names that are of use, and sound for these properties. They leave
/// alone what `withheld` says.
[[nodiscard]] kit::Reductions find_reductions(
    const std::shared_ptr<const kit::Tables>& tables, const ReductionNames& names,
    const std::vector<Property<kit::Cluster>>& properties = {},
    const kit::Withheld& withheld = nullptr);

/// Says which reductions `find_reductions` makes, and why it does not make the others. That needs
/// tables. Where they take more than a moment, all stay in force, and the search switches them off.
[[nodiscard]] ReductionPlan plan_reductions(const kit::Machine& machine,
                                            const std::vector<Property<kit::Cluster>>& properties,
                                            const ReductionNames& names);

}  // namespace scrutineer
