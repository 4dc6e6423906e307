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

/// Returns the program of --node for a node program's trace, and null for any other trace. Throws
/// UsageError if the option and the trace do not go together. `keys`: see `typed_program`.
[[nodiscard]] const Subject* live_program(const TraceFile& trace, std::set<std::string> keys = {});
/// The settings of the trace, in the program's table. Throws ConfigurationError.
[[nodiscard]] Settings settings_for(const Subject& program, const TraceFile& trace);
/// Reads a trace to go on from it: the steps of a node program are taken again by --node.
[[nodiscard]] TraceFile read_live_trace(const std::string& name, const std::string& property,
                                        const Streams& streams,
                                        const std::set<std::string>& keys = {});

}  // namespace scrutineer::cli
