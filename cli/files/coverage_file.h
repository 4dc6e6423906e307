// The file of --coverage.
#pragma once

#include <span>
#include <string>

#include "checks/report/coverage.h"
#include "checks/subject/subject.h"
#include "cli/system/streams.h"

namespace scrutineer::cli {

/// Throws UsageError if a file is named, and none of the subjects could say which code ran.
void require_coverage(const std::string& path, std::span<const Subject* const> subjects);

/// Does nothing for an empty path. If the coverage is null, it says why there is no file.
void write_coverage(const std::string& path, const SharedCoverage& coverage,
                    const Streams& streams);

}  // namespace scrutineer::cli
