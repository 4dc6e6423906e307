// Runs a node program on demand, and caches one transition for each local state and request.
//
// We cannot copy the state of a process. So we return to a local state by replaying the shortest
// known *history*: a `start` and the requests after it. Two techniques save replays.
//
// Most transitions are *idle*: they leave the state unchanged, so the next request needs no replay.
// `ask` guesses which requests are idle, and sends many in one batch. After a wrong guess it drops
// the batch's later answers, and asks again. A program that declares `stays` undoes each step
// itself, so no guess is wrong.
//
// A walk calls `transition_for` step after step, at the end of a long history. A process then
// continues from its current state (`itineraries.h`).
//
// The first replay of a local state must give the same last answer as before, or we refuse the
// program as not deterministic. Before any verdict, `test_histories` makes the replays that walks
// have skipped.
//
// A local state is identified by a hash of its node, `state` and `disk`, or of its history if there
// is no `state`. So it has the same number in every thread, rank and run.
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
#include "programs/cache/process_pool.h"
#include "programs/cache/tokens.h"
#include "programs/cache/transitions.h"
#include "programs/wire/wire.h"
#include "traces/site.h"
#include "traces/story/node_details.h"

namespace scrutineer::node {

struct SpotLedger;

/// The counts and assumptions that a report gives with a verdict about a node program.
struct Evidence {
  std::uint64_t calls = 0;         // The number of cached transitions.
  std::uint64_t local_states = 0;  // Counts only the states of running nodes.
  std::uint64_t replays = 0;  // The number of local states whose history was replayed and compared.
  /// Without `state`, the history serves as the state and needs no spot checks.
  bool has_state = false;
  bool has_crash_points = false;
  std::vector<std::string> assumptions = {}, relies_on = {};
  /// The choices that had several candidates, but were not explored.
  std::set<std::string> fixed_choices = {};
};

/// What a step of a simulation with sockets does to the connections.
struct Traffic {
  /// One whole request or reply, or an event such as a dial or a reset.
  struct Packet {
    int number = 0;
    ServerId node = no_server;  // The connection belongs to this node.
    std::string label = {};
    int request = 0;  // Unless this is 0, the packet goes to the node, and follows that request.
    bool is_greeting = false;
  };

  /// What the store says about the lease after its own step, unless several keys could be it.
  struct Grant {
    ServerId holder = no_server;
    std::int64_t end = 0;  // It counts microseconds, and is 0 if the lease has no known end.
    bool is_after_write = false;
  };

  std::int64_t microseconds = 0;
  std::string event = {};  // This describes a step at which no packet arrives.
  std::vector<Packet> sent = {};
  std::vector<int> arrived = {}, lost = {};
  std::optional<Grant> grant = {};
};

/// One request of a run to a node or to the service, with its answer and notes.
struct Exchange {
  std::size_t step = 0;
  ServerId server = no_server;
  Request request;
  /// Marks a start that serves only to get the view of a node that is down.
  bool is_preview = false;
  /// Where the node crashes inside the step, counting from 1. 0 means no crash.
  std::size_t crash_point = 0;
  const Answer* answer = nullptr;
  std::string log = {};  // The program's standard error during this step.
  /// The request's text, if it differs from `request.line()`. A simulated step may have several.
  std::string line = {};
  std::string note = {};  // It may have several lines.
  /// The changes to `state` and `disk` since the node's last answer.
  std::vector<std::string> changes = {};
  /// Says why the step needs a pause of the node, if the program reports one.
  std::string pause = {};
  std::vector<Site> sites = {};
  std::vector<std::string> reasons = {};  // The notes that help to explain a finding.
  std::vector<std::string> twists = {};   // A simulated step has these faults, beside its request.
  NodeDetails details = {};
  Traffic traffic = {};
  /// After the step, threads of a lease's leader wait at these lines of the user's code.
  std::vector<Site> waiting = {};

  [[nodiscard]] std::string text() const { return line.empty() ? request.line() : line; }
};

/// Fills in the notes, the pause and the sites from the answer. Paths begin at `folder`.
void read_notes(Exchange& one, const std::string& folder);
/// Makes up a panic as the answer of a process that has died or hung.
[[nodiscard]] std::string line_of_end(const Process::Response& response);

/// Returns "start n1; tick 3 times; from n2 {"term":1,"type":"Vote"}".
[[nodiscard]] std::string history_text(std::span<const Request> requests);
[[nodiscard]] std::vector<Request> requests_of(const Transition* history);

/// A node program with the settings of one `hello`. The class is thread-safe. Its functions throw
/// kit::Refusal and WorkStopped, and std::bad_alloc if the cache exceeds its MemoryLimit.
class Program {
 public:
  using Requests = std::vector<Request>;

