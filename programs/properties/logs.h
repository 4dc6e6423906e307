// The properties of a node program's logs. A search and a simulation keep their states in different
// forms, so the properties read them through one interface.
#pragma once

#include <vector>

#include "programs/wire/wire.h"

namespace scrutineer::node {

/// The logs of one state.
class Logs {
 public:
  /// An entry that some node has committed at this index, in the term `by`.
  struct Decided {
    std::uint64_t entry, index, by;
  };

  virtual ~Logs() = default;

  [[nodiscard]] virtual int servers() const = 0;
  [[nodiscard]] virtual bool is_up(ServerId i) const = 0;
  [[nodiscard]] virtual bool leads(ServerId i) const = 0;
  [[nodiscard]] virtual std::uint64_t term(ServerId i) const = 0;
  [[nodiscard]] virtual const std::vector<LogEntry>& log(ServerId i) const = 0;
  [[nodiscard]] virtual std::uint64_t commit(ServerId i) const = 0;
  /// Returns the number of entries that a snapshot has replaced. `length` includes them.
  [[nodiscard]] virtual std::uint64_t start(ServerId i) const = 0;

  [[nodiscard]] std::uint64_t length(ServerId i) const { return start(i) + log(i).size(); }
  /// A snapshot counts as containing the decided entries that it has replaced.
  [[nodiscard]] bool has(ServerId i, const Decided& one) const {
    const std::uint64_t first = start(i);
    if (one.index <= first) return true;
    const std::vector<LogEntry>& entries = log(i);
    return one.index - first <= entries.size() && entries[one.index - first - 1].entry == one.entry;
  }
  [[nodiscard]] int count(const auto& predicate) const {
    int all = 0;
    for (ServerId i = servers(); i >= 1; --i) all += predicate(i) ? 1 : 0;
    return all;
  }

  std::vector<Decided> decided;
};

[[nodiscard]] bool do_logs_match(const Logs& all);
[[nodiscard]] bool are_leaders_complete(const Logs& all);
[[nodiscard]] bool is_data_the_same(const Logs& all);
[[nodiscard]] bool does_committed_stay(const Logs& all);
[[nodiscard]] bool do_leaders_only_append(const Logs& before, const Logs& after);
[[nodiscard]] bool do_commits_stay(const Logs& before, const Logs& after);

}  // namespace scrutineer::node
