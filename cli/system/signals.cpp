#include "cli/system/signals.h"

#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdint>
#include <ctime>
#include <string_view>

#include "checks/subject/exit_status.h"

namespace scrutineer::cli {
namespace {

// A signal handler can reach nothing else than globals; lock-free atomics are safe in it.
std::atomic<bool> is_stop_requested{false};
std::atomic<bool> is_status_requested{false};
std::atomic<int> received{0};
std::atomic<int> watches{0};
static_assert(std::atomic<bool>::is_always_lock_free && std::atomic<int>::is_always_lock_free);

std::atomic<std::int64_t> received_at{0};  // milliseconds of the monotonic clock
static_assert(std::atomic<std::int64_t>::is_always_lock_free);

// A supervisor may signal a process and its whole group, so that one request arrives twice.
constexpr std::int64_t repeats_ms = 1000;

// clock_gettime is safe in a signal handler, the clocks of the standard library need not be.
std::int64_t now_ms() {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  return std::int64_t{now.tv_sec} * 1000 + now.tv_nsec / 1'000'000;
}

extern "C" void on_signal(int number) {
  if (received.load() == 0) {
    received_at.store(now_ms());
    received.store(number);
    is_stop_requested.store(true);
  } else if (now_ms() - received_at.load() >= repeats_ms) {
    std::signal(number, SIG_DFL);
    std::raise(number);  // delivered when this handler returns
  }
}

extern "C" void on_pause_signal(int /*number*/) { is_stop_requested.store(true); }

extern "C" void on_status_signal(int /*number*/) { is_status_requested.store(true); }

extern "C" void on_long_wait(int /*number*/) {
  constexpr std::string_view note =
      "scrutineer: reading the protocol before the search begins...\n";
  const int error = errno;
  [[maybe_unused]] const auto written = write(STDERR_FILENO, note.data(), note.size());
  errno = error;
}

void restart_reads(bool are_restarted) {
  for (const int number : {SIGINT, SIGTERM}) {
    struct sigaction action{};
    sigaction(number, nullptr, &action);
    action.sa_flags = are_restarted ? action.sa_flags | SA_RESTART : action.sa_flags & ~SA_RESTART;
    sigaction(number, &action, nullptr);
  }
}

}  // namespace

SignalWatch::SignalWatch(bool may_pause) {
  if (watches++ > 0) return;
  is_status_requested.store(false);
  received.store(0);
  std::signal(SIGINT, on_signal);
  std::signal(SIGTERM, on_signal);
  std::signal(SIGUSR1, on_status_signal);
  if (may_pause) std::signal(SIGUSR2, on_pause_signal);
}

SignalWatch::~SignalWatch() {
  if (--watches > 0) return;
  std::signal(SIGINT, SIG_DFL);
  std::signal(SIGTERM, SIG_DFL);
  std::signal(SIGUSR1, SIG_IGN);
  std::signal(SIGUSR2, SIG_DFL);
  is_stop_requested.store(false);
}

const std::atomic<bool>& stop_flag() { return is_stop_requested; }

int exit_status_after(const WorkStopped& stopped) {
  const bool is_signal = stopped.reason == StopReason::interrupted && received.load() != 0;
  return is_signal ? exit_signal_base + received.load() : exit_incomplete;
}

bool is_terminated() { return received.load() == SIGTERM; }

InterruptedReads::InterruptedReads() { restart_reads(false); }
InterruptedReads::~InterruptedReads() { restart_reads(true); }

NoteOfWait::NoteOfWait(bool is_wanted) {
  std::signal(SIGALRM, on_long_wait);
  alarm(is_wanted ? 2 : 0);
}

NoteOfWait::~NoteOfWait() {
  alarm(0);
  std::signal(SIGALRM, SIG_DFL);
}

const std::atomic<bool>& SignalWatch::stop_requested() const { return is_stop_requested; }

std::atomic<bool>& SignalWatch::status_requested() const { return is_status_requested; }

int SignalWatch::signal_number() const { return received.load(); }

}  // namespace scrutineer::cli
