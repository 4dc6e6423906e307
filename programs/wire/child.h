// One process of a node program. We write lines to its standard input and read lines back.
//
// No process may outlive Scrutineer, even if Scrutineer is killed. So each process joins the
// process group of a small shell, the keeper, which reads a pipe that only we can write to. When
// the pipe closes, the keeper kills its group. That includes the program's children, such as the
// binary that `go run` starts.
//
// Rejected: PR_SET_PDEATHSIG, which is tied to one thread and misses children; and a keeper made by
// fork alone, which would hold a copy of all our memory.
#pragma once

#include <any>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <sys/types.h>

#include "explorer/deadline.h"
#include "model/function_ref.h"
#include "programs/wire/language.h"

namespace scrutineer::node {

class Confinement;
class StoreEnd;

/// WorkStopped reports this moment if a limit ends a build, a `hello` or the first walks.
inline constexpr const char* before_ready = "before the node program was ready";

/// The end of a process that has hung begins with these words. Stored traces have them too.
inline constexpr std::string_view words_of_hang = "did not answer within";

/// How a node program is started.
struct Command {
  std::vector<std::string> words;
  std::string folder = {};                  // Empty means the current folder.
  std::chrono::milliseconds timeout{2000};  // This limit applies to each step.
  Code code = {};
  std::shared_ptr<Confinement> confinement = {};  // Tools and hand-written programs have none.
  /// The process runs whole clients on simulated sockets. It gets the variable SCRUTINEER_SOCKETS.
  bool has_sockets = false;
  /// If a program with whole clients needs a build of its own, this makes it and returns its words.
  /// It throws like the first build.
  std::shared_ptr<const std::function<std::vector<std::string>()>> build_for_sockets = {};

  auto operator<=>(const Command&) const = default;
};

/// Identifies who last used a process, so that the same thread can get it back for the same node.
struct Claim {
  std::uint64_t user = 0;  // The serial number of a Program, or 0 for nobody.
  std::thread::id thread = {};
  int node = 0;
  bool has_sockets = false;  // See `Command`.

  bool operator==(const Claim&) const = default;
};

/// Only one thread may use a process at a time.
class Process {
 public:
  /// Throws kit::Refusal if the program cannot be started.
  explicit Process(const Command& command);
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;
  ~Process();

  struct Response {
    std::vector<std::string> lines;  // Complete lines. There may be more than the caller asked for.
    /// Says why lines are missing, such as "ended with status 1". If it is set, the process is
    /// gone.
    std::string end = {};
    bool has_hung = false;
  };
  /// Writes the text, and reads until `count` lines have arrived. The first line may take
  /// `first_timeout`, and each later line `timeout`. Calls `heed_limits` while it waits, which may
  /// throw. Throws kit::Refusal if a line is too long, or if confined code has tried to connect.
  [[nodiscard]] Response ask(std::string_view text, std::size_t count,
                             std::chrono::milliseconds first_timeout,
                             std::chrono::milliseconds timeout, FunctionRef<void()> heed_limits);
  /// Reads one line, such as the result of a build tool. Throws WorkStopped at the deadline.
  [[nodiscard]] Response ask(std::string_view text, std::chrono::milliseconds timeout,
                             const Deadline& deadline = {});
  /// Returns what the program has written beyond the lines that `ask` returned.
  [[nodiscard]] std::string stray_output(std::chrono::milliseconds wait);
  /// Returns the tail of what the program has written to standard error since the last call.
  [[nodiscard]] std::string take_log();

  const bool has_sockets;    // See `Command`.
  int exit_status = -1;      // It is -1 until the process exits by itself.
  std::string greeting;      // The last `hello` request that the process answered.
  bool has_stepped = false;  // True after the first request for a step.
  /// True once `require_no_more` has waited after a suspicious line.
  bool has_awaited_extra_line = false;
  /// The Program that has seen all digests of this process since its `hello`.
  std::uint64_t reader = 0;
  Claim claim;
  /// The node's current state, in a form that the claim's user chooses. Empty means unknown.
  std::any position;
  /// If set, this answers the requests to the store in place of the program.
  std::shared_ptr<StoreEnd> store;

 private:
  void spawn(const Command& command);
  [[nodiscard]] bool has_exited() const;
  [[nodiscard]] std::string end_text();
  void take_lines(std::size_t scanned, std::vector<std::string>& lines);
  void stop();

  // Our ends of the pipes. We also keep the program's end of its input, so that a write to a dead
  // program raises no SIGPIPE.
  int lifeline_ = -1, input_ = -1, its_input_ = -1, output_ = -1, errors_ = -1;
  const std::shared_ptr<Confinement> confinement_;
  pid_t keeper_ = 0;
  pid_t program_ = 0;
  std::string unread_;
  std::string log_;
};

/// The store's end of the wire, if Scrutineer itself plays the store.
class StoreEnd {
 public:
  using AskProcess = FunctionRef<Process::Response(std::string_view, std::size_t)>;

  virtual ~StoreEnd() = default;
  /// Answers the store's lines of the text, and passes the others on in one piece. `heed_limits`
  /// may throw. REQUIRES: each line ends in a newline.
  [[nodiscard]] virtual Process::Response ask(std::string_view text, AskProcess ask_process,
                                              FunctionRef<void()> heed_limits) = 0;
};

}  // namespace scrutineer::node
