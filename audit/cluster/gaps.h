// Lines that are missing in the middle of a log: journals drop lines in a burst, and people cut
// files.
//
// What such a gap leaves looks like a broken rule: a server leads that never stood. A gap can be
// seen where the term of a server jumps: a line has a later term than the server had, and nothing
// between them says how it got there. That is a gap, and no false line, if the server never goes
// back to an earlier term and another log agrees: that the server stood for the term, gave the vote
// or had it; or if there is no log that could. What the server was before the gap is then
// forgotten.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "audit/cluster/history.h"

namespace scrutineer::audit {

class LogGaps {
 public:
  explicit LogGaps(const Cluster& cluster);

  /// The gap before a line that does not fit a server of this term, whose last line is `last`;
  /// nothing if no missing lines explain it.
  [[nodiscard]] std::optional<Misfit> before(const Fact& fact, std::int64_t term,
                                             const Place& last) const;

 private:
  [[nodiscard]] bool is_explained(const Fact& fact, std::int64_t term) const;
  [[nodiscard]] const Fact* next_of(const Fact& fact) const;

  const Cluster& cluster_;
  bool has_all_logs_ = true;
  std::set<std::pair<Name, std::int64_t>> mentioned_;  // by another server: it had the term
  std::set<std::pair<std::int64_t, Name>> had_;        // by its own log
};

}  // namespace scrutineer::audit
