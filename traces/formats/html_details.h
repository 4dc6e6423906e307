// The part of a step's card that only ordinary code has: its changed fields, and its threads.
#pragma once

#include <cstddef>
#include <string>

#include "traces/story/node_details.h"
#include "traces/story/story.h"

namespace scrutineer::html {

/// Returns a table with the old and the new value of each field that the step has changed; "" if
/// the trace does not record that.
[[nodiscard]] std::string fields_table(const Story& story, const DetailsOfSteps& steps,
                                       std::size_t moment);

/// Lists where the threads of each running node wait after the step; "" if the trace does not
/// record that.
[[nodiscard]] std::string waits_table(const Story& story, const DetailsOfSteps& steps,
                                      std::size_t moment);

}  // namespace scrutineer::html
