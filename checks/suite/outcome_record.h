// An outcome as a text that can be kept and read back: what a cache of results holds.
//
// A record is trusted for nothing that can be checked. It has a checksum and the whole question it
// answers; and its traces are kept as actions only, which are replayed and judged when they are
// read, as if the search had just found them. That a trap has no way out would take the search
// itself to check; there the checksum has to do.
#pragma once

#include <stdexcept>
#include <string>
#include <string_view>

#include "checks/subject/liveness.h"
#include "checks/suite/suite.h"
#include "traces/trace.h"

namespace scrutineer {

/// A text that is no record of this question; `what()` says why.
class NotARecord : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Everything that the outcome of a complete search depends on, as text: the program (its version
/// and build), settings, properties, reductions in force, and the run's budget. What met a limit is
/// not kept; but a run whose own search would meet one must not get the answer of a run that had no
/// such budget, or its verdict would depend on who asked first.
[[nodiscard]] std::string record_key(std::string_view program, const SuiteRun& run,
                                     const ReductionNames& in_force);

/// Whether the outcome may be kept: it ended by itself.
[[nodiscard]] bool is_lasting(const CheckOutcome& outcome);

/// The record of `outcome`, with all its witnesses. REQUIRES: is_lasting(outcome).
[[nodiscard]] std::string outcome_record(const std::string& key, const CheckOutcome& outcome);

/// The outcome in `text`. Throws NotARecord for a text that is damaged, of another question, or
/// whose traces the judge does not accept.
[[nodiscard]] CheckOutcome read_outcome_record(std::string_view text, const std::string& key,
                                               const SuiteRun& run);

}  // namespace scrutineer
