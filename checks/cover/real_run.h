// A suspicion of the covering search as a run that really happens, if its trail leads to one.
#pragma once

#include <optional>

#include "checks/cover/search.h"
#include "explorer/options.h"
#include "explorer/path.h"
#include "model/kit/texts.h"
#include "properties/property.h"

namespace scrutineer::cover {

/// Follows the trail in `covered`, the machine of the cover, and takes every step there that only
/// adds messages. Then it drops the steps that are not needed, and takes the others in `real`.
/// Returns that run if it decides the property.
[[nodiscard]] std::optional<Path<kit::ReadableModel>> real_run_along(
    const Trail& trail, const Property<kit::World>& property, const kit::Machine& covered,
    const kit::Machine& real, const Deadline& deadline);

}  // namespace scrutineer::cover
