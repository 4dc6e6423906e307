// The running copies of a node program, which the threads of a command share.
//
// A thread that walks along a run asks one node after the other. If it has a copy for each node,
// each copy can go on from where it stands. But a copy may take long to start, so further ones are
// started only after many replays that they would have saved.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "programs/wire/child.h"

namespace scrutineer::node {

/// The copies of one command. A thread that needs one takes an idle one, or starts another. Any
/// thread.
class Copies {
 public:
  explicit Copies(Command its_command) : command(std::move(its_command)) {}

  /// Sends `hello`, and returns the answer. Throws kit::Refusal and WorkStopped.
  std::string greet(Process& process, const std::string& hello, const Deadline& last);
  /// Returns a copy that has answered this `hello`, and counts as standing nowhere. Throws as
  /// `greet`.
  [[nodiscard]] std::unique_ptr<Process> take(const std::string& hello);
  /// The same, but a copy that was given back with this claim keeps its `stand`. That would save
  /// so many `replays`.
  [[nodiscard]] std::unique_ptr<Process> take(const std::string& hello, const Claim& claim,
                                              std::size_t replays);
  /// The `assumes` and `warns` of an answer to hello.
  struct Caveats {
    std::vector<std::string> assumptions, warnings;
  };
  /// There are none before a copy has answered this `hello`.
  [[nodiscard]] Caveats caveats(const std::string& hello);
  /// How long a request may take that is no step. At its `hello` a program may compile itself.
  [[nodiscard]] std::chrono::milliseconds patience() const {
    return std::max<std::chrono::milliseconds>(std::chrono::seconds(30), command.timeout);
  }
  /// When a call that begins now has to end. Quick calls succeed whatever the limit.
  [[nodiscard]] Deadline last_moment() const {
    return deadline.not_before(Deadline::Clock::now()).with_grace();
  }
  void give_back(std::unique_ptr<Process> process);
  void end_all();

  const Command command;
  // Only the one thread that reads the settings writes these.
  std::string first_greeting;
  // They limit what comes before any search, which has limits of its own.
  Deadline deadline;
  Deadline walks_end;  // the first walks stop there, so that a sweep's rung keeps to its time
  std::optional<std::uint64_t> memory_bytes_max;

 private:
  [[nodiscard]] std::unique_ptr<Process> idle_one(const Claim& claim, std::size_t replays);

  std::mutex mutex_;
  std::vector<std::unique_ptr<Process>> idle_;  // the oldest first
  std::size_t spares_ = 0;                      // were started although others were idle
  std::size_t replays_lost_ = 0;                // for want of a spare, since the last one
  std::map<std::string, Caveats> caveats_;
};

/// Throws kit::Refusal if the process has written more than `count` lines, or does so within
/// `wait`. A line too many would be taken for the answer to the next request.
void require_no_more(Process& process, const Process::Heard& heard, std::size_t count,
                     std::chrono::milliseconds wait = {});

}  // namespace scrutineer::node
