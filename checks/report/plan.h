// The reductions of a check as JSON: in results, checkpoints and the cache alike.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "model/reductions.h"

namespace scrutineer {

/// Adds the members "reductions" and "reductions_off"; see docs/json-schema.md.
void add_plan(nlohmann::ordered_json& json, const ReductionPlan& plan);

/// The inverse; names are taken as they are. Throws nlohmann::json::exception.
[[nodiscard]] ReductionPlan read_plan(const nlohmann::ordered_json& json);

}  // namespace scrutineer
