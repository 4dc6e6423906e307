// A whole check on packed states, compiled once for all protocols: search, traces, judge. And
// random walks over the same.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "checks/safety/simulation.h"
#include "checks/subject/options.h"
#include "checks/subject/outcome.h"
#include "model/kit/readable_model.h"
#include "model/reduction/represented_model.h"
#include "properties/property.h"

namespace scrutineer {

/// What is searched, and what is known of it.
struct PackedCheck {
  /// The judge replays with it.
  kit::ReadableModel model;
  /// A search keeps their answers (`checks/safety/kit_properties.h`); the judge asks anew.
  std::vector<Property<kit::Cluster>> properties = {};

  std::shared_ptr<const kit::Tables> tables = {};  // of the model's machine
  kit::Reductions reductions = {};                 // not of walks, which store nothing

  /// Under which names the properties are asked; null: under those of the symmetry in force.
  std::shared_ptr<const kit::Symmetry> names = {};

  /// States of which one of these is false are not expanded.
  std::vector<Property<kit::Cluster>> within = {};
  /// Representatives of states that differ in nothing but the names of servers. Null if nothing is
  /// known of that but the symmetry in force, if there is any.
  std::shared_ptr<const kit::Representatives> orbits = {};
};

/// Searches and tells, for each property, the verdict and the tidiest of the shortest traces. With
/// sleep sets where nothing is reduced. REQUIRES: no more than `kit::state_words_max` words. Throws
/// TraceRejected on a fault of this program, and what rules and properties throw.
[[nodiscard]] Outcome<kit::ReadableModel> run(const PackedCheck& check,
                                              const CheckOptions& options);

/// Walks at random. REQUIRES and throws as `run`.
[[nodiscard]] SimulationOutcome<kit::ReadableModel> walk(const PackedCheck& check,
                                                         const SimulationOptions& options);

}  // namespace scrutineer
