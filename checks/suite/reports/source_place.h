// Where a reader of a suite's results has to look: a line of a file, as a code host knows the file.
#pragma once

#include <cstddef>
#include <string>

#include "checks/suite/reports/suite_report.h"

namespace scrutineer {

struct SourcePlace {
  std::string
      file;  // relative to the repository's root, where the report names one; empty for none
  std::size_t line = 1;
};

/// The run in the suite's file.
[[nodiscard]] SourcePlace place_of(const SuiteReport& report, const SuiteRun& run);

/// The line of the user's code at the blamed step. For a model, the line of the settings file that
/// sets what the bug is due to; else that of the protocol file which declares it, be it a guard
/// that is off or the property itself; else the run in the suite's file.
[[nodiscard]] SourcePlace place_of(const SuiteReport& report, const SuiteRun& run, const Bug& bug);

/// The line of the code or of the protocol file that takes this step; `otherwise` if none does.
[[nodiscard]] SourcePlace place_of(const SuiteReport& report, const SuiteRun& run,
                                   const Moment& step, const SourcePlace& otherwise);

/// The path as a URI reference: a relative path stays one, an absolute one becomes "file:///...".
/// What no URI may have is percent-encoded (RFC 3986).
[[nodiscard]] std::string uri_of(const std::string& path);

}  // namespace scrutineer
