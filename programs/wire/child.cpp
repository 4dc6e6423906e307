#include "programs/wire/child.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <system_error>
#include <thread>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "model/kit/condition.h"
#include "programs/confinement/confinement.h"
#include "programs/wire/spawn.h"

namespace scrutineer::node {
namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr std::size_t log_bytes_max = 16384;
constexpr std::size_t line_bytes_max = std::size_t{64} << 20U;

void open_pipe(int& reading, int& writing) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) throw std::system_error(errno, std::generic_category());
  reading = ends[0];
  writing = ends[1];
}

void close_pipe(int& end) {
  if (end >= 0) close(std::exchange(end, -1));
}

// Appends what can be read at once, and returns its size. Closes a pipe that has ended.
std::size_t read_some(int& pipe, std::string& text) {
  std::array<char, 65536> buffer;
  const ssize_t size = pipe < 0 ? -1 : read(pipe, buffer.data(), buffer.size());
  if (size == 0) close_pipe(pipe);
  if (size <= 0) return 0;
  text.append(buffer.data(), static_cast<std::size_t>(size));
  return static_cast<std::size_t>(size);
}

void keep_end(std::string& log) { log.erase(0, log.size() - std::min(log.size(), log_bytes_max)); }

}  // namespace

Process::Process(const Command& command)
    : has_sockets(command.has_sockets), confinement_(command.confinement) {
  try {
    spawn(command);
  } catch (const std::system_error& error) {
    stop();
    throw kit::Refusal(
        fmt::format("the node program '{}' cannot be started{}: {}", command.words.front(),
                    command.folder.empty() ? "" : " in " + command.folder, error.code().message()));
  } catch (const kit::Refusal&) {
    stop();
    throw;
  }
}

void Process::spawn(const Command& command) {
  struct Theirs {
    int lifeline = -1, output = -1, errors = -1;
    ~Theirs() {
      for (int* end : {&lifeline, &output, &errors}) close_pipe(*end);
    }
  } theirs;
  open_pipe(theirs.lifeline, lifeline_);
  open_pipe(its_input_, input_);
  open_pipe(output_, theirs.output);
  open_pipe(errors_, theirs.errors);
  for (const int end : {input_, output_, errors_}) fcntl(end, F_SETFL, O_NONBLOCK);
  const Command keeper{{"/bin/sh", "-c", "read line; kill -s KILL 0"}};
  int error = spawn_in_group(keeper_, keeper, {theirs.lifeline, theirs.errors, theirs.errors}, 0);
  if (error == 0) {
    error = spawn_in_group(program_, command, {its_input_, theirs.output, theirs.errors}, keeper_);
  }
  if (error != 0) throw std::system_error(error, std::generic_category());
}

// A program gets a moment to end by itself, so that it can remove its files.
Process::~Process() {
  close_pipe(input_);
  if (program_ != 0) (void)stray_output(milliseconds(100));
  stop();
}

void Process::stop() {
  if (keeper_ != 0) kill(-keeper_, SIGKILL);
  if (program_ != 0) kill(program_, SIGKILL);  // The program may have left the group.
  for (pid_t* one : {&keeper_, &program_}) {
    while (*one != 0 && waitpid(*one, nullptr, 0) < 0 && errno == EINTR) {
    }
    *one = 0;
  }
  (void)read_some(errors_, log_);
  for (int* end : {&lifeline_, &input_, &its_input_, &output_, &errors_}) close_pipe(*end);
}

// Describes how the program ended. Its output has closed, so its exit status should follow soon.
std::string Process::end_text() {
  for (int tries = 0; tries < 2000; ++tries) {
    int status = 0;
    (void)read_some(errors_, log_);
    keep_end(log_);
    if (waitpid(program_, &status, WNOHANG) == program_) {
      program_ = 0;
      if (WIFEXITED(status)) exit_status = WEXITSTATUS(status);
      return WIFSIGNALED(status) ? fmt::format("died of signal {} (SIG{})", WTERMSIG(status),
                                               sigabbrev_np(WTERMSIG(status)) == nullptr
                                                   ? "RT"
                                                   : sigabbrev_np(WTERMSIG(status)))
                                 : fmt::format("ended with status {}", WEXITSTATUS(status));
    }
    std::this_thread::sleep_for(std::chrono::microseconds(500));
  }
  return "closed its standard output";
}

