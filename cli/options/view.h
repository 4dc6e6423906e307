// How a trace is shown and where it goes: the options that `show` and the searches share.
#pragma once

#include <string>
#include <vector>

#include "checks/report/text.h"
#include "checks/subject/subject.h"
#include "cli/files/output.h"
#include "cli/options/command.h"
#include "cli/system/streams.h"
#include "model/settings.h"
#include "traces/formats/format_list.h"
#include "traces/story/story.h"

namespace scrutineer::cli {

/// The words as they were typed; empty where an option was not given.
struct ViewOptions {
  std::string format;
  std::string output;
  std::string servers;
  std::string from;
  std::string to;
  std::string color = "auto";
  std::string columns;
  std::vector<std::string> shown;  // expressions
  bool is_full = false;
  bool is_ascii = false;
};

/// Adds --show, --format, --output, --full, --server, --from, --to, --color, --columns and --ascii.
void add_view_options(Command& command, ViewOptions& view);

/// The format that was asked for, or that of the ending of --output, or `text`. Throws UsageError.
[[nodiscard]] const TraceFormat& chosen_format(const ViewOptions& view);

/// The expressions of --show, which the protocol understands under these settings. Throws what is
/// wrong with them.
[[nodiscard]] std::vector<std::string> shown_expressions(const std::vector<std::string>& typed,
                                                         const Subject& protocol,
                                                         const Settings& settings);
/// The same of a check, whose settings file may have some too.
[[nodiscard]] std::vector<std::string> shown_expressions(const std::vector<std::string>& typed,
                                                         const Check& check);

/// Whether a view was asked for at all.
[[nodiscard]] bool is_viewed(const ViewOptions& view);

/// Whether it goes to standard output: there it stands alone, and a report goes beside it.
[[nodiscard]] bool is_view_printed(const ViewOptions& view);

/// The options of a format for a reader at `terminal`, of a story with these lanes. Throws
/// UsageError for a word that cannot be taken.
[[nodiscard]] RenderOptions render_options(const ViewOptions& view, const Terminal& terminal,
                                           const std::vector<Lane>& lanes);

/// Tries everything about the outputs that could fail after a search. `files` are the outputs other
/// than --output; a name may be empty or "-". Throws UsageError and OutputError.
void require_usable_outputs(NamedFiles files, const ViewOptions& view, const Check& check,
                            const Streams& streams);

/// The property whose trace is meant: the first that is violated, of those that end a search if
/// there is one; else, where properties were asked for by name, the first with a witness. Null for
/// none.
[[nodiscard]] const CheckedProperty* traced_property(const std::vector<CheckedProperty>& properties,
                                                     bool is_named);

/// To a file, or to standard output for "-". Throws OutputError.
void write_text(const std::string& file, const std::string& text, const Streams& streams);

/// Writes the trace of this property to `file` (if not empty) and in the form that `view` asks for.
/// For null it says that there is no trace. Throws OutputError.
void write_traces(const std::string& file, const ViewOptions& view, const Check& check,
                  const CheckedProperty* traced, const Streams& streams,
                  std::vector<std::string> margins = {});

}  // namespace scrutineer::cli
