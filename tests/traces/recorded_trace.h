// Traces of checks as files, and out of them again.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

#include "tests/checks/raft_subjects.h"
#include "tests/election/checks.h"
#include "traces/json/fields.h"
#include "traces/json/place.h"
#include "traces/kit/rulebook.h"
#include "traces/replay/exploration.h"
#include "traces/replay/replay.h"
#include "traces/replay/trace_file.h"

namespace scrutineer::test {

/// Every trace that a check of these settings finds, counterexamples and witnesses.
inline std::vector<TraceFile> traces_of(std::string_view name, std::string_view sentence,
                                        const raft::Settings& settings) {
  const Check subject = subject_of(name, sentence, settings);
  std::vector<TraceFile> traces;
  for (const CheckedProperty& one : outcome_of(subject, {}).properties) {
    if (one.trace) traces.push_back(trace_file_of(subject, one, *one.trace));
  }
  return traces;
}

/// The first trace of a variant: that of election_safety if it is violated.
inline TraceFile trace_of_variant(std::string_view name) {
  const raft::Variant* const variant = raft::find_variant(name);
  REQUIRE(variant != nullptr);
  auto traces = traces_of(variant->name, variant->sentence, variant->settings);
  REQUIRE_FALSE(traces.empty());
  return traces.front();
}

/// Here a contradiction is an error too.
inline TraceFile read_trace_file(std::string_view text, std::string_view property = {}) {
  TraceFile trace = raft::subject().open(parse_strictly(text), property);
  if (!trace.contradictions.empty()) throw NotATrace(trace.contradictions.front().text);
  return trace;
}

/// What `replay` says of such a file.
inline Replay replay_of(std::string_view text, bool heeds_contradictions = true) {
  return replay(raft::subject().open(parse_strictly(text), {}), heeds_contradictions);
}

}  // namespace scrutineer::test
