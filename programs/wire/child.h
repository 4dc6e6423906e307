// One running copy of a node program: lines go to its standard input, and lines come back.
//
// Idea: no copy may outlive us, even if we are killed. So each copy runs in the process group of a
// small keeper, which reads a pipe that only we can write to. When the pipe ends, the keeper kills
// its group. That also takes the children of a program, such as the one behind `go run`.
//
// Rejected: PR_SET_PDEATHSIG, which is tied to one thread and misses children; a keeper made by
// fork alone, which would hold a copy of all our memory.
#pragma once

#include <any>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <sys/types.h>

#include "explorer/deadline.h"
#include "model/function_ref.h"

namespace scrutineer::node {

/// The `moment` of a WorkStopped during a build, a `hello` or the first walks.
inline constexpr const char* before_ready = "before the node program was ready";

/// How a node program is started.
struct Command {
  std::vector<std::string> words;
  std::string folder = {};                  // empty: the current one
  std::chrono::milliseconds timeout{2000};  // for one step
  std::string go_package = {};              // the folder that it was built from, if we built it
  std::string python_file = {};             // the adapter, if we supply its runtime

  auto operator<=>(const Command&) const = default;
};

/// Who would like to have a process again: one thread of one user, for one node.
struct Claim {
  std::uint64_t user = 0;  // 0: nobody
  std::thread::id thread = {};
  int node = 0;

  bool operator==(const Claim&) const = default;
};

/// One thread at a time.
class Process {
 public:
  /// Throws kit::Refusal if the program cannot be started.
  explicit Process(const Command& command);
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;
  ~Process();

  struct Response {
    std::vector<std::string> lines;  // whole ones; there may be more than were asked for
    std::string end = {};  // why there are fewer: "ended with status 1". The process is gone then.
    bool has_hung = false;
  };
  /// Writes the text, and reads until `count` lines have come. The first may take `first_timeout`,
  /// and each other `timeout`. Meanwhile it calls `heed_limits`, which may throw. Throws
  /// kit::Refusal for a line without end.
  [[nodiscard]] Response ask(std::string_view text, std::size_t count,
                             std::chrono::milliseconds first_timeout,
                             std::chrono::milliseconds timeout, FunctionRef<void()> heed_limits);
  /// Reads one line, as a tool answers. Throws WorkStopped at the deadline.
  [[nodiscard]] Response ask(std::string_view text, std::chrono::milliseconds timeout,
                             const Deadline& deadline = {});
  /// Returns what the program has written beyond the lines that `ask` returned.
  [[nodiscard]] std::string stray_output(std::chrono::milliseconds wait);
  /// Returns the end of what it has written to standard error since the last call.
  [[nodiscard]] std::string take_log();

  int exit_status = -1;                 // once it has ended by itself
  std::string greeting;                 // the last `hello` that it has answered
  bool has_stepped = false;             // it has been asked for a step
  bool has_awaited_extra_line = false;  // we have waited whether a line of its was an answer
  std::uint64_t reader = 0;  // the user that knows the digests which it has given since `hello`
  Claim claim;
  std::any position;  // where its node stands, in the words of the claim's user; empty: nowhere

 private:
  void spawn(const Command& command);
  [[nodiscard]] bool has_exited() const;
  [[nodiscard]] std::string end_text();
  void take_lines(std::size_t scanned, std::vector<std::string>& lines);
  void stop();

  // Our ends of the pipes. We also keep the program's end of its input, so that a write to a dead
  // program raises no SIGPIPE.
  int lifeline_ = -1, input_ = -1, its_input_ = -1, output_ = -1, errors_ = -1;
  pid_t keeper_ = 0;
  pid_t program_ = 0;
  std::string unread_;
  std::string log_;
};

}  // namespace scrutineer::node
