// Which terms of the logs a trace has, and under which numbers: see `run_trace.h`.
#pragma once

#include <cstdint>
#include <vector>

#include "audit/verdict/judgement.h"

namespace scrutineer::audit {

class TraceTerms {
 public:
  /// `end`: where the trace ends; null if it has all lines.
  TraceTerms(const Audit& audit, const Fact* end);

  /// The terms of the logs that the trace has, in order: the last ones, at most 7.
  [[nodiscard]] const std::vector<std::int64_t>& kept() const { return kept_; }
  /// Whether the trace has it.
  [[nodiscard]] bool has(std::int64_t term) const;
  /// Its number in the trace; that of the last one before it, if the trace does not have it.
  [[nodiscard]] int small(std::int64_t term) const;

 private:
  std::vector<std::int64_t> kept_;
};

}  // namespace scrutineer::audit
