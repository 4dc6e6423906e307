// The lines of a report that say what to try next.
#pragma once

#include <string>

#include "checks/subject/subject.h"

namespace scrutineer {

/// Whether the outcome begins with a search for states, and not with a question about progress.
[[nodiscard]] inline bool has_search(const CheckOutcome& outcome) {
  return outcome.properties.empty() || outcome.properties[0].liveness == nullptr;
}

/// What to do after a limit; empty after any other end.
[[nodiscard]] std::string advice_text(const CheckOutcome& outcome, bool may_cover = false);

/// Names `--continue` if a panic has ended the search for the user's own properties; else empty.
[[nodiscard]] std::string masked_text(const Check& check, const CheckOutcome& outcome);

/// Says so if the variant is about a named question that this check does not ask; else empty.
[[nodiscard]] std::string unasked_text(const Check& check);

}  // namespace scrutineer
