// The outcome of a check as JSON; `docs/json-schema.md` describes it.
#pragma once

#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "checks/report/text.h"
#include "model/reductions.h"

namespace scrutineer {

/// Grows when a member is removed or changes its meaning; new members may come without.
inline constexpr int json_schema_version = 1;

/// One JSON object, indented, ending with a newline. Everything but `seconds` and `memory_bytes`
/// is the same for every number of threads and in every run (a search that was ended by time or
/// by a signal aside). `told`: stories of the outcome's traces, where they were told already; the
/// others are explained here.
[[nodiscard]] std::string report_json(const ReportSubject& subject, const ToldOutcome& outcome,
                                      const std::vector<const Story*>& told = {});

// -------------------------------------------------------------------------------------------------
// The reductions of a check as JSON: in results, checkpoints and the cache alike.

/// Adds the members "reductions" and "reductions_off"; see docs/json-schema.md.
void add_plan(nlohmann::ordered_json& json, const ReductionPlan& plan);

/// The inverse; names are taken as they are. Throws nlohmann::json::exception.
[[nodiscard]] ReductionPlan read_plan(const nlohmann::ordered_json& json);

}  // namespace scrutineer
