// What the bounds have left out: steps that they withhold, and messages that a full queue drops.
//
// Idea: a check's own search cannot tell. Its tables do not say why a row is impossible, and its
// reductions drop just the messages that nobody can receive. So a small search on the plain rules
// looks for each cut in a reachable state. A bound that matters shows in the first walks; where the
// search is too small to rule a cut out, the remark says so.
#pragma once

#include <atomic>
#include <string>
#include <string_view>
#include <vector>

#include "checks/subject/outcome.h"
#include "model/kit/machine.h"
#include "model/settings.h"

namespace scrutineer::served {

/// Whether a remark may name this setting as a bound.
[[nodiscard]] bool may_cut_behaviour(std::string_view key);

/// Returns a remark for each bound that cuts behaviour, with its key as the subject, and for each
/// declared bound. Only a step whose messages can never fit their queue is decisive. The answer
/// is the same in every run, unless a stop is requested. `is_term_known`: the check has a witness
/// of its own for max_term.
[[nodiscard]] std::vector<Remark> remarks_on_cuts(const kit::Machine& machine,
                                                  const kit::World& start,
                                                  const scrutineer::Settings& values,
                                                  bool is_term_known,
                                                  const std::atomic<bool>* stop_requested);

}  // namespace scrutineer::served
