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
#include <optional>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "model/function_ref.h"
#include "model/node/child.h"
#include "model/node/wire.h"

namespace scrutineer::node {

/// What a command allows a node program before any search has limits of its own.
struct Allowance {
  Deadline deadline = Deadline::max();
  std::optional<std::uint64_t> memory_bytes_max = {};
};

/// The copies of one command. A thread that needs one takes an idle one, or starts another. Any
/// thread.
class Copies {
 public:
  explicit Copies(Command its_command) : command(std::move(its_command)) {}

  /// Sends `hello`, and returns the answer. Throws kit::ProgramFault and kit::OutOfTime.
  std::string greet(Process& process, const std::string& hello, Deadline last);
  /// Returns a copy that has answered this `hello`. Throws as `greet`.
  [[nodiscard]] std::unique_ptr<Process> take(const std::string& hello);
  /// The `assumes` of its answer to this `hello`; none before a copy has answered it.
  [[nodiscard]] std::vector<std::string> assumptions(const std::string& hello);
  /// When a call that begins now has to end. Quick calls succeed whatever the limit.
  [[nodiscard]] Deadline last_moment() const;
  void give_back(std::unique_ptr<Process> process);
  void end_all();

  const Command command;
  // Only the one thread that reads the settings writes these.
  std::string first_greeting;
  Allowance allowance;

 private:
  std::mutex mutex_;
  std::vector<std::unique_ptr<Process>> idle_;
  std::map<std::string, std::vector<std::string>> assumptions_;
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
  std::vector<std::string> assumptions = {};
};

/// One request of a run at one of its nodes.
struct Exchange {
  std::size_t step = 0;
  ServerId server = no_server;
  Request request;
  bool is_preview = false;      // a start that only shows the view of a node that is down
  std::size_t crash_point = 0;  // from 1 on: where the node crashes inside this request
  const Answer* answer = nullptr;
  std::string log = {};   // the program's standard error
  std::string line = {};  // the request, if its text differs from `request.line()`

  [[nodiscard]] std::string text() const { return line.empty() ? request.line() : line; }
};

/// Returns "start n1; tick 3 times; from n2 {"term":1,"type":"Vote"}".
[[nodiscard]] std::string history_text(std::span<const Request> requests);
[[nodiscard]] std::vector<Request> requests_of(const History* history);

/// A program under one `hello`. Any thread. Its functions throw kit::ProgramFault, kit::OutOfTime,
/// and std::bad_alloc if its answers outgrow their room.
class Program {
 public:
  using Requests = std::vector<Request>;

  /// While it lives, rows and answers may take this much memory. Runs of a suite share a program,
  /// so the largest room counts.
  class Room {
   public:
    Room(Program& program, std::optional<std::uint64_t> bytes_max);
    Room(const Room&) = delete;
    Room& operator=(const Room&) = delete;
    ~Room();

   private:
    Program& program_;
    std::multiset<std::uint64_t>::iterator place_;
  };
  /// While it lives, the calls of this thread end with the command's allowance. A search looks at
  /// its limits between calls, and must not lose a finding to them.
  class FirstCalls {
   public:
    explicit FirstCalls(Program& program);
    FirstCalls(const FirstCalls&) = delete;
    FirstCalls& operator=(const FirstCalls&) = delete;
    ~FirstCalls();

   private:
    Program& program_;
    Room room_;
  };

  /// `copies`: null for a program that knows only what `add` tells it.
  Program(std::shared_ptr<Copies> copies, std::string its_hello, Dialect its_dialect);

  [[nodiscard]] bool is_live() const { return copies_ != nullptr; }
  /// Whether the time limit of the command has passed.
  [[nodiscard]] bool is_late() const {
    return is_live() && std::chrono::steady_clock::now() > copies_->allowance.deadline;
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

  /// All rows, by local state and request; so their order is the same in every run.
  [[nodiscard]] std::vector<const History*> rows() const;
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

  // ---- for `spot_checks.h`; these keep no answer unless they refuse the program

  /// What Answer has under these names.
  struct Digest {
    std::uint64_t effect, whole_state;
  };
  /// Returns the answers to all but the first `replayed` requests.
  [[nodiscard]] std::vector<Digest> digests(const Requests& requests, std::size_t replayed);
  /// `other` ends with the request of the row in the row's local state, and got another answer.
  [[noreturn]] void refuse_state(const History& row, const Requests& other, std::uint64_t effect);
  /// If the program has written the row's body or disk in two orders, both must have one effect.
  void require_any_order(const History& row);

  [[nodiscard]] Evidence evidence() const;
  /// Whether any answer so far has had a `state`; and one with this member, at any depth.
  [[nodiscard]] bool has_state() const;
  [[nodiscard]] bool has_in_state(const std::string& member) const;

  const std::string hello;
  const Dialect dialect;

 private:
  using Key = std::pair<std::uint64_t, Request>;
  // Hears the answer to a request; `is_end`: it is a panic in the name of a process that has ended.
  using Listener = FunctionRef<void(std::size_t request, std::string line, bool is_end)>;

  [[nodiscard]] const Answer* answer_of(std::string line, bool is_end = false);
  [[nodiscard]] Digest digest_of(std::string line);
  void note_spellings(const std::string& line);
  [[nodiscard]] std::string line_of(const Request& request, bool is_replay = false) const;
  void exchange(const Requests& requests, std::size_t replayed, Listener hear,
                std::string_view last_text = {});
  [[nodiscard]] const Answer* last_answer(const Requests& requests, std::string_view text = {});
  const History* insert(const History* from, const Request& request, const Answer* answer);
  void require_same_view(const History& first, const History& second) const;
  void require_same(const Requests& history, const Answer& first, const Answer& again);
  void require_same_effect(const History& row, const Requests& other, const Answer& answer);

  std::shared_ptr<Copies> copies_;
  std::atomic<std::size_t> hangs_{0}, deaths_{0};
  std::atomic<std::uint64_t> bytes_{0}, longest_line_{1};
  std::atomic<bool> has_used_up_time_{false};  // in first calls; then no later call may wait

  mutable std::mutex mutex_;
  std::deque<History> histories_;
  std::unordered_map<std::uint64_t, Answer> answers_;         // by the hash of their line
  std::unordered_map<std::uint64_t, const History*> locals_;  // the shortest
  std::map<Key, const History*> rows_;
  std::unordered_map<std::uint64_t, std::vector<std::string>> spellings_;  // by datum: one or two
  std::unordered_set<std::uint64_t> spelled_;  // hashes of all texts that were looked at
  std::multiset<std::uint64_t> rooms_;
};

}  // namespace scrutineer::node
