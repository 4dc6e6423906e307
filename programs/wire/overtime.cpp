#include "programs/wire/overtime.h"

#include <algorithm>

namespace scrutineer::node {

std::shared_ptr<void> Overtime::add_budget(const Deadline& budget) {
  std::unique_lock adding(mutex_);
  const auto place = budgets_.insert(budget.end());
  last_budget_ = *budgets_.rbegin();
  adding.unlock();
  const auto remove = [this, place](void*) {
    const std::lock_guard removing(mutex_);
    budgets_.erase(place);
    last_budget_ = budgets_.empty() ? Time::max() : *budgets_.rbegin();
  };
  return {nullptr, remove};
}

std::optional<StopReason> Overtime::reason_to_stop(const Deadline& deadline,
                                                   std::chrono::milliseconds overtime) {
  const Time now = Deadline::Clock::now();
  Time never = Time::max();
  if (deadline.is_interrupted()) signal_seen_.compare_exchange_strong(never, now);
  if (now - overtime >= signal_seen_.load()) return StopReason::interrupted;
  if (now - overtime >= std::min(deadline.end(), last_budget_.load()))
    return StopReason::time_limit;
  return std::nullopt;
}

}  // namespace scrutineer::node
