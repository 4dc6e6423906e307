// What a search of any protocol of the kit leaves out, by name: see
// `model/reduction/represented_model.h`.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "model/reduction/represented_model.h"
#include "model/reductions.h"
#include "properties/property.h"

namespace scrutineer {

[[nodiscard]] std::span<const ReductionText> kit_reductions();

/// Those of these names, which leave alone what `withheld` says.
[[nodiscard]] kit::Reductions find_reductions(const std::shared_ptr<const kit::Tables>& tables,
                                              const ReductionNames& names,
                                              const kit::Withheld& withheld = nullptr);

/// Which of these are of use and sound in a check of these properties, and why others are not.
/// Throws as `check` of `of_protocols.h`.
[[nodiscard]] ReductionPlan plan_reductions(const kit::Machine& machine,
                                            const std::vector<Property<kit::Cluster>>& properties,
                                            const ReductionNames& names);

}  // namespace scrutineer
