// Rows of exact counts and how to check them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "checks/protocols/raft/subject.h"
#include "model/raft/setting_table.h"
#include "tests/checks/learned/forms.h"
#include "tests/configurations.h"
#include "tests/election/checks.h"
#include "tests/election/variants.h"

namespace scrutineer::test {

struct CountRow {
  std::string settings;
  std::uint64_t distinct;
  std::uint64_t generated;
  std::uint32_t depth;
};

/// The unreduced state space has exactly these counts, for each number of threads; and with
/// learned tables.
inline void require_counts(const CountRow& row, const std::vector<unsigned>& thread_counts) {
  CAPTURE(row.settings);
  std::vector<CheckOptions> all = {all_learned()};
  for (const unsigned threads : thread_counts) all.emplace_back().search.threads = threads;
  for (const CheckOptions& options : all) {
    CAPTURE(options.search.threads);
    const auto outcome = raft::subject().check(
        raft::values_of(settings_of(row.settings)),
        raft::choose_properties(std::vector<std::string>{"none"}), options, {});
    CHECK(outcome.verdict == Verdict::holds);
    CHECK(outcome.distinct == row.distinct);
    CHECK(outcome.generated == row.generated);
    CHECK(outcome.depth == row.depth);
    CHECK(outcome.expanded == row.distinct);
  }
}

}  // namespace scrutineer::test
