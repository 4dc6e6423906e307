// Keeps something moving on a terminal. A search reports its own progress, but a build does not,
// and one slow call can hold up any report. So a thread watches the output, and shows the time and
// the current activity (`explorer/activity.h`) whenever nothing else has appeared for a moment.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <ostream>
#include <thread>

#include "cli/system/streams.h"
#include "cli/terminal/progress_report.h"

namespace scrutineer::cli {

class Pulse {
 public:
  /// `is_search`: the command never waits for its user, so the time moves without an activity too.
  Pulse(const Streams& given, bool is_search);
  Pulse(const Pulse&) = delete;
  Pulse& operator=(const Pulse&) = delete;
  ~Pulse();

  /// The command writes to these, so that the line makes way for its output.
  [[nodiscard]] const Streams& streams() const { return streams_; }

 private:
  using Clock = std::chrono::steady_clock;

  class Watched : private std::streambuf, public std::ostream {
   public:
    Watched(Pulse& pulse, std::ostream& target)
        : std::ostream(this), pulse_(pulse), target_(target) {}

   private:
    std::streamsize xsputn(const char* text, std::streamsize size) override;
    int overflow(int byte) override;
    int sync() override;

    Pulse& pulse_;
    std::ostream& target_;
  };

  void beat(bool is_search);

  std::mutex mutex_;
  std::condition_variable ending_;
  bool is_over_ = false;
  bool is_line_free_ = true;     // it is empty, or has a line of progress
  bool is_in_progress_ = false;  // the line has begun with a carriage return
  const Clock::time_point begin_ = Clock::now();
  Clock::time_point last_output_ = begin_;
  ProgressLine line_;
  Watched watched_out_, watched_err_;
  InertStream out_{watched_out_}, err_{watched_err_};
  Streams streams_;
  std::thread thread_;
};

}  // namespace scrutineer::cli
