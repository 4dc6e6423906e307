// The timeline of a lease on a terminal.
#pragma once

#include <string>

#include "traces/formats/format_list.h"

namespace scrutineer {

/// Returns one row for each event, with its time and its source line.
[[nodiscard]] std::string timeline_rows(const LeaseTimeline& timeline,
                                        const RenderOptions& options);

}  // namespace scrutineer
