// What a node program does, as far as it has been asked: one row for each local state and request.
//
// Idea: the code cannot copy itself, so we go back to a local state by `start` and the shortest
// history that we know. Most rows leave the state as it is, and the next row then needs no replay.
// `ask` guesses which rows are idle, and writes the requests of many calls at once. After a wrong
// guess it drops the later answers of that chain, and asks again.
//
// A program with `stays` goes back by itself after a step that changes it, so no guess is wrong.
// And a walk asks `row` for one step after the other, at the end of a long history. There a process
// goes on from where it stands (`ways.h`).
//
// A history has the answers of its plain replay, or else the program is refused: the first replay
// of a local state compares its last answer, which also tests for determinism. `test_histories`
// makes up for the replays that walks have saved, and comes before any verdict.
//
// A local state is known by a hash of its node, `state` and `disk`; without `state`, by a hash of
// its history. So it has the same number in every thread, rank and run.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "model/function_ref.h"
#include "model/kit/coming_turns.h"
#include "model/kit/protocol.h"
#include "programs/cache/answers.h"
#include "programs/cache/itineraries.h"
#include "programs/cache/tokens.h"
#include "programs/cache/transitions.h"
#include "programs/wire/process_pool.h"
#include "programs/wire/wire.h"
#include "traces/site.h"

namespace scrutineer::node {

struct SpotLedger;

/// On what a verdict about a node program rests.
struct Evidence {
  std::uint64_t calls = 0;         // pairs of a local state and a request that the code was asked
  std::uint64_t local_states = 0;  // that are up
  std::uint64_t replays = 0;       // local states whose history was repeated, and compared
  bool has_state = false;          // else its history is its state, and needs no test
  bool has_crash_points = false;
  std::vector<std::string> assumptions = {};
  std::set<std::string> fixed_choices = {};  // that have had more than one candidate
};

/// One request of a run at one of its nodes, or at its service.
struct Exchange {
  std::size_t step = 0;
  ServerId server = no_server;
  Request request;
  bool is_preview = false;      // a start that only shows the view of a node that is down
  std::size_t crash_point = 0;  // from 1 on: where the node crashes inside this request
  const Answer* answer = nullptr;
  std::string log = {};                   // the program's standard error
  std::string line = {};                  // the request, if its text differs from `request.line()`
  std::string note = {};                  // lines
  std::vector<std::string> changes = {};  // of `state` and `disk`, since the node's last answer
  std::string pause = {};  // why the step needs the node to pause, if the program says so
  std::vector<Site> sites = {};
  std::vector<std::string> reasons = {};  // the notes that help to explain a finding

  [[nodiscard]] std::string text() const { return line.empty() ? request.line() : line; }
};

/// Returns "start n1; tick 3 times; from n2 {"term":1,"type":"Vote"}".
[[nodiscard]] std::string history_text(std::span<const Request> requests);
[[nodiscard]] std::vector<Request> requests_of(const Transition* history);

/// A program under one `hello`. Any thread. Its functions throw kit::Refusal, WorkStopped,
/// and std::bad_alloc if its answers outgrow their room.
class Program {
 public:
  using Requests = std::vector<Request>;

  /// While it lives, rows and answers may take this much memory. Runs of a suite share a program,
  /// so the largest room counts.
  class MemoryLimit {
   public:
    MemoryLimit(Program& program, std::optional<std::uint64_t> bytes_max);
    MemoryLimit(const MemoryLimit&) = delete;
    MemoryLimit& operator=(const MemoryLimit&) = delete;
    ~MemoryLimit();

   private:
    Program& program_;
    std::multiset<std::uint64_t>::iterator place_;
  };
  /// While it lives, the calls of this thread end with the command's deadline. A search looks at
  /// its limits between calls, and must not lose a finding to them.
  class FirstCalls {
   public:
    explicit FirstCalls(Program& program);
    FirstCalls(const FirstCalls&) = delete;
    FirstCalls& operator=(const FirstCalls&) = delete;
    ~FirstCalls();

   private:
    Program& program_;
    MemoryLimit memory_limit_;
  };

  /// `copies`: null for a program that knows only what `add` tells it.
  Program(std::shared_ptr<ProcessPool> pool, std::string its_hello, Dialect its_dialect);

