// How long a request to a node program may outlast a time limit or a signal.
//
// A search looks at its limits between two requests, and then ends in good order. But one request
// may be slow, and some work sends hundreds without a look. So every request ends a little after
// the limit, whoever has sent it. The replay of a finding comes last, and gets a little more.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <set>

#include "explorer/deadline.h"

namespace scrutineer::node {

/// Any thread.
class Overtime {
 public:
  static constexpr std::chrono::milliseconds of_search{2000};
  static constexpr std::chrono::milliseconds of_replay{4000};

  /// Adds a time limit for as long as the result lives. Runs of a suite share a program, so the
  /// latest of these limits counts.
  [[nodiscard]] std::shared_ptr<void> add_budget(const Deadline& budget);

  /// Returns why a request has to end, if the deadline, its signal or the budgets are that long
  /// ago.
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
