// From a walk after which the cluster does not recover to a short trace that explains itself.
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

/// The walk begins at the end of `way`. It is shrunk as far as the deadline of `examiner` allows,
/// and the examiner has judged the result. Throws as the examiner, but never WorkStopped.
[[nodiscard]] Finding finding_of(const Examiner& examiner, const Path<served::Model>& prefix,
                                 Steps steps, Failure failure);

/// Says why real code might never get to the end of this path; "" if a walk could take its steps.
[[nodiscard]] std::string unrealistic_step_in(const Nodes& nodes, const Path<served::Model>& path);

/// Says why the claim of such a trace is not true; nothing if it is.
[[nodiscard]] std::optional<std::string> objection_to_setback(const Nodes& nodes,
                                                              const Path<served::Model>& path,
                                                              const Setback& setback);

}  // namespace scrutineer::recovery
