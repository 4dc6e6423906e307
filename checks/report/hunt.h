// The outcome of a hunt as text. It never says that an invariant holds or a trace is shortest.
#pragma once

#include <string>

#include "checks/subject/subject.h"

namespace scrutineer {

/// The lines between the counterexamples and the verdict: properties, widths and cost.
[[nodiscard]] std::string hunt_details(const Check& check, const HuntOutcome& outcome);
/// The verdict and the bounds. Ends with a newline.
[[nodiscard]] std::string hunt_verdict(const Check& check, const HuntOutcome& outcome);
[[nodiscard]] std::string hunt_progress_text(const Progress& progress);

/// "8,139 calls in 912 local states".
[[nodiscard]] std::string calls_text(std::uint64_t calls, std::uint64_t local_states);

}  // namespace scrutineer
