// Draws measured times as a histogram in SVG, for the page of a sweep.
#pragma once

#include <string>
#include <string_view>

#include "checks/subject/simulator.h"

namespace scrutineer::sweep {

/// Returns an `svg` element with seconds across, and marks at the median and at the worst time.
/// `counted` labels the other axis, as "failovers" does. The style sheet of the page has the
/// colours. REQUIRES: a measurement.
[[nodiscard]] std::string times_plot(const simulation::Durations& times, std::string_view counted);

}  // namespace scrutineer::sweep
