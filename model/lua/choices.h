// What is chosen in a protocol file, guards and settings, as a part of its extent.
//
// A property may keep what the file has read of them: `local limit = settings.limit`. So properties
// are made for a configuration. What they are made from is an extent, which has room for a number.
#pragma once

#include "model/kit/fields.h"
#include "model/lua/interpreter.h"

namespace scrutineer::script {

/// With a number in `parts` that stands for the guards and settings, the same for equal ones; 0 if
/// all are as usual. Any thread.
[[nodiscard]] kit::Extent extent_of(const Configuration& configuration);

/// The configuration of which that is the extent. With `all_parts`, a text is read before anybody
/// knows how many nodes there are: then all have names. Any thread.
[[nodiscard]] Configuration configuration_of(const kit::Extent& extent);

}  // namespace scrutineer::script
