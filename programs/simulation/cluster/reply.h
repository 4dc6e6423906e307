// Reads the answers of a simulated node.
//
// A search interns every view and body, because it meets them again. A simulation meets new ones
// for as long as it runs, so it keeps nothing, and scans each line without building a JSON tree.
//
// This part of the wire extends `docs/wire.md`. A program offers it with `"simulation":true` and
// `"events":true` in its answer to hello. A `start` with a `seed` begins a node that never returns
// to an earlier state. Its answers need no `state`, `disk`, `choices`, `tokens` or `ran`, and may
// leave out an unchanged `view`. The same requests must get the same answers in every process.
// Numbers and keys lie between 1 and 2^31. The input `write`, signals and `waits` work as in a
// search. A run is discarded if an answer has `bound` or `unsupported`.
//
// Any request may have these members:
//
//   seed               decides all that is random in the step: timeouts, ids, the order of threads
//   may_crash          the answer must have `disk` and `crash_points`; an `exit` always has `disk`
//   fail, at           that write or dial fails, if the step has it. The answer then has `faults`,
//                      and for `write` in any case, so that we can list the writes
//   preempt, one_in    a seed that picks about one in `one_in` places of the code. At most one
//                      thread stops at such a place, and the answer numbers it in `preempted`
//   others_first       beside `preempt`: a thread stops only once it has woken another one.
//                      Several may stop under one number, and go on together
//
// There are these further requests:
//
//   wait               nothing happens. Before a crash, it fetches the disk
//   resume             the thread with the number `thread` goes on
//   ran                gets `ran`: the process's blocks since the last such request. Not a step
//   timer              the earliest timer with the key `timer` fires. If it is not due, the clock
//                      moves on first, and the answer has the new `now`. If there is no such
//                      timer, the answer is {"skipped":true}
//   long_timers        the timers of over an hour fire, and the answer names them in `fired`. They
//                      count for neither `next` nor `longest`
//
// A program with a store keeps its ticks and calls, and the store starts with a `seed` too. Each
// `start` and `input` has `ticks`, the cluster's ticks so far, so that a late node can set its
// clock. Any other program has real timers. Each request then has `now`, the node's clock in
// microseconds, which runs on across restarts. No timer fires without a request, unless nothing
// waits for it. Answers have these further members:
//
//   next, timer        when the earliest timer is due, and its key, which says what code waits
//   longest            the length of the longest timer
//   gave_up            the ids of the calls that the node no longer waits for, as after a deadline
//   running            the operations that have not returned, and "(exit)" while shutdown hooks run
//   stop_error         the error that the operation `stop` has returned in this step
//   enters_work, works a thread has entered the leader's work in this step, or is inside it now
//   spins              each loop in which a thread neither waits nor reads the clock: its `file`
//                      and `line`, and `blocks` if another thread waits for its lock (`spins.h`)
//
// A `send` with an `id` is a call, and no two calls of one start have the same. `thread` may add a
// key of the calling thread. The receiver's `deliver` has our own `id`, which its reply repeats as
// `reply_to`. The caller's `deliver` has `reply_to` with the caller's id, and a null `body` if the
// call fails.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checks/recovery/node_status.h"
#include "programs/rules/ballots.h"
#include "programs/rules/commits.h"
#include "programs/simulation/cluster/step.h"
#include "programs/wire/wire.h"

namespace scrutineer::simulation {

// All functions throw kit::Refusal for a member that the wire does not allow.

struct View {
  std::string text = "{}";
  std::string role = {};
  recovery::NodeStatus status = {};
  ServerId vote = no_server;
  std::vector<node::LogEntry> log = {};  // An entry has a hash in place of its datum.
  std::uint64_t log_start = 0;
  bool has_term = false, has_members = false;

  [[nodiscard]] static View of(std::string_view text);
  [[nodiscard]] node::Ballot ballot() const { return {status.term, vote}; }
  [[nodiscard]] node::LogView log_view() const { return {log, log_start, status.commit}; }
  /// Returns a text such as "candidate t7".
  [[nodiscard]] std::string summary() const;
};

/// The members of one answer, as JSON texts that point into its line. An absent member is empty.
struct Reply {
  std::string_view view, send, inputs, due, signals, next, timer, longest, now, skipped, gave_up,
      preempted, faults, disk, crash_points, exit, panic, bound, unsupported, clients, replies,
      spins, sockets, operations, running, stop_error, enters_work, works;
  std::string_view line;

  [[nodiscard]] static Reply of(std::string_view line);
  /// Returns the ballot that the step's messages announce (`programs/rules/announcements.h`).
  [[nodiscard]] node::Ballot announced_ballot(ServerId me, const node::Ballot& last) const;
  /// Returns the replies that the clients get. `crash_point` is the JSON of one, or is empty.
  [[nodiscard]] std::vector<node::ClientReply> replies_before(std::string_view crash_point) const;
};

/// An absent or null value gives 0, "" or an empty list. `name` is for the refusal.
[[nodiscard]] std::uint64_t number_in(std::string_view value, std::string_view name);
[[nodiscard]] std::string text_in(std::string_view value);
[[nodiscard]] std::vector<std::string> texts_in(std::string_view list);

/// Hashes the members that look like the type of a message, such as `type`, `Kind` or `MsgType`. A
/// wrong guess only makes faults and shrinking less effective.
[[nodiscard]] std::uint64_t kind_of_body(std::string_view body, int depth = 2);

}  // namespace scrutineer::simulation
