// The outcome of a check as JSON; `docs/schemas/result.json` describes it.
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
[[nodiscard]] std::string report_json(const Check& check, const CheckOutcome& outcome,
                                      const std::vector<const Story*>& told = {});
/// Returns a hunt's result. A hunt has no levels and counts no transitions, so these are null.
[[nodiscard]] std::string hunt_json(const Check& check, const CheckOutcome& outcome,
                                    const std::vector<const Story*>& told = {});

}  // namespace scrutineer
