// Traces as a command gets them: a file's name, or - for standard input.
#pragma once

#include <memory>
#include <string>

#include "checks/subject/subject.h"
#include "cli/system/streams.h"
#include "traces/replay/exploration.h"

namespace scrutineer::cli {

/// Whether TARGET is meant as a trace, and not as a variant or a file of settings: "*.json" or "-",
/// or a path that does not end in .toml.
[[nodiscard]] bool is_trace_name(const std::string& target);

/// Reads `name`, of at most 64 MiB. `property`: see `traces/replay/trace_file.h`; empty for none.
/// Throws ConfigurationError that begins with the name.
[[nodiscard]] TraceFile read_trace(const std::string& name, const std::string& property,
                                   const Streams& streams);

/// Returns the subject that made the model of this trace.
[[nodiscard]] inline const Subject& protocol_of(const TraceFile& trace) {
  return static_cast<const Subject&>(trace.model->protocol);
}

/// "standard input" for -.
[[nodiscard]] std::string shown_name(const std::string& name);

}  // namespace scrutineer::cli