  /// Limits the cache's memory while this object lives. The runs of a suite share a program, so the
  /// largest limit applies.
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
  /// While this object lives, the command's deadline aborts this thread's requests. Use it only
  /// before a search: a search checks its limits between requests, so that it loses no finding.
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

  /// If `pool` is null, the program is not *live*: it knows only the transitions given to `add`.
  Program(std::shared_ptr<ProcessPool> pool, std::string its_hello, Dialect its_dialect);

  [[nodiscard]] bool is_live() const { return pool_ != nullptr; }
  /// Returns whether the time limit of the command has passed, or a signal has come.
  [[nodiscard]] bool is_late() const { return is_live() && pool_->deadline.is_reached(); }
  /// Returns the last transition of a local state's shortest history, or null for an unknown state.
  [[nodiscard]] const Transition* history_of(std::uint64_t local) const {
    return transitions_.history_of(local);
  }
  /// Returns null if the transition is not in the cache.
  [[nodiscard]] const Transition* cached_transition(const Transition& from,
                                                    const Request& request) const {
    return transitions_.find(from.local, request);
  }
  /// Returns the transition for this request, and runs the code if it is not cached. `from` is null
  /// for a start. Returns null if the transition is unknown and the program is not live.
  [[nodiscard]] const Transition* transition_for(const Transition* from, const Request& request);
  /// Throws kit::Refusal if only a simulation can start a node. The cache then has a start with
  /// nothing but a view, from which the settings and the properties can be chosen.
  void require_searchable() const;
  struct Call {
    const Transition* from;
    Request request;
    kit::ComingTurn::Guess guess = {};
  };
  /// Fills the cache for these calls in batches. It may skip some, which `transition_for` then runs
  /// singly. `poll` may throw.
  void ask(std::vector<Call> calls, FunctionRef<void()> poll);
  /// Repeats an input, and returns how many new local states it reaches, up to `most`. Stops when
  /// `is_within` rejects an answer, or the first walks have to end. Returns `most` if the state
  /// grows by many kilobytes. Caches nothing.
  [[nodiscard]] std::size_t repetitions(const Transition& from, const Request& input,
                                        std::size_t most,
                                        FunctionRef<bool(const Answer&)> is_within);
  /// Replays each local state that has transitions and was never replayed, and compares the
  /// answers.
  void test_histories(kit::Share share);
  /// Caches an answer from a trace file.
  const Transition* add(const Transition* from, const Request& request, std::string line);
  /// Returns a weighted count of hung and dead processes. A hang costs far more time than a death.
  [[nodiscard]] std::size_t failure_score() const { return 2 * hangs_ + deaths_ / 16; }

  /// Executes a run in new processes, one per node, and fills in the answers and logs. `prepare`
  /// may change each request before it is sent. The run stops when `goes_on` returns false.
  void execute(std::span<Exchange> run, FunctionRef<void(Exchange&)> prepare,
               FunctionRef<bool(const Exchange&)> goes_on);
  /// Executes a run, and refuses the program unless all answers match the cache. Fills in the notes
  /// and changes.
  void confirm(std::span<Exchange> run);

  /// Sends a request that is not a step, such as `blocks`, and returns the answer's line.
  [[nodiscard]] std::string answer_to(const std::string& request);
  [[nodiscard]] const TokenFinder& tokens() const { return tokens_; }
  /// Returns the answer for a trace file: only the wire's members, with `state` as a hash.
  [[nodiscard]] nlohmann::json recorded(const Answer& answer) const;

  /// Returns all transitions, sorted by local state and request so that the order is reproducible.
  [[nodiscard]] std::vector<const Transition*> transitions() const { return transitions_.all(); }
  [[nodiscard]] kit::CallCounts counts() const {
    return {transitions_.size(), transitions_.local_count()};
  }
  [[nodiscard]] std::uint64_t bytes() const {
    return transitions_.bytes() + answers_.bytes() + itineraries_.bytes();
  }

  // ---- for spot checks, whose answers are not cached

