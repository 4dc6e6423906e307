// Decides how long a request to a node program may outlast a time limit or a signal.
//
// A search checks its limits between requests, and then stops cleanly. But a single request may be
// slow, and some work sends hundreds without a check. So every request is aborted shortly after the
// limit. The replay of a finding comes last, and gets a little more time.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <set>

#include "explorer/deadline.h"

namespace scrutineer::node {

/// The class is thread-safe.
class Overtime {
 public:
  static constexpr std::chrono::milliseconds of_search{2000};
  static constexpr std::chrono::milliseconds of_replay{4000};

  /// Adds a time limit for as long as the result lives. Runs of a suite share a program, so the
  /// latest of these limits counts.
  [[nodiscard]] std::shared_ptr<void> add_budget(const Deadline& budget);

  /// Returns a reason to abort a request if the deadline, a signal or the end of the last budget
  /// lies at least `overtime` in the past.
  [[nodiscard]] std::optional<StopReason> reason_to_stop(const Deadline& deadline,
                                                         std::chrono::milliseconds overtime);

 private:
  using Time = Deadline::Clock::time_point;

  std::mutex mutex_;
  std::multiset<Time> budgets_;
  std::atomic<Time> last_budget_{Time::max()};
  std::atomic<Time> signal_seen_{Time::max()};
};

}  // namespace scrutineer::node
