// The run behind the logs as a trace, which `replay`, `show` and `explore` read.
//
// Each line about an election becomes a step of the model, and what no line tells is filled in:
// requests that must have arrived, votes that their voters do not log, heartbeats that bring a
// server into a term. The model takes the steps one by one; so it judges the run a second time,
// after `audit/model/run.h`, and no trace is written that it does not allow.
//
// A trace has 7 terms, a bad night has more. Most of them are those of a server that stands again
// and again and that nobody votes for. So the trace has only the terms in which somebody got the
// vote of another server or made a leader step down, and of these the last ones; its description
// says which ones they are.
//
// The trace leaves out the replicated logs, and what happened before all log files had begun. It
// ends early if only a log comparison, or a server without a log file, explains a line; standard
// error names that line. There is no trace for more than 7 servers, or without an election.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "audit/verdict/judgement.h"

namespace scrutineer {
class Subject;
}

namespace scrutineer::audit {

struct RunTrace {
  std::string text;                 // the trace file; empty if no line became a step
  std::size_t steps = 0;            // of the model
  std::vector<std::int64_t> terms;  // of the logs: for the terms 1, 2, ... of the trace
  std::string end;                  // why it ends before the logs do; empty if it does not
};

/// The protocol of such a trace.
inline constexpr std::string_view traced_protocol = "raft";

/// `raft`: the protocol of that name. `rules`: those of the audit.
[[nodiscard]] RunTrace run_trace(const Audit& audit, const Subject& raft, const ModelRules& rules);

// -------------------------------------------------------------------------------------------------
// Which terms of the logs a trace has, and under which numbers.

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
