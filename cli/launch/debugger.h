// `replay --debug`: opens Delve or pdb on one node, inside one step of a trace.
//
// Idea: a node depends only on its requests, and the trace has them. So the debugger gets the
// terminal, the node reads its requests from a file, and we only wait. No timeout can fire.
//
// The session has a temporary folder. In its file `requests`, the member `debug` counts the
// requests of the step down to 1. `adapters/go/delve/seek.star` or `sim/server/debugger.py` finds
// the line, and writes 1 into the file `outcome`, or 0 if the step has no line of the user's.
//
// Rejected: a conditional breakpoint on the line alone. A runtime runs the same line for trials and
// views, and a step often begins in the middle of a line.
#pragma once

#include <optional>
#include <string>

#include "cli/files/last_finding.h"
#include "cli/files/trace_source.h"
#include "cli/system/streams.h"

namespace scrutineer::cli {

/// Returns the exit status once the user has left the debugger. `name` is that of the trace, and
/// `step` the value of --step, if any. `last` is set if the trace is the last finding. Throws
/// UsageError, ConfigurationError and OutputError.
int debug_step(const OpenTrace& trace, const std::string& name, const std::string& step,
               const std::optional<LastFinding>& last, const Streams& streams);

}  // namespace scrutineer::cli
