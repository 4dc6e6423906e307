// SIGINT and SIGTERM as a request to end the search and report, SIGUSR1 as one to tell how far it
// is.
#pragma once

#include <atomic>

#include "explorer/deadline.h"

namespace scrutineer::cli {

/// While it lives, the first SIGINT or SIGTERM sets `stop_requested`; another one ends the process
/// as usual, if it comes a second later or more (within that, it is taken for the same request).
/// Each SIGUSR1 sets `status_requested`, which whoever answers it clears.
/// An object that is made while another one lives shares all with that one.
class SignalWatch {
 public:
  /// `may_pause`: SIGUSR2 sets `stop_requested` too, and is not counted as a signal to end. Batch
  /// systems send it some time before they end a job.
  explicit SignalWatch(bool may_pause = false);
  ~SignalWatch();
  SignalWatch(const SignalWatch&) = delete;
  SignalWatch& operator=(const SignalWatch&) = delete;

  [[nodiscard]] const std::atomic<bool>& stop_requested() const;
  [[nodiscard]] std::atomic<bool>& status_requested() const;
  /// The signal to end that came; 0 for none.
  [[nodiscard]] int signal_number() const;
};

/// The flag `stop_requested` of all SignalWatches. It is false while there is none.
[[nodiscard]] const std::atomic<bool>& stop_flag();
/// The exit status for work that a limit or a signal has ended without a result.
[[nodiscard]] int exit_status_after(const WorkStopped& stopped);

/// Whether a SignalWatch has seen SIGTERM. Any thread.
[[nodiscard]] bool is_terminated();

/// While it lives, the signals of a SignalWatch also end a read that waits for input.
class InterruptedReads {
 public:
  InterruptedReads();
  ~InterruptedReads();
  InterruptedReads(const InterruptedReads&) = delete;
  InterruptedReads& operator=(const InterruptedReads&) = delete;
};

/// Writes a line to standard error when it has lived for two seconds. For work that has no progress
/// to tell, where no terminal shows a pulse. One at a time, in one thread.
class NoteOfWait {
 public:
  explicit NoteOfWait(bool is_wanted);
  ~NoteOfWait();
  NoteOfWait(const NoteOfWait&) = delete;
  NoteOfWait& operator=(const NoteOfWait&) = delete;
};

}  // namespace scrutineer::cli
