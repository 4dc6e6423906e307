// The pool of a node program's processes, which all threads of a command share.
//
// A thread that follows a run sends requests to several nodes. With one process per node, each
// process can continue from its current state without a replay. But a process may be slow to start,
// so the pool adds one only after it would have saved many replays.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "programs/cache/store_writes.h"
#include "programs/stores/party.h"
#include "programs/wire/child.h"
#include "programs/wire/overtime.h"

namespace scrutineer::node {

/// A thread that needs a process takes an idle one, or starts a new one. The class is thread-safe.
class ProcessPool {
 public:
  explicit ProcessPool(Command its_command);

  /// The purpose of a request decides how long it may outlast the limits (`overtime.h`).
  enum class Purpose : std::uint8_t { preparation, search, replay };

  // All requests go through the next three functions. If one of them throws kit::Refusal or
  // WorkStopped, the caller must discard the process.

  /// Sends `hello`, and returns the answer.
  std::string greet(Process& process, const std::string& hello,
                    Purpose purpose = Purpose::preparation);
  /// Sends the `count` lines of the text, each of which asks for a step.
  [[nodiscard]] Process::Response ask_steps(Process& process, std::string_view text,
                                            std::size_t count, Purpose purpose);
  /// Sends a request that is not a step, and so may take longer.
  [[nodiscard]] Process::Response ask_patiently(Process& process, const std::string& request,
                                                Purpose purpose);

  /// Returns a process that has answered this `hello` and has no `position`. Throws like `greet`.
  [[nodiscard]] std::unique_ptr<Process> take(const std::string& hello);
  /// Prefers the process that was last taken with `claim`, which keeps its `position`. `replays` is
  /// the number of requests that the caller must replay if it gets another process.
  [[nodiscard]] std::unique_ptr<Process> take(const std::string& hello, const Claim& claim,
                                              std::size_t replays);
  /// The `assumes`, `warns` and `relies_on` of an answer to hello.
  struct Caveats {
    std::vector<std::string> assumptions, warnings, relies_on;
    std::string greeting;  // This is the whole answer.
  };
  /// Returns empty lists until a process has answered this `hello`.
  [[nodiscard]] Caveats caveats(const std::string& hello);
  void give_back(std::unique_ptr<Process> process);
  void end_all();
  /// Returns `command`, or the one that runs whole clients. The latter may first need a build.
  [[nodiscard]] const Command& command_for(bool has_sockets);

  const Command command;
  Overtime overtime;
  stores::Host stores;
  StoreWrites store_writes;
  // Only the thread that reads the settings may write the following members.
  std::string first_greeting;
  Deadline deadline;  // The whole command ends at this deadline.
  /// The first walks stop at this deadline, so that each search of a sweep keeps to its budget.
  Deadline walks_end;
  /// Limits the memory for work that precedes a search.
  std::optional<std::uint64_t> memory_bytes_max;

 private:
  [[nodiscard]] Process::Response ask(Process& process, std::string_view text, std::size_t count,
                                      std::chrono::milliseconds first_timeout, Purpose purpose,
                                      bool is_step);
  [[nodiscard]] std::chrono::milliseconds wait_before_hang(std::chrono::milliseconds usual,
                                                           Purpose purpose) const;
  [[nodiscard]] std::unique_ptr<Process> idle_one(const Claim& claim, std::size_t replays);

  std::atomic<bool> has_store_ = false;
  std::chrono::seconds import_time_{};  // The first `hello` of Python or Java took this long.
  std::atomic<bool> has_met_hang_{false};
  std::atomic<std::chrono::milliseconds> slowest_answer_{};
  std::mutex mutex_;
  std::mutex building_;
  std::optional<Command> command_with_sockets_;
  /// The index is `has_sockets`. The oldest process comes first.
  std::array<std::vector<std::unique_ptr<Process>>, 2> idle_;
  std::size_t spares_ = 0;  // Counts the processes that were started while others were idle.
  /// Counts the replayed requests that another spare process would have saved.
  std::size_t replays_lost_ = 0;
  std::map<std::string, Caveats> caveats_;
};

/// Throws kit::Refusal if the process has written more than `count` lines, or does so within
/// `wait`. We would mistake an extra line for the answer to the next request.
void require_no_more(Process& process, const Process::Response& response, std::size_t count,
                     std::chrono::milliseconds wait = {});

}  // namespace scrutineer::node