  /// Sends the requests, and returns the hashes of all answers after the first `replayed`.
  [[nodiscard]] std::vector<AnswerStore::Hashes> hashes(const Requests& requests,
                                                        std::size_t replayed);
  /// Throws kit::Refusal with this text about the program's `state`, which no simulation needs.
  [[noreturn]] void refuse_searches(std::string text) const;
  /// Refuses the program because the history `other` makes the transition's request in the same
  /// local state, but got the different `effect`.
  [[noreturn]] void refuse_state(const Transition& transition, const Requests& other,
                                 std::uint64_t effect);
  /// Returns whether the program has written the request's body or disk with its members in two
  /// different orders.
  [[nodiscard]] bool has_two_orders(const Transition& transition) const {
    return answers_.spellings_of(transition.request.what).size() > 1;
  }
  /// Refuses the program unless both orders have the same effect. REQUIRES: `has_two_orders`.
  void require_any_order(const Transition& transition);
  /// Returns what the spot checks have tried so far, or null before they first run.
  [[nodiscard]] std::shared_ptr<const SpotLedger> spot_ledger();
  void keep_spot_ledger(std::shared_ptr<const SpotLedger> ledger);

  [[nodiscard]] Evidence evidence() const;
  [[nodiscard]] ProcessPool::Caveats caveats() const {
    return is_live() ? pool_->caveats(hello) : ProcessPool::Caveats();
  }
  [[nodiscard]] std::vector<std::string> failing_statements() const {
    return is_live() ? pool_->stores.failing_calls(hello) : std::vector<std::string>();
  }
  /// Returns "" unless the calls so far may write beside the lease, and `fencing` is off.
  [[nodiscard]] std::string warning_on_fencing() const {
    const auto shows_writes = [](const Answer& one) { return one.view.contains("write_term"); };
    if (!is_live() || !pool_->store_writes.may_go_beyond_lease() || answers_.any_of(shows_writes))
      return "";
    return unchecked_fencing_text(dialect.environment, pool_->command.code);
  }
  [[nodiscard]] bool has_state() const { return answers_.has_state(); }
  /// A program that fails at its start has had no chance to give a `state`.
  [[nodiscard]] bool lacks_state() const { return !has_state() && transitions_.local_count() > 0; }
  /// This function and the next three look at all answers so far. `has_in_state` finds a member at
  /// any depth.
  [[nodiscard]] bool has_disk() const {
    return answers_.any_of([](const Answer& one) {
      return one.disk != 0 || std::ranges::any_of(one.crash_points, &CrashPoint::disk);
    });
  }
  [[nodiscard]] bool has_choices(kit::StepVariant step_variant) const {
    return answers_.any_of([&](const Answer& one) { return one.choices[step_variant] > 0; });
  }
  [[nodiscard]] bool has_in_state(const std::string& member) const;
  /// Returns whether any answer so far offers the input or step variant that this budget limits.
  [[nodiscard]] bool has_event(std::string_view budget) const;
  /// Returns whether the service says which calls renew its lease.
  [[nodiscard]] bool reports_renewals() const {
    return answers_.any_of([](const Answer& one) { return one.renews.has_value(); });
  }
  [[nodiscard]] bool has_renewal() const {
    return answers_.any_of([](const Answer& one) { return one.renews == true; });
  }
  /// Returns the minimum value that the answers so far request for each of the program's settings.
  [[nodiscard]] std::map<std::string, int> asked_values() const;

  const std::string hello;
  const Dialect dialect;

 private:
  // The answers of one round trip should fit into this size.
  static constexpr std::uint64_t waiting_bytes_max = std::uint64_t{2} << 20U;

  // Receives the answer to the request with this index. See Answer::is_end for `is_end`.
  using Listener = FunctionRef<void(std::size_t request, std::string line, bool is_end)>;
  using Batch = std::span<const Call>;  // All calls of a batch start from one local state.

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
  [[nodiscard]] const Answer* simulated_start(const Request& start, const Answer& refusal);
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
  const std::uint64_t serial_;  // Identifies this Program to pooled processes, which outlive it.
  const bool has_digests_, has_stays_;
  AnswerStore answers_{dialect, has_digests_};
  TransitionCache transitions_;
  Itineraries itineraries_;
  TokenFinder tokens_{dialect};
  std::atomic<const Answer*> refused_start_{nullptr};  // See `require_searchable`.
  std::atomic<std::size_t> hangs_{0}, deaths_{0};
  /// The deadline passed during FirstCalls, so later requests get no overtime.
  std::atomic<bool> has_used_up_time_{false};
  /// Once a process has died or hung, `ask` stops batching.
  std::atomic<bool> has_lost_process_{false};
  std::atomic<std::int64_t> nanoseconds_of_request_{0};  // A moving average.

  std::mutex ledger_mutex_;
  std::shared_ptr<const SpotLedger> spot_ledger_;

  std::mutex memory_mutex_;
  std::multiset<std::uint64_t> memory_limits_;
  std::atomic<std::uint64_t> memory_limit_{UINT64_MAX};  // The largest of `memory_limits_`.
};

}  // namespace scrutineer::node
