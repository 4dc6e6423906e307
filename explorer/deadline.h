// When work has to end: at one moment on the clock, or at a signal.
//
// A user gives a time limit as a span (`Limits::time_max`). Whoever begins the work turns it into a
// Deadline. A search within that work takes a span again, which `time_max` supplies.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <optional>
#include <string>

#include "explorer/verdict.h"
#include "explorer/work_clock.h"

namespace scrutineer {

/// Ends work at a limit or a signal. It is no std::exception, so that nobody takes it for a fault.
struct WorkStopped {
  StopReason reason;
  const char* moment = "before the work was done";
  bool loses_finding = false;  // a violation was found, so nothing may be said to hold

  /// For work that has no result to report.
  [[nodiscard]] std::string text() const {
    const std::string cause = reason == StopReason::interrupted  ? "a signal came "
                              : reason == StopReason::time_limit ? "the time limit was reached "
                                                                 : "a limit was reached ";
    return cause + moment;
  }
};

/// Cheap to copy; any thread. The flag of the signal must outlive it.
class Deadline {
 public:
  using Clock = WorkClock;
  using Seconds = std::chrono::duration<double>;
  using TimeMax = std::optional<std::chrono::milliseconds>;

  /// It never comes.
  Deadline() = default;
  explicit Deadline(Clock::time_point end, const std::atomic<bool>* stop_requested = nullptr)
      : end_(end), stop_requested_(stop_requested) {}
  /// Without `time_max`, only the signal ends the work.
  [[nodiscard]] static Deadline after(TimeMax time_max, Clock::time_point begin,
                                      const std::atomic<bool>* stop_requested = nullptr) {
    const Deadline at_once(time_max ? begin : never, stop_requested);
    return time_max ? at_once.later_by(*time_max) : at_once;
  }

  [[nodiscard]] bool has_end() const { return end_ != never; }
  [[nodiscard]] Clock::time_point end() const { return end_; }

  [[nodiscard]] Deadline later_by(Seconds more) const {
    constexpr std::chrono::years endless(100);  // the clock would overflow at 292
    if (!has_end() || more > endless) return Deadline(never, stop_requested_);
    return Deadline(end_ + std::chrono::round<Clock::duration>(more), stop_requested_);
  }
  [[nodiscard]] Deadline not_after(Clock::time_point last) const {
    return Deadline(std::min(end_, last), stop_requested_);
  }
  [[nodiscard]] Deadline not_before(Clock::time_point first) const {
    return Deadline(std::max(end_, first), stop_requested_);
  }
  /// For the work that improves a finding, such as the choice of the tidiest trace.
  [[nodiscard]] Deadline with_grace() const { return later_by(grace); }
  /// Work that takes less than this is finished whatever the limit.
  static constexpr std::chrono::milliseconds grace{500};

  [[nodiscard]] bool is_interrupted() const {
    return stop_requested_ != nullptr && stop_requested_->load(std::memory_order_relaxed);
  }
  /// `interrupted` or `time_limit`; nothing while the work may go on.
  [[nodiscard]] std::optional<StopReason> reason_to_stop() const {
    if (is_interrupted()) return StopReason::interrupted;
    if (has_end() && Clock::now() >= end_) return StopReason::time_limit;
    return std::nullopt;
  }
  [[nodiscard]] bool is_reached() const { return reason_to_stop().has_value(); }
  /// Throws WorkStopped if it is reached.
  void heed(const char* moment = WorkStopped().moment) const {
    if (const auto reason = reason_to_stop()) throw WorkStopped{*reason, moment};
  }

  /// Zero once it is reached. A test brings its own `now`.
  [[nodiscard]] Seconds left(Clock::time_point now = Clock::now()) const {
    return is_interrupted() || now >= end_ ? Seconds() : Seconds(end_ - now);
  }
  /// The limit of a search that begins now. It gets a moment at least, and heeds the signal itself.
  [[nodiscard]] TimeMax time_max() const {
    if (!has_end()) return std::nullopt;
    return std::max(std::chrono::ceil<std::chrono::milliseconds>(end_ - Clock::now()),
                    std::chrono::milliseconds(1));
  }

 private:
  static constexpr Clock::time_point never = Clock::time_point::max();

  Clock::time_point end_ = never;
  const std::atomic<bool>* stop_requested_ = nullptr;
};

}  // namespace scrutineer
