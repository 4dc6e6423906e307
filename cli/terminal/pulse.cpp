#include "cli/terminal/pulse.h"

#include <string_view>
#include <system_error>

#include <fmt/format.h>

#include "explorer/activity.h"

namespace scrutineer::cli {

Pulse::Pulse(const Streams& given, bool is_search)
    : line_(given.err, true),
      watched_out_(*this, InertStream::behind(given.out)),
      watched_err_(*this, InertStream::behind(given.err)),
      streams_{out_,
               err_,
               given.is_err_terminal,
               given.in,
               given.is_in_terminal,
               given.out_terminal,
               given.ranks} {
  try {
    thread_ = std::thread([this, is_search] { beat(is_search); });
  } catch (const std::system_error&) {
    // The command does not need it.
  }
}

Pulse::~Pulse() {
  {
    const std::lock_guard lock(mutex_);
    is_over_ = true;
  }
  ending_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void Pulse::beat(bool is_search) {
  using namespace std::chrono_literals;
  constexpr auto silence_max = 1200ms;  // a search reports once a second
  std::unique_lock lock(mutex_);
  while (!ending_.wait_for(lock, 250ms, [&] { return is_over_; })) {
    if (!is_line_free_ || Clock::now() - last_output_ < silence_max) continue;
    const std::string activity = Activity::current();
    if (activity.empty() && !is_search) {
      line_.clear();
      continue;
    }
    const std::chrono::duration<double> time = Clock::now() - begin_;
    line_.show_text(
        fmt::format("{:.0f} s  {}", time.count(), activity.empty() ? "working" : activity));
  }
}

std::streamsize Pulse::Watched::xsputn(const char* text, std::streamsize size) {
  if (size == 0) return 0;
  const std::lock_guard lock(pulse_.mutex_);
  pulse_.line_.clear();
  const std::string_view all(text, static_cast<std::size_t>(size));
  if (const std::size_t last = all.find_last_of("\r\n"); last != all.npos)
    pulse_.is_in_progress_ = all[last] == '\r';
  pulse_.is_line_free_ = pulse_.is_in_progress_ || all.ends_with('\n');
  pulse_.last_output_ = Clock::now();
  return target_.write(text, size) ? size : 0;
}

int Pulse::Watched::overflow(int byte) {
  const char c = static_cast<char>(byte);
  return xsputn(&c, 1) == 1 ? byte : std::char_traits<char>::eof();
}

// A flush also clears the line, for whoever writes to the terminal by other means, as a debugger
// does.
int Pulse::Watched::sync() {
  const std::lock_guard lock(pulse_.mutex_);
  pulse_.line_.clear();
  return target_.flush() ? 0 : -1;
}

}  // namespace scrutineer::cli
