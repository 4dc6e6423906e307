// Runs a function after a delay, in a thread of its own, unless it is destroyed before.
#pragma once

#include <chrono>
#include <functional>
#include <future>
#include <thread>

namespace scrutineer::cli {

class Alarm {
 public:
  Alarm(std::chrono::milliseconds delay, std::function<void()> ring)
      : thread_([delay, ring = std::move(ring), end = end_.get_future()] {
          if (end.wait_for(delay) == std::future_status::timeout) ring();
        }) {}
  Alarm(const Alarm&) = delete;
  Alarm& operator=(const Alarm&) = delete;
  /// Waits for the function if it has begun.
  ~Alarm() {
    end_.set_value();
    thread_.join();
  }

 private:
  std::promise<void> end_;
  std::thread thread_;
};

}  // namespace scrutineer::cli
