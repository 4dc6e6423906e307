// A violation that a sweep has found, made as plain as the time allows.
#pragma once

#include <string>
#include <vector>

#include "checks/sweep/searches.h"

namespace scrutineer::sweep {

struct Finding {
  Attempt attempt;  // the search that repeats it; its outcome has the one property
  bool is_shortest = false;
  bool follows_panic = false;  // so its command has to continue after that
  /// What its run has: "a crash", "a duplicate", "reordering", "five servers".
  std::vector<std::string> needs = {};
  /// The needs for which no search has shown that the property holds without them.
  std::vector<std::string> unsure = {};
  std::string advice = {};  // the ways on, if a node without a disk goes down in its run

  [[nodiscard]] const CheckedProperty& property() const { return attempt.outcome.properties[0]; }
};

/// If a fault takes down a node without a disk in the run of the violation, returns the key of that
/// fault's bound; else "". REQUIRES: the attempt has a violation.
[[nodiscard]] std::string_view fault_that_erases(const Attempt& attempt);

/// Lowers the bounds, looks for a run that needs less, and then for a shortest one. Each search
/// takes at most `patience`. REQUIRES: the attempt was on this rung, and has a violation.
[[nodiscard]] Finding refined(Attempt found, const Ladder& ladder, Rung rung,
                              const Searches& searches, Seconds patience);

}  // namespace scrutineer::sweep
