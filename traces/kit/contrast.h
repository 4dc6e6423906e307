// What the rules that are broken would have changed: the needed steps with them put right.
#pragma once

#include <string_view>

#include "traces/explain/slice.h"
#include "traces/kit/proof.h"

namespace scrutineer::served {

/// Adds the rule to blame, the contrast and the passing run. Nothing where no rule is broken, or
/// where those that are do not matter to this schedule. REQUIRES: `slice` violates the property.
void add_contrast(const Settings& settings, std::string_view property, const Slice& slice,
                  Explained& explained);

}  // namespace scrutineer::served
