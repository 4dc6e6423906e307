// Says which failed links a verdict covers, and which shapes of them break a property.
#pragma once

#include <string>
#include <vector>

#include "checks/subject/subject.h"

namespace scrutineer {

/// Returns the shapes that break the property, or none if its trace needs no failed link.
[[nodiscard]] std::vector<kit::LinkSet> blamed_shapes(const CheckedProperty& one);

/// Returns no line if no link can fail, or if a trace shows all that is known.
[[nodiscard]] std::vector<std::string> partition_lines(const Check& check,
                                                       const CheckOutcome& outcome);

}  // namespace scrutineer
