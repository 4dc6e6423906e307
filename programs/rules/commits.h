// Finds the entries that one step of a node commits.
#pragma once

#include <algorithm>
#include <span>

#include "programs/wire/wire.h"

namespace scrutineer::node {

/// The members `log`, `log_start` and `commit` of a view. A node that is down has an empty one.
struct LogView {
  std::span<const LogEntry> entries = {};
  std::uint64_t start = 0;
  std::uint64_t commit = 0;
};

/// Calls `sink(entry, index)`, with indices from 1. A step may commit an entry and compact it at
/// once. We then read it from the previous log, but only at a node that has led throughout the
/// step: another node's entry may be stale.
void for_each_new_commit(const LogView& before, const LogView& after, bool keeps_leading,
                         const auto& sink) {
  const std::uint64_t first =
      std::max(before.commit, keeps_leading ? std::min(before.start, after.start) : after.start);
  for (std::uint64_t k = first; k < std::min(after.commit, after.start + after.entries.size());
       ++k) {
    const LogView& log = k < after.start ? before : after;
    if (k >= log.start && k - log.start < log.entries.size())
      sink(log.entries[k - log.start], k + 1);
  }
}

}  // namespace scrutineer::node
