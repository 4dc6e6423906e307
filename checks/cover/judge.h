// The judge of covers. It shares no code with the search: no numbers for values, no rows, no
// saturation and no merge. It takes each member's steps with the plain machine, as the judge of
// traces does, and it believes no image that it has not tested.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "checks/cover/cover.h"
#include "model/kit/coming_turns.h"
#include "properties/property.h"

namespace scrutineer::cover {

/// Says why the cover does not prove its claims; nothing if it does. The claims are that these
/// invariants hold, and that no state is a witness of these reachable properties. `share` may
/// throw to end the work.
[[nodiscard]] std::optional<std::string> fault_of_cover(
    const kit::Machine& machine, const Cover& cover, std::span<const Property<kit::Cluster>> claims,
    kit::Share share);

}  // namespace scrutineer::cover
