// The clock that limits and measures all searches.
//
// It is the steady clock, except in a tested sweep. A sweep decides by the clock what to search
// next, so on a busy machine it would search other things. A test therefore lets the clock count
// work: time then passes only when a node program is called, or a search takes a step. On one
// thread, the sweep does the same on every machine.
//
// A wait for another process needs real time, and must not use this clock.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <utility>

namespace scrutineer {

/// Any thread may use it.
class WorkClock {
 public:
  using duration = std::chrono::steady_clock::duration;
  using time_point = std::chrono::steady_clock::time_point;

  // Most work costs about these prices, so a counted sweep divides its work like a timed one. A
  // state of a large cover costs far more than its price.
  /// The price of one request to a node program.
  static constexpr std::chrono::microseconds call{100};
  /// The price of one state that a hunt expands, or of one round of a run without faults.
  static constexpr std::chrono::microseconds round{50};
  /// The price of one state of a complete search, or of one step of a walk.
  static constexpr std::chrono::microseconds step{10};

  /// The clock counts work while this object lives. Only one may exist at a time.
  class Counting {
   public:
    Counting() { counted_ = now().time_since_epoch().count(); }
    Counting(const Counting&) = delete;
    Counting& operator=(const Counting&) = delete;
    ~Counting() { counted_ = not_counting; }
  };

  /// While this object lives and the clock counts work, each charge calls `listener`. A thread that
  /// polls the clock would notice a deadline after a different amount of work in each run.
  class Listening {
   public:
    explicit Listening(std::function<void()> listener) {
      if (counts_work()) previous_ = std::exchange(listener_, std::move(listener));
    }
    Listening(const Listening&) = delete;
    Listening& operator=(const Listening&) = delete;
    ~Listening() {
      if (counts_work()) listener_ = std::move(previous_);
    }

   private:
    std::function<void()> previous_;
  };

  [[nodiscard]] static time_point now() {
    const duration::rep counted = counted_.load(std::memory_order_relaxed);
    return counted == not_counting ? std::chrono::steady_clock::now()
                                   : time_point(duration(counted));
  }

  /// Moves the clock on if it counts work, and does nothing otherwise.
  static void charge(duration price, std::uint64_t times = 1) {
    if (!counts_work()) return;
    counted_ += price.count() * static_cast<duration::rep>(times);
    if (listener_) listener_();
  }

 private:
  [[nodiscard]] static bool counts_work() {
    return counted_.load(std::memory_order_relaxed) != not_counting;
  }

  static inline std::function<void()> listener_;
  static constexpr duration::rep not_counting = -1;
  static inline std::atomic<duration::rep> counted_{not_counting};
};

}  // namespace scrutineer
