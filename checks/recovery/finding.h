// Turns a walk after which the cluster does not recover into a short trace with an explanation.
#pragma once

#include <optional>
#include <string>

#include "checks/recovery/examiner.h"
#include "checks/recovery/walks.h"
#include "traces/story/sequel.h"

namespace scrutineer::recovery {

struct Finding {
  Path<served::Model> path;
  Sequel sequel;
};

/// Shrinks the walk, which begins at the end of `prefix`, as far as the examiner's deadline allows.
/// `Examiner::decide` has confirmed the result. Throws what the examiner throws, except
/// WorkStopped.
[[nodiscard]] Finding finding_of(const Examiner& examiner, const Path<served::Model>& prefix,
                                 Steps steps, Failure failure);

/// Describes the first step of the path that fails `Nodes::is_realistic`; empty if there is none.
[[nodiscard]] std::string unrealistic_step_in(const Nodes& nodes, const Path<served::Model>& path);

/// Checks a stored trace's claim that the cluster does not recover after `path`. Returns why the
/// claim is wrong, or nothing if it is true.
[[nodiscard]] std::optional<std::string> objection_to_setback(const Nodes& nodes,
                                                              const Path<served::Model>& path,
                                                              const Setback& setback);

}  // namespace scrutineer::recovery
