// The answer to a question about what follows, as a part of a record: see `outcome_record.h`.
//
// What can be checked again at once is checked: that the trace is a behaviour under its settings.
// That nothing leads out of its end takes the search itself; there the record's checksum has to do.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "checks/subject/liveness.h"
#include "checks/suite/suite.h"

namespace scrutineer {

[[nodiscard]] nlohmann::ordered_json future_record(const Future& future);

/// The same answer again, to this question of the run. Throws NotARecord, TraceRejected, and what
/// JSON throws.
[[nodiscard]] std::shared_ptr<const Future> read_future_record(const nlohmann::ordered_json& json,
                                                               const SuiteRun& run,
                                                               const FutureQuestion& question);

}  // namespace scrutineer
