// Searches of an election, which brings its own reductions.
//
// The search is that of every protocol (`checks/safety/packed_check.h`).
#pragma once

#include <functional>

#include "checks/subject/options.h"
#include "checks/subject/outcome.h"
#include "model/kit/texts.h"
#include "model/raft/reduction/reduction_list.h"
#include "model/raft/settings.h"
#include "properties/raft/property_list.h"

namespace scrutineer::raft {

/// Searches, with exactly these reductions. The traces have the history that the properties read.
/// Throws kit::TablesTooLarge if the closure is too large, or a packed state too wide, and
/// std::invalid_argument for reductions that `plan_reductions` does not allow, and
/// UnavailableProperty for a property that says nothing here, before anything is searched;
/// TraceRejected and PackedOverflow on a fault of this program. REQUIRES of these settings:
/// !is_full(settings). With relative terms the counts are those of the search that has them, and
/// traces come from one up to max_term. What only later terms decide is undecided
/// (StopReason::max_term). `questions` are the user's, and come before the witnesses; they may
/// throw TellsServersApart. REQUIRES: no questions with relative terms.
[[nodiscard]] Outcome<kit::ReadableModel> search(
    const Settings& settings, const PropertyChoice& properties, const CheckOptions& options,
    const ReductionNames& reductions = {},
    const std::vector<Property<kit::Cluster>>& questions = {});

/// With room for the messages of old terms: settings of a search with relative terms, in which no
/// server is `settings.max_term` behind another.
[[nodiscard]] Settings with_old_term(Settings settings);

/// Calls `visit`, from any thread, with each cluster of that search, at least once and up to what
/// its reductions merge, and does not go on from those of which it returns false. Returns why the
/// search ended.
[[nodiscard]] StopReason visit_relative(const Settings& settings, const ReductionNames& reductions,
                                        const CheckOptions& options,
                                        const std::function<bool(const kit::Cluster&)>& visit);

/// Throws SettingError where relative terms are asked for and have no meaning.
void require_comparable_terms(const Settings& settings);

}  // namespace scrutineer::raft
