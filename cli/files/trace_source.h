// Traces as a command gets them: a file's name, or - for standard input.
#pragma once

#include <memory>
#include <string>

#include "checks/subject/subject.h"
#include "cli/system/streams.h"
#include "programs/subject/program_subject.h"
#include "traces/replay/exploration.h"

namespace scrutineer::cli {

/// Whether TARGET is meant as a trace, and not as a variant or a file of settings: "*.json" or "-",
/// or a path that does not end in .toml.
[[nodiscard]] bool is_trace_name(const std::string& target);

/// A trace with the subject that has made its model.
struct OpenTrace : TraceFile {
  const Subject* subject = nullptr;
  node::CheckedProgram* node_program = nullptr;  // behind that subject, if any
};

/// Reads `name`, of at most 64 MiB. `property`: see `traces/replay/trace_file.h`; empty for none.
/// Throws ConfigurationError that begins with the name.
[[nodiscard]] OpenTrace read_trace(const std::string& name, const std::string& property,
                                   const Streams& streams);

/// Returns the text of a trace file. Throws ConfigurationError.
[[nodiscard]] std::string read_trace_text(const std::string& path);

/// "standard input" for -.
[[nodiscard]] std::string shown_name(const std::string& name);

/// The requests and answers behind the trace of a node program.
[[nodiscard]] node::Run recorded_run(const OpenTrace& trace);
/// Returns the program of --node for a node program's trace, and null for any other trace. Throws
/// UsageError if the option and the trace do not go together. `keys`: see `typed_program`.
[[nodiscard]] const node::ProgramSubject* live_program(const OpenTrace& trace,
                                                       std::set<std::string> keys = {});
/// The settings of the trace, in the program's table. Throws ConfigurationError.
[[nodiscard]] Settings settings_for(const Subject& program, const TraceFile& trace);
/// Reads a trace to go on from it: the steps of a node program are taken again by --node.
[[nodiscard]] OpenTrace read_live_trace(const std::string& name, const std::string& property,
                                        const Streams& streams,
                                        const std::set<std::string>& keys = {});
/// Does the same for a trace that has been read from the file `name`.
[[nodiscard]] OpenTrace with_live_program(OpenTrace trace, const std::string& name,
                                          const std::set<std::string>& keys = {});

}  // namespace scrutineer::cli
