// What a node program does, as far as it has been asked: one row for each local state and request.
//
// Idea: the code cannot copy itself, so we go back to a local state by `start` and the shortest
// history that we know. All requests of a call are written at once. The last answer of the history
// is compared with the known one, so every call also tests that the program is deterministic.
//
// A local state is known by a hash of its node, `state` and `disk`; without `state`, by a hash of
// its history. So it has the same number in every thread, rank and run.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "model/function_ref.h"
#include "model/node/child.h"
#include "model/node/wire.h"

namespace scrutineer::node {

/// The copies of one command. A thread that needs one takes an idle one, or starts another. Any
/// thread.
class Copies {
 public:
  explicit Copies(Command its_command) : command(std::move(its_command)) {}

  /// Sends `hello`, and returns the answer. Throws kit::ProgramFault.
  std::string greet(Process& process, const std::string& hello) const;
  /// Returns a copy that has answered this `hello`. Throws kit::ProgramFault.
  [[nodiscard]] std::unique_ptr<Process> take(const std::string& hello);
  void give_back(std::unique_ptr<Process> process);
  void end_all();

  const Command command;
  // Only the one thread that reads the settings writes these.
  std::string first_greeting;
  std::chrono::steady_clock::time_point deadline = std::chrono::steady_clock::time_point::max();

 private:
  std::mutex mutex_;
  std::vector<std::unique_ptr<Process>> idle_;
};

/// A request with its answer, after those before it. Immutable.
struct History {
  const History* before = nullptr;  // null for a start
  ServerId server = no_server;
  Request request;
  const Answer* answer = nullptr;
  std::uint64_t local = 0;  // the local state that it leads to; 0 after a panic
  std::uint32_t length = 1;
};

/// On what a verdict about a node program rests.
struct Evidence {
  std::uint64_t calls = 0;         // pairs of a local state and a request that the code was asked
  std::uint64_t local_states = 0;  // that are up
  std::uint64_t replays = 0;       // calls that have repeated a history, and compared its answer
  bool has_state = false;          // else its history is its state, and needs no test
  bool has_crash_points = false;
};

/// One request of a run at one of its nodes.
struct Exchange {
  std::size_t step = 0;
  ServerId server = no_server;
  Request request;
  bool is_preview = false;      // a start that only shows the view of a node that is down
  std::size_t crash_point = 0;  // from 1 on: where the node crashes inside this request
  const Answer* answer = nullptr;
  std::string log = {};  // the program's standard error
};

/// A program under one `hello`. Any thread. Its functions throw kit::ProgramFault.
class Program {
 public:
  /// `copies`: null for a program that knows only what `add` tells it.
  Program(std::shared_ptr<Copies> copies, std::string its_hello, Dialect its_dialect);

  [[nodiscard]] bool is_live() const { return copies_ != nullptr; }
  /// Whether the time limit of the command has passed.
  [[nodiscard]] bool is_late() const {
    return is_live() && std::chrono::steady_clock::now() > copies_->deadline;
  }
  /// The shortest history of a local state; null if there is none.
  [[nodiscard]] const History* history_of(std::uint64_t local) const;
  /// Returns the row of this request; `from` is null for a start. Null if only the code could
  /// tell, and it is not live.
  [[nodiscard]] const History* row(const History* from, const Request& request);
  /// Takes in an answer that a trace file has recorded.
  const History* add(const History* from, const Request& request, std::string line);
  /// Counts hangs, and deaths by the dozen: both cost much time.
  [[nodiscard]] std::size_t mishaps() const { return 2 * hangs_ + deaths_ / 16; }

  /// Plays the requests of a run in new processes, one for each node, and sets the answers and the
  /// logs. `prepare` may change a request just before; `goes_on` hears each answer.
  void play(std::span<Exchange> run, FunctionRef<void(Exchange&)> prepare,
            FunctionRef<bool(const Exchange&)> goes_on);
  /// Plays a run, and refuses the program unless all answers are as in the rows.
  void confirm(std::span<Exchange> run);

  /// Tests that `state` is complete: asks each row again after other histories of its local state.
  /// share(count, body) calls body(0) ... body(count - 1) from any threads.
  using Share = FunctionRef<void(std::size_t, FunctionRef<void(std::size_t)>)>;
  [[nodiscard]] std::uint64_t test_states(Share share);
  [[nodiscard]] Evidence evidence() const;
  /// Whether any answer so far has had a `state`; and one with this member, at any depth.
  [[nodiscard]] bool has_state() const;
  [[nodiscard]] bool has_in_state(const std::string& member) const;

  const std::string hello;
  const Dialect dialect;

 private:
  using Requests = std::vector<Request>;
  using Key = std::pair<std::uint64_t, Request>;

  [[nodiscard]] const Answer* answer_of(std::string line);
  [[nodiscard]] const Answer* answer_of(const Process::Heard& heard);
  [[nodiscard]] std::vector<const Answer*> call(const Requests& requests, std::size_t replayed);
  const History* insert(const History* from, const Request& request, const Answer* answer);
  void require_same_view(const History& first, const History& second) const;
  void require_same(const Requests& history, const Answer& first, const Answer& again);
  void require_same_effect(const History& row, const Requests& other, const Answer& answer);
  std::uint64_t test_rows(Requests history, std::span<const History* const> in_turn,
                          std::span<const History* const> each_alone);

  std::shared_ptr<Copies> copies_;
  std::atomic<std::size_t> hangs_{0}, deaths_{0};

  mutable std::mutex mutex_;
  std::deque<History> histories_;
  std::unordered_map<std::uint64_t, Answer> answers_;         // by the hash of their line
  std::unordered_map<std::uint64_t, const History*> locals_;  // the shortest
  std::map<Key, const History*> rows_;
};

}  // namespace scrutineer::node
