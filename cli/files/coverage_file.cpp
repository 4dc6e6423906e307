#include "cli/files/coverage_file.h"

#include <algorithm>
#include <ostream>

#include <fmt/format.h>

#include "cli/files/output.h"
#include "cli/system/errors.h"
#include "model/user_text.h"

namespace scrutineer::cli {

void require_coverage(const std::string& path, std::span<const Subject* const> subjects) {
  if (path == "-") throw UsageError("--coverage is '-'; accepted: the name of a file");
  if (path.empty() || std::ranges::any_of(subjects, &Subject::has_coverage)) return;
  throw UsageError(
      "--coverage needs code that says which of its blocks run; accepted: --go, --python, "
      "--java, or --node with Python's package sim");
}

void write_coverage(const std::string& path, const SharedCoverage& coverage,
                    const Streams& streams) {
  if (path.empty()) return;
  if (coverage != nullptr) return write_file(path, coverage_file(*coverage));
  streams.err << fmt::format("scrutineer: {} was not written: no search came to its end\n",
                             printable(path));
}

}  // namespace scrutineer::cli
