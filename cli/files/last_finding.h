// The last finding of a sweep, which `show` and `replay` take if the user names no trace.
//
// It lies in the cache, outside the user's tree. Each working folder has its own, so sweeps in two
// terminals do not take each other's. A trace never says what to start, since it may come from
// anybody; the user's own words for the program are in a second file.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "cli/system/streams.h"
#include "traces/story/story.h"

namespace scrutineer::cli {

struct LastFinding {
  std::string trace;                 // its file
  std::filesystem::path folder;      // in which the sweep ran
  std::vector<std::string> program;  // {"--go", "election"}; empty for a model
  std::vector<std::string> margins;

  /// The same words for a command in the working folder. Throws UsageError.
  [[nodiscard]] std::vector<std::string> program_from_here() const;
  /// Gives a story of this trace its margins, and paths from the working folder.
  void complete(Story& story) const;
};

/// Returns whether it could. A sweep's verdict does not depend on that, so a failure only warns.
bool save_last_finding(const Story& story, const std::vector<std::string>& program,
                       const Streams& streams);

/// Returns the finding of the working folder, or else the newest of any. Throws UsageError if there
/// is none.
[[nodiscard]] LastFinding last_finding(const Streams& streams);

}  // namespace scrutineer::cli
