// The hunt behind the setting `directed_runs`, which simulates that many runs with a Director.
//
// It stays cheap for long leases, where a complete search does not, but it proves nothing. All runs
// use one thread, so the result does not depend on `--threads`.
#pragma once

#include <vector>

#include "checks/subject/subject.h"
#include "programs/checked_program.h"
#include "traces/kit/rulebook.h"

namespace scrutineer::node {

struct DirectedHunt {
  /// Runs the hunt. `here` must have the setting `directed_runs`. Traces are shortened and replayed
  /// by the judge only if `shortens` is true. Throws what the rules throw, except WorkStopped.
  DirectedHunt(CheckedProgram& program, const served::Settings& here, const kit::World& start,
               const PropertyChoice& choice, const SearchOptions& options, const Deadline& deadline,
               bool shortens);

  /// Its `properties` stay empty (see `found`), and its `distinct` counts steps.
  HuntOutcome outcome;
  std::vector<PropertyOutcome<kit::ReadableModel>> found;
  int runs = 0;  // The number of finished runs.
  /// The lease changed hands in some run, or the view has no role that could show a handover.
  bool is_conclusive = false;
};

}  // namespace scrutineer::node
