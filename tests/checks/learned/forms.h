// The forms in which a check can have a protocol's tables.
#pragma once

#include <vector>

#include "checks/subject/options.h"

namespace scrutineer::test {

/// Every table is learned. Without a guess, the rounds alone have to find all values.
inline CheckOptions all_learned(CheckOptions options = {}, bool has_guess = true) {
  options.closure_rows_max = 0;
  options.table_rows_max = std::size_t{1} << 24U;
  options.guesses = has_guess;
  return options;
}

inline CheckOptions without_tables(CheckOptions options = {}) {
  options.closure_rows_max = 0;
  options.table_rows_max = 0;
  options.guesses = false;
  return options;
}

}  // namespace scrutineer::test
