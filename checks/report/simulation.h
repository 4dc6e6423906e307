// The outcome of a simulation as text for a person.
#pragma once

#include <string>
#include <vector>

#include "checks/subject/subject.h"
#include "explorer/walks/simulation.h"
#include "traces/formats/format_list.h"
#include "traces/story/story.h"

namespace scrutineer {

/// The whole report: counterexamples (`stories`, those of `counterexample_stories` or none), a line
/// a property with the walk that met it, what was walked, and last the verdict line. Ends with a
/// newline. `options`: of the simulation.
[[nodiscard]] std::string simulation_text(const Check& check, const SimulationOptions& options,
                                          const WalkOutcome& outcome,
                                          const std::vector<Story>& stories,
                                          const RenderOptions& view);

/// The verdict line alone, which names the bounds, the walks and the seed, and claims neither that
/// anything holds nor that a trace is shortest. Ends with a newline.
[[nodiscard]] std::string simulation_verdict(const Check& check, const SimulationOptions& options,
                                             const WalkOutcome& outcome);

}  // namespace scrutineer