  [[nodiscard]] bool is_live() const { return pool_ != nullptr; }
  /// Whether the time limit of the command has passed, or a signal has come.
  [[nodiscard]] bool is_late() const { return is_live() && pool_->deadline.is_reached(); }
  /// The shortest history of a local state; null if there is none.
  [[nodiscard]] const Transition* history_of(std::uint64_t local) const {
    return transitions_.history_of(local);
  }
  /// Returns the row of this request if it has been asked; else null.
  [[nodiscard]] const Transition* cached_transition(const Transition& from,
                                                    const Request& request) const {
    return transitions_.find(from.local, request);
  }
  /// Returns the row of this request; `from` is null for a start. Null if only the code could
  /// tell, and it is not live.
  [[nodiscard]] const Transition* transition_for(const Transition* from, const Request& request);
  struct Call {
    const Transition* from;
    Request request;
    kit::ComingTurn::Guess guess = {};
  };
  /// Asks for the rows that are not known yet. It may leave some to `row`. `poll` may throw.
  void ask(std::vector<Call> calls, FunctionRef<void()> poll);
  /// Returns how often in a row this input leads from there to another local state, up to `most`
  /// and while the answers are within the bounds. A state that grows by many kilobytes counts as
  /// `most`. It keeps no row.
  [[nodiscard]] std::size_t repetitions(const Transition& from, const Request& input,
                                        std::size_t most,
                                        FunctionRef<bool(const Answer&)> is_within);
  /// Replays each local state that has rows and was never replayed, and compares its answer.
  void test_histories(kit::Share share);
  /// Takes in an answer that a trace file has recorded.
  const Transition* add(const Transition* from, const Request& request, std::string line);
  /// Counts hangs, and deaths by the dozen: both cost much time.
  [[nodiscard]] std::size_t failure_score() const { return 2 * hangs_ + deaths_ / 16; }

  /// Plays the requests of a run in new processes, one for each node, and sets the answers and the
  /// logs. `prepare` may change a request just before; `goes_on` hears each answer.
  void execute(std::span<Exchange> run, FunctionRef<void(Exchange&)> prepare,
               FunctionRef<bool(const Exchange&)> goes_on);
  /// Plays a run, and refuses the program unless all answers are as in the rows. Sets the notes
  /// and the changes.
  void confirm(std::span<Exchange> run);

  /// Returns the line that answers a request which is no step of a node.
  [[nodiscard]] std::string answer_to(const std::string& request);
  [[nodiscard]] const TokenFinder& tokens() const { return tokens_; }
  /// The answer as a trace file has it: only what the wire defines, and `state` as its hash.
  [[nodiscard]] nlohmann::json recorded(const Answer& answer) const;

  /// All rows, by local state and request; so their order is the same in every run.
  [[nodiscard]] std::vector<const Transition*> transitions() const { return transitions_.all(); }
  [[nodiscard]] kit::CallCounts counts() const {
    return {transitions_.size(), transitions_.local_count()};
  }
  [[nodiscard]] std::uint64_t bytes() const {
    return transitions_.bytes() + answers_.bytes() + itineraries_.bytes();
  }

  // ---- for `spot_checks.h`; these keep no answer unless they refuse the program

  /// Returns the answers to all but the first `replayed` requests.
  [[nodiscard]] std::vector<AnswerStore::Hashes> hashes(const Requests& requests,
                                                        std::size_t replayed);
  /// `other` ends with the request of the row in the row's local state, and got another answer.
  [[noreturn]] void refuse_state(const Transition& transition, const Requests& other,
                                 std::uint64_t effect);
  /// Whether the program has written the members of the row's body or disk in two orders.
  [[nodiscard]] bool has_two_orders(const Transition& transition) const {
    return answers_.spellings_of(transition.request.what).size() > 1;
  }
  /// Refuses the program unless the two orders of such a row have one effect.
  void require_any_order(const Transition& transition);
  /// What the spot checks have tried so far; null before the first ones.
  [[nodiscard]] std::shared_ptr<const SpotLedger> spot_ledger();
  void keep_spot_ledger(std::shared_ptr<const SpotLedger> ledger);

