// The hunt that the setting `directed_runs` asks for: so many runs of `director.h`.
//
// Its cost grows with the length of a lease, and not with a power of that. It proves nothing. The
// runs follow each other in one thread, so the result is the same for any number of threads.
#pragma once

#include <vector>

#include "checks/subject/subject.h"
#include "programs/checked_program.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::node {

struct DirectedHunt {
  /// Throws what the rules throw, but for WorkStopped. `here`: the settings of a program with
  /// `directed_runs`. Without `shortens` the traces stay as they were played.
  DirectedHunt(CheckedProgram& program, const served::Settings& here, const kit::World& start,
               const PropertyChoice& choice, const SearchOptions& options, const Deadline& deadline,
               bool shortens);

  HuntOutcome outcome;  // without its properties; `distinct` counts steps
  std::vector<PropertyOutcome<kit::ReadableModel>> found;
  int runs = 0;                // that have come to their end
  bool is_conclusive = false;  // the lease has changed hands, or the view has no role to show that
};

}  // namespace scrutineer::node
