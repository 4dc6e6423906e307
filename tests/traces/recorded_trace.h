// Traces of checks as files, and out of them again.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

#include "tests/checks/raft_subjects.h"
#include "tests/election/checks.h"
#include "traces/json/place.h"
#include "traces/kit/terms.h"
#include "traces/replay/exploration.h"
#include "traces/replay/trace_file_definitions.h"

namespace scrutineer::test {

/// Every trace that a check of these settings finds, counterexamples and witnesses.
inline std::vector<served::TraceFile> traces_of(std::string_view name, std::string_view sentence,
                                                const raft::Settings& settings) {
  const ReportSubject subject = subject_of(name, sentence, settings);
  std::vector<served::TraceFile> traces;
  for (const ToldProperty& one : outcome_of(subject, {}).properties) {
    if (!one.trace) continue;
    traces.push_back({std::string(name), std::string(sentence),
                      raft::settings_to_tell(settings, one.name), one.name,
                      scrutineer::path_of<served::Model>(*one.trace)});
  }
  return traces;
}

/// The first trace of a variant: that of election_safety if it is violated.
inline served::TraceFile trace_of_variant(std::string_view name) {
  const raft::Variant* const variant = raft::find_variant(name);
  REQUIRE(variant != nullptr);
  auto traces = traces_of(variant->name, variant->sentence, variant->settings);
  REQUIRE_FALSE(traces.empty());
  return traces.front();
}

using TraceReading = TraceReadingOf<served::Model>;

inline TraceReading read_with_contradictions(std::string_view text,
                                             std::string_view property = {}) {
  return read_trace<served::Model>(parse_strictly(text), property,
                                   raft::settings_to_tell({}, no_property));
}

/// The same where a contradiction is an error too.
inline served::TraceFile read_trace_file(std::string_view text, std::string_view property = {}) {
  TraceReading reading = read_with_contradictions(text, property);
  if (!reading.contradictions.empty()) throw NotATrace(reading.contradictions.front().text);
  return std::move(reading.trace);
}

/// What `replay` says of such a file.
inline Replay replay_of(std::string_view text, bool heeds_contradictions = true) {
  return raft::services().open(parse_strictly(text), {})->replay(heeds_contradictions);
}

}  // namespace scrutineer::test