  [[nodiscard]] Evidence evidence() const;
  [[nodiscard]] ProcessPool::Caveats caveats() const {
    return is_live() ? pool_->caveats(hello) : ProcessPool::Caveats();
  }
  [[nodiscard]] bool has_state() const { return answers_.has_state(); }
  /// A program that fails at its start has had no chance to give a `state`.
  [[nodiscard]] bool lacks_state() const { return !has_state() && transitions_.local_count() > 0; }
  /// Whether any answer so far has had a `disk`; such detours; `signals`; a state with this member,
  /// at any depth.
  [[nodiscard]] bool has_disk() const {
    return answers_.any_of([](const Answer& one) {
      return one.disk != 0 || std::ranges::any_of(one.crash_points, &CrashPoint::disk);
    });
  }
  [[nodiscard]] bool has_choices(kit::StepVariant step_variant) const {
    return answers_.any_of([&](const Answer& one) { return one.choices[step_variant] > 0; });
  }
  [[nodiscard]] bool has_signals() const {
    return answers_.any_of([](const Answer& one) { return !one.signals.empty(); });
  }
  [[nodiscard]] bool has_in_state(const std::string& member) const;
  /// Whether a budget of `kit::event_setting` has had anything to bound so far.
  [[nodiscard]] bool has_event(std::string_view budget) const;
  /// Whether the service can tell a renewal of its lease; and whether any answer so far was one.
  [[nodiscard]] bool reports_renewals() const {
    return answers_.any_of([](const Answer& one) { return one.renews.has_value(); });
  }
  [[nodiscard]] bool has_renewal() const {
    return answers_.any_of([](const Answer& one) { return one.renews == true; });
  }
  /// The least values that the answers so far have asked for, by the program's own setting.
  [[nodiscard]] std::map<std::string, int> asked_values() const;

  const std::string hello;
  const Dialect dialect;

 private:
  // Of answers in one exchange.
  static constexpr std::uint64_t waiting_bytes_max = std::uint64_t{2} << 20U;

  // Hears the answer to a request; `is_end`: it is a panic in the name of a process that has ended.
  using Listener = FunctionRef<void(std::size_t request, std::string line, bool is_end)>;
  using Batch = std::span<const Call>;  // of one local state

  [[nodiscard]] std::unique_ptr<Process> take(const Claim& claim = {}, std::size_t replays = 0);
  void add_line(const Request& request, bool is_replay, std::string& text) const;
  [[nodiscard]] Process::Response round_trip(Process& process, std::string_view text,
                                             std::size_t count);
  [[nodiscard]] Process::Response exchange(Process& process, const Requests& requests,
                                           std::size_t replayed, Listener on_answer,
                                           std::string_view last_text = {});
  void exchange(const Requests& requests, std::size_t replayed, Listener on_answer,
                std::string_view last_text = {});
  void end_exchange(std::unique_ptr<Process> process, const Process::Response& response);
  [[nodiscard]] const Transition* ask_from_position(std::unique_ptr<Process>& process,
                                                    const Transition& from, const Request& request);
  [[nodiscard]] const Transition* ask_after_replay(std::unique_ptr<Process> process,
                                                   const Transition* from, const Request& request);
  const Transition* insert_at(Process& process, const Itinerary* itinerary, Transition transition);
  [[nodiscard]] const Answer* last_answer(const Requests& requests, std::string_view text = {});
  [[nodiscard]] bool seems_idle(const Call& call) const;
  [[nodiscard]] bool may_stay(const Transition& from) const;
  [[nodiscard]] std::size_t requests_at_once() const;
  [[nodiscard]] std::vector<Batch> batches_in(std::vector<Call>& calls) const;
  void keep_batch(Batch batch, std::span<std::string> lines, std::vector<Call>& again);
  void ask_batches(std::span<const Batch> batches, std::vector<Call>& again);
  [[nodiscard]] Transition make_transition(const Transition* from, const Request& request,
                                           const Answer* answer) const;
  const Transition* insert(const Transition& transition);
  void require_memory() const;
  void require_same_view(const Transition& first, const Transition& second) const;
  void require_same(const Requests& history, const Answer& first, const Answer& again);
  void require_same(const Transition& transition, const Answer& again);
  [[nodiscard]] Requests history_behind(const Transition& transition);
  void require_same_effect(const Transition& transition, const Requests& other,
                           const Answer& answer);

  std::shared_ptr<ProcessPool> pool_;
  const std::uint64_t serial_;  // among all programs; processes outlive them
  const bool has_digests_, has_stays_;
  AnswerStore answers_{dialect, has_digests_};
  TransitionCache transitions_;
  Itineraries itineraries_;
  TokenFinder tokens_{dialect};
  std::atomic<std::size_t> hangs_{0}, deaths_{0};
  std::atomic<bool> has_used_up_time_{false};  // in first calls; then no later call may wait
  std::atomic<bool> has_lost_process_{false};  // a process has ended, and taken answers with it
  std::atomic<std::int64_t> nanoseconds_of_request_{0};  // lately

  std::mutex ledger_mutex_;
  std::shared_ptr<const SpotLedger> spot_ledger_;

  std::mutex memory_mutex_;
  std::multiset<std::uint64_t> memory_limits_;
  std::atomic<std::uint64_t> memory_limit_{UINT64_MAX};  // the largest
};

}  // namespace scrutineer::node
