// The key `trace` of a run: a finding that a suite keeps as a regression test.
//
// The code has changed since the trace was written, so its states mean nothing any more. The run
// takes only the bounds, the property and the texts of the steps.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include <toml++/toml.h>

#include "checks/subject/schedule.h"

namespace scrutineer::cli {

struct KeptTrace {
  std::string name;      // of its file, as the suite has it
  std::string model;     // as the trace names its protocol
  std::string property;  // as `properties` would have it
  /// Keys and values. A program's own setting is missing where it had its default, since a fix may
  /// be another default, such as a longer lease.
  std::vector<std::pair<std::string, std::string>> settings;
  Schedule schedule;

  [[nodiscard]] std::set<std::string> keys() const;
  [[nodiscard]] bool is_same_finding(const KeptTrace& other) const;
};

/// Takes the text of a trace file. Throws NotATrace.
[[nodiscard]] KeptTrace kept_trace_in(const std::string& text);
/// Reads the file that `node` names in the suite's file `path`. Throws ConfigurationError.
[[nodiscard]] KeptTrace read_kept_trace(const std::string& path, const toml::node& node);

}  // namespace scrutineer::cli
