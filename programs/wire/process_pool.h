// The running copies of a node program, which the threads of a command share.
//
// A thread that walks along a run asks one node after the other. If it has a copy for each node,
// each copy can go on from where it stands. But a copy may take long to start, so further ones are
// started only after many replays that they would have saved.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "programs/wire/child.h"
#include "programs/wire/overtime.h"

namespace scrutineer::node {

/// The copies of one command. A thread that needs one takes an idle one, or starts another. Any
/// thread.
class ProcessPool {
 public:
  explicit ProcessPool(Command its_command) : command(std::move(its_command)) {}

  /// The purpose of a request decides how long it may outlast the limits (`overtime.h`).
  enum class Purpose : std::uint8_t { preparation, search, replay };

  // All requests go through these three functions. They throw kit::Refusal and WorkStopped, and the
  // process is of no further use then.

  /// Sends `hello`, and returns the answer.
  std::string greet(Process& process, const std::string& hello,
                    Purpose purpose = Purpose::preparation);
  /// Sends the `count` lines of the text, each of which asks for a step.
  [[nodiscard]] Process::Response ask_steps(Process& process, std::string_view text,
                                            std::size_t count, Purpose purpose);
  /// Sends a request that is not a step, and so may take longer.
  [[nodiscard]] Process::Response ask_patiently(Process& process, const std::string& request,
                                                Purpose purpose);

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
  void give_back(std::unique_ptr<Process> process);
  void end_all();

  const Command command;
  Overtime overtime;
  // Only the one thread that reads the settings writes these.
  std::string first_greeting;
  Deadline deadline;   // of the whole command
  Deadline walks_end;  // the first walks stop there, so that a sweep's rung keeps to its time
  std::optional<std::uint64_t> memory_bytes_max;  // of the work before any search

 private:
  [[nodiscard]] Process::Response ask(Process& process, std::string_view text, std::size_t count,
                                      std::chrono::milliseconds first_timeout, Purpose purpose);
  [[nodiscard]] std::unique_ptr<Process> idle_one(const Claim& claim, std::size_t replays);

  std::mutex mutex_;
  std::vector<std::unique_ptr<Process>> idle_;  // the oldest first
  std::size_t spares_ = 0;                      // were started although others were idle
  std::size_t replays_lost_ = 0;                // for want of a spare, since the last one
  std::map<std::string, Caveats> caveats_;
};

/// Throws kit::Refusal if the process has written more than `count` lines, or does so within
/// `wait`. A line too many would be taken for the answer to the next request.
void require_no_more(Process& process, const Process::Response& response, std::size_t count,
                     std::chrono::milliseconds wait = {});

}  // namespace scrutineer::node