// Does not reap the process, because `end_text` needs the exit status.
bool Process::has_exited() const {
  siginfo_t info{};
  return waitid(P_PID, static_cast<id_t>(program_), &info, WEXITED | WNOHANG | WNOWAIT) == 0 &&
         info.si_pid != 0;
}

// Moves complete lines from the buffer to `lines`. The first `scanned` bytes contain no newline.
void Process::take_lines(std::size_t scanned, std::vector<std::string>& lines) {
  std::size_t begin = 0;
  for (std::size_t end = unread_.find('\n', scanned); end != std::string::npos;
       end = unread_.find('\n', begin)) {
    lines.push_back(unread_.substr(begin, end - begin));
    begin = end + 1;
  }
  unread_.erase(0, begin);
  if (unread_.size() <= line_bytes_max) return;
  throw kit::Refusal(fmt::format(
      "the node program wrote a line of more than {0} MiB to standard output; accepted: answers of "
      "at most {0} MiB, and a hash will do as a state",
      line_bytes_max >> 20U));
}

Process::Response Process::ask(std::string_view text, milliseconds timeout,
                               const Deadline& deadline) {
  return ask(text, 1, timeout, timeout, [&] { deadline.heed(before_ready); });
}

Process::Response Process::ask(std::string_view text, std::size_t count, milliseconds first_timeout,
                               milliseconds timeout, FunctionRef<void()> heed_limits) {
  // We must check for an exit now and then, since a child of the program may keep the pipe open.
  constexpr int poll_milliseconds = 20;
  Response response;
  Clock::time_point due = Clock::now() + first_timeout;
  bool was_over = false;  // After the program exits, one more poll collects its remaining output.
  while (response.lines.size() < count && response.end.empty()) {
    const ssize_t written = text.empty() ? 0 : write(input_, text.data(), text.size());
    text.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(written, 0)));
    std::array<pollfd, 3> ends = {
        {{output_, POLLIN, 0}, {errors_, POLLIN, 0}, {text.empty() ? -1 : input_, POLLOUT, 0}}};
    const Clock::time_point now = Clock::now();
    heed_limits();
    // Retry if a signal interrupts the poll.
    if (poll(ends.data(), ends.size(), now < due && !was_over ? poll_milliseconds : 0) < 0)
      continue;
    if (ends[1].revents != 0 && read_some(errors_, log_) > 0) keep_end(log_);
    const std::size_t scanned = unread_.size();
    const std::size_t known = response.lines.size();
    const bool is_silent = ends[0].revents == 0 || read_some(output_, unread_) == 0;
    if (confinement_) confinement_->require_no_connection();
    take_lines(scanned, response.lines);
    if (response.lines.size() > known) due = Clock::now() + timeout;
    if (output_ < 0 || (was_over && is_silent)) {
      response.end = end_text();
    } else if (now >= due) {
      response.has_hung = true;
      const Deadline::Seconds waited = response.lines.empty() ? first_timeout : timeout;
      response.end = fmt::format("{} {:g} s", words_of_hang, waited.count());
    } else if (is_silent) {
      was_over = has_exited();
    }
  }
  if (!response.end.empty()) stop();
  return response;
}

std::string Process::stray_output(milliseconds wait) {
  pollfd end{output_, POLLIN, 0};
  if (unread_.empty() && output_ >= 0 && poll(&end, 1, static_cast<int>(wait.count())) > 0) {
    (void)read_some(output_, unread_);
  }
  return std::exchange(unread_, {});
}

std::string Process::take_log() {
  (void)read_some(errors_, log_);
  keep_end(log_);
  return std::exchange(log_, {});
}

}  // namespace scrutineer::node
