// The workers and the limits of one check, for all its work beside the search itself: tables, the
// rows of a cover, tests of the rules.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "explorer/base/workers.h"
#include "explorer/options.h"
#include "model/packed/table_work.h"

namespace scrutineer {

/// For one thread. The time limit counts from its construction.
class LimitedWork : public kit::TableWork {
 public:
  explicit LimitedWork(SearchOptions options);

  /// Runs the work on all ranks. Returns what has cut it short on any: a limit, a signal, or
  /// `outgrown` for tables that are too large. Collective.
  [[nodiscard]] std::optional<StopReason> limited(FunctionRef<void()> work);
  /// Why the last tables were too large; empty if they were not.
  [[nodiscard]] const std::string& obstacle() const { return obstacle_; }
  [[nodiscard]] const Deadline& deadline() const { return deadline_; }

  // These throw WorkStopped.
  void share(std::size_t count, bool is_worth_threads,
             FunctionRef<void(std::size_t)> body) override;
  void poll(std::uint64_t rows, std::uint64_t bytes) override;
  void heed_limits() const override;

 protected:
  [[nodiscard]] Deadline::Clock::time_point begin() const { return begin_; }
  [[nodiscard]] Workers& workers() { return workers_; }

 private:
  SearchOptions search_;
  Deadline::Clock::time_point begin_ = Deadline::Clock::now();
  Deadline::Clock::time_point told_ = begin_;
  Deadline deadline_ = search_.deadline(begin_);
  Workers workers_{search_.threads};
  std::string obstacle_;
};

}  // namespace scrutineer
